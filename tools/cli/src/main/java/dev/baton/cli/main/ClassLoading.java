package dev.baton.cli.main;

import dev.baton.cli.config.Settings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/**
 * A training run that loads the classes that commands need. The start script runs it once. The JVM then stores these
 * classes in a class data sharing (CDS) archive, from which they load much faster.
 */
final class ClassLoading {
    static final String OPTION = "--load-classes";

    private static final List<String> PACKAGES = List.of("dev/baton/", "picocli/", "com/fasterxml/jackson/core/");

    /** The client's copy of Netty. The warm-up commands load the small part of it that is needed. */
    private static final String NETTY = "dev/baton/shaded/";

    /** An address at which no server listens, so that the warm-up commands fail without any effect. */
    private static final String NOWHERE = "127.0.0.1:1";

    private ClassLoading() {}

    static void run() {
        PrintWriter nothing = new PrintWriter(Writer.nullWriter());
        Settings settings = new Settings(Map.of(), Path.of("/nonexistent"));
        BatonMain.run(settings, nothing, nothing, "status", "--connect", NOWHERE, "--output", "json");
        BatonMain.run(settings, nothing, nothing, "ls", "--connect", NOWHERE, "--timeout", "0.3", "/");
        try (JarFile jar = new JarFile(Path.of(ClassLoading.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .getPath())
                .toFile())) {
            jar.stream().map(JarEntry::getName).forEach(ClassLoading::load);
        } catch (IOException e) {
            // Not running from a jar, so there is no CDS archive to prepare.
        }
    }

    private static void load(String name) {
        if (name.endsWith(".class") && PACKAGES.stream().anyMatch(name::startsWith) && !name.startsWith(NETTY)) {
            try {
                Class.forName(
                        name.substring(0, name.length() - ".class".length()).replace('/', '.'),
                        false,
                        ClassLoading.class.getClassLoader());
            } catch (ClassNotFoundException | LinkageError e) {
                // Skip classes that depend on a missing optional library.
            }
        }
    }
}
