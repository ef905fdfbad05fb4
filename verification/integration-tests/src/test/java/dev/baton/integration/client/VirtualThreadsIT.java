package dev.baton.integration.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.SharedServers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link VirtualThreadsProgram} with one carrier thread. */
@Tag("extended")
class VirtualThreadsIT {
    @Test
    void blockingCallsFreeTheCarrierThread(@TempDir Path dir) throws Exception {
        Path output = dir.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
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
        assertThat(Files.readString(output)).contains("all checks have passed");
    }
}
