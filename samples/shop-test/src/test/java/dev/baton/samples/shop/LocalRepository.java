package dev.baton.samples.shop;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A local Maven repository that looks as if {@code mvn install} had run: it has this build's Baton artifacts, and links
 * to everything else in the user's repository, which is left unchanged.
 */
final class LocalRepository implements AutoCloseable {
    private static final Pattern ARTIFACT =
            Pattern.compile("(baton-[a-z0-9-]+)-(\\d+\\.\\d+\\.\\d+(-SNAPSHOT)?)\\.jar");

    private final Path folder;

    private LocalRepository(Path folder) {
        this.folder = folder;
    }

    /**
     * Creates the repository with Baton's jars on the class path.
     *
     * @param checkout the checkout that contains the parent POM and the BOM
     */
    static LocalRepository create(Path folder, Path checkout) throws IOException {
        Path users = Path.of(System.getProperty("baton.test.repository"));
        link(users, folder, "dev");
        link(users.resolve("dev"), folder.resolve("dev"), "baton");
        Path group = folder.resolve("dev/baton");
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            Path jar = Path.of(entry);
            Matcher name = ARTIFACT.matcher(jar.getFileName().toString());
            if (name.matches()) {
                String id = name.group(1);
                String version = name.group(2);
                Files.copy(jar, file(group, id, version, ".jar"));
                try (JarFile content = new JarFile(jar.toFile());
                        InputStream pom = content.getInputStream(
                                content.getEntry("META-INF/maven/dev.baton/" + id + "/pom.xml"))) {
                    Files.copy(pom, file(group, id, version, ".pom"));
                }
                copyOnce(checkout.resolve("pom.xml"), file(group, "baton-parent", version, ".pom"));
                copyOnce(
                        checkout.resolve("tools/release/pom.xml"),
                        file(group, "baton-release-parent", version, ".pom"));
                copyOnce(checkout.resolve("bom/pom.xml"), file(group, "baton-bom", version, ".pom"));
            }
        }
        return new LocalRepository(folder);
    }

    private static void copyOnce(Path from, Path to) throws IOException {
        if (!Files.exists(to)) {
            Files.copy(from, to);
        }
    }

    private static Path file(Path group, String id, String version, String ending) throws IOException {
        Path folder = Files.createDirectories(group.resolve(id).resolve(version));
        return folder.resolve(id + "-" + version + ending);
    }

    private static void link(Path from, Path to, String without) throws IOException {
        Files.createDirectories(to);
        if (Files.isDirectory(from)) {
            try (Stream<Path> entries = Files.list(from)) {
                for (Path entry : entries.toList()) {
                    if (!entry.getFileName().toString().equals(without)) {
                        Files.createSymbolicLink(to.resolve(entry.getFileName()), entry);
                    }
                }
            }
        }
    }

    Path folder() {
        return folder;
    }

    /** Removes the links, so that nothing that deletes this folder can reach the user's repository. */
    @Override
    public void close() throws IOException {
        unlink(folder);
        unlink(folder.resolve("dev"));
    }

    private static void unlink(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path entry : entries.filter(Files::isSymbolicLink).toList()) {
                Files.delete(entry);
            }
        }
    }
}
