package dev.baton.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import dev.baton.bindings.jdbc.JdbcFence;
import dev.baton.client.BatonClient;
import dev.baton.data.Stat;
import dev.baton.recipes.lock.Mutex;
import dev.baton.server.BatonServer;
import dev.baton.server.tree.DataTree;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.SharedServers;
import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/** Checks that the library jars are modules. A program on the module path can use their API and nothing else. */
@Timeout(180)
@Tag("extended")
class ModulesIT {
    private static final Map<String, Class<?>> MODULES = Map.of(
            "dev.baton.wire", Stat.class, "dev.baton.client", BatonClient.class, "dev.baton.recipes", Mutex.class);
    private static final Map<String, Class<?>> OTHER_MODULES =
            Map.of("dev.baton.server.core", DataTree.class, "dev.baton.server", BatonServer.class);

    /** The packages that each module exports to all other modules. */
    private static final Map<String, Set<String>> EXPORTED = Map.of(
            "dev.baton.wire", Set.of("dev.baton.data"),
            "dev.baton.client",
                    Set.of(
                            "dev.baton.client",
                            "dev.baton.client.cache",
                            "dev.baton.client.error",
                            "dev.baton.client.event",
                            "dev.baton.client.stream"),
            "dev.baton.recipes",
                    Set.of(
                            "dev.baton.recipes",
                            "dev.baton.recipes.barrier",
                            "dev.baton.recipes.config",
                            "dev.baton.recipes.atomic",
                            "dev.baton.recipes.discovery",
                            "dev.baton.recipes.group",
                            "dev.baton.recipes.leader",
                            "dev.baton.recipes.node",
                            "dev.baton.recipes.scheduler",
                            "dev.baton.recipes.lock",
                            "dev.baton.recipes.queue"),
            "dev.baton.server.core", Set.of(),
            "dev.baton.server", Set.of("dev.baton.server", "dev.baton.server.options"));

    private static final List<Class<?>> LIBRARIES = List.of(Logger.class, NullMarked.class, JsonFactory.class);

    @TempDir
    private Path directory;

    private static Path jarOf(Class<?> type) throws Exception {
        Path jar =
                Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
        assertThat(jar).as("where " + type + " is from").isRegularFile();
        return jar;
    }

    /** Returns the jars of the given classes, followed by those of the libraries. */
    private static String modulePath(Collection<Class<?>> types) throws Exception {
        Set<String> jars = new LinkedHashSet<>();
        for (Class<?> type : Stream.concat(types.stream(), LIBRARIES.stream()).toList()) {
            jars.add(jarOf(type).toString());
        }
        return String.join(File.pathSeparator, jars);
    }

    @Test
    void theyHaveDescriptorsThatExportTheApiOnly() throws Exception {
        Map<String, Class<?>> all = new HashMap<>(MODULES);
        all.putAll(OTHER_MODULES);
        for (Map.Entry<String, Class<?>> module : all.entrySet()) {
            ModuleDescriptor descriptor = ModuleFinder.of(jarOf(module.getValue())).findAll().stream()
                    .findFirst()
                    .orElseThrow()
                    .descriptor();
            assertThat(descriptor.name()).isEqualTo(module.getKey());
            assertThat(descriptor.isAutomatic()).as(module.getKey()).isFalse();
            assertThat(descriptor.exports().stream()
                            .filter(export -> !export.isQualified())
                            .map(ModuleDescriptor.Exports::source))
                    .as(module.getKey())
                    .containsExactlyInAnyOrderElementsOf(EXPORTED.get(module.getKey()));
        }
    }

    @Test
    void aProgramRunsWithAllOfThemOnTheModulePath() throws Exception {
        Path classes = Files.createDirectories(directory.resolve("classes"));
        copyProbe(classes);
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-p",
                        modulePath(MODULES.values()),
                        "--add-modules",
                        "ALL-MODULE-PATH",
                        "-cp",
                        classes.toString(),
                        ModuleProbe.class.getName(),
                        SharedServers.of(ServerProduct.BATON).connectString(),
                        "/modules-" + UUID.randomUUID())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
        String text = Files.readString(output);
        assertThat(process.exitValue()).as("%s", text).isZero();
        assertThat(text.lines().filter(MODULES::containsKey).collect(Collectors.toList()))
                .as("%s", text)
                .containsExactly("dev.baton.wire", "dev.baton.client", "dev.baton.recipes");
        assertThat(text.lines().filter(line -> line.endsWith(" is hidden")))
                .as("%s", text)
                .hasSize(3);
    }

    @Test
    void aModuleThatUsesTheBindingsCompilesWithoutTheirOptionalLibraries() throws Exception {
        Path descriptor = Files.writeString(
                directory.resolve("module-info.java"), "module shop { requires dev.baton.bindings; }");
        String path = modulePath(List.of(Stat.class, BatonClient.class, JdbcFence.class));
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);

        int exitCode = ToolProvider.findFirst("javac").orElseThrow().run(out, out, "-p", path, descriptor.toString());

        assertThat(exitCode).as("%s", text).isZero();
    }

    /** Copies only the probe, since the program needs no other test class. */
    private static void copyProbe(Path classes) throws Exception {
        String name = ModuleProbe.class.getName().replace('.', '/') + ".class";
        Path target = classes.resolve(name);
        Files.createDirectories(target.getParent());
        try (var in = ModulesIT.class.getResourceAsStream("/" + name)) {
            assertThat(in).as("the probe's class").isNotNull();
            Files.copy(in, target);
        }
        assertThat(new String(Files.readAllBytes(target), StandardCharsets.ISO_8859_1))
                .contains("ModuleProbe");
    }
}
