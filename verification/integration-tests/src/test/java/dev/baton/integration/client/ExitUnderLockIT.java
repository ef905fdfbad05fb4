package dev.baton.integration.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.SharedServers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class ExitUnderLockIT {
    private static final int EXIT_CODE = 3;

    /** A batch program that exits while it holds its lock. */
    static final class Batch {
        private Batch() {}

        public static void main(String[] args) throws InterruptedException {
            BatonClient client = BatonClient.connect(ClientOptions.of(args[0]).withCloseTimeout(Duration.ofHours(1)));
            Runtime.getRuntime().addShutdownHook(new Thread(client::close));
            try (LockHandle _ = Mutex.on(client, args[1]).acquire(Duration.ofMinutes(1))) {
                System.exit(EXIT_CODE);
            }
        }
    }

    @Test
    void aShutdownHookDoesNotWaitForTheThreadThatExits() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Batch.class.getName(),
                        SharedServers.of(ServerProduct.BATON).connectString(),
                        "/exit-" + UUID.randomUUID())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).isEqualTo(EXIT_CODE);
        } finally {
            process.destroyForcibly();
        }
    }
}
