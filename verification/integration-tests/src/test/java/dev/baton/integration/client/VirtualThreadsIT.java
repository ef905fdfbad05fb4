package dev.baton.integration.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.SharedServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@link VirtualThreadsProgram} with one carrier thread. If the test JDK has no virtual threads, the test uses the
 * oldest JDK installed next to it that does, since more kinds of waits pin a carrier before JDK 24.
 */
@Tag("extended")
class VirtualThreadsIT {
    private static final int FIRST_VERSION = 21;
    private static final Pattern VERSION = Pattern.compile("JAVA_VERSION=\"(\\d+)");

    @Test
    void blockingCallsFreeTheCarrierThread(@TempDir Path dir) throws Exception {
        NavigableMap<Integer, Path> jdks = jdksWithVirtualThreads();
        assumeFalse(jdks.isEmpty(), "not run: virtual threads need JDK 21 or later");
        Path output = dir.resolve("output");
        Process process = new ProcessBuilder(
                        jdks.firstEntry().getValue().resolve("bin/java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Djdk.virtualThreadScheduler.parallelism=1",
                        "-Djdk.virtualThreadScheduler.maxPoolSize=1",
                        "-Dlogback.configurationFile=" + System.getProperty("logback.configurationFile", ""),
                        "-cp",
                        System.getProperty("java.class.path"),
                        VirtualThreadsProgram.class.getName(),
                        SharedServers.of(ServerProduct.BATON).connectString(),
                        "/virtual-" + UUID.randomUUID())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES))
                    .as("%s", Files.readString(output))
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        assertThat(Files.readString(output)).contains("all checks have passed on JDK " + jdks.firstKey());
    }

    private static NavigableMap<Integer, Path> jdksWithVirtualThreads() throws IOException {
        Path own = Path.of(System.getProperty("java.home"));
        NavigableMap<Integer, Path> jdks = new TreeMap<>();
        jdks.put(Runtime.version().feature(), own);
        if (jdks.firstKey() < FIRST_VERSION) {
            try (Stream<Path> folders = Files.list(own.getParent())) {
                for (Path jdk : folders.filter(VirtualThreadsIT::isJdk).toList()) {
                    Matcher version = VERSION.matcher(Files.readString(jdk.resolve("release")));
                    if (version.find()) {
                        jdks.put(Integer.valueOf(version.group(1)), jdk);
                    }
                }
            }
        }
        return jdks.tailMap(FIRST_VERSION, true);
    }

    private static boolean isJdk(Path folder) {
        return Files.isRegularFile(folder.resolve("release")) && Files.isExecutable(folder.resolve("bin/java"));
    }
}
