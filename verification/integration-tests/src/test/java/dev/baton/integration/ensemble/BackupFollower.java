package dev.baton.integration.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.integration.harness.Terminal;
import dev.baton.testing.harness.EnsembleUnderTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/** Runs {@code baton backup follow} until it is closed. */
final class BackupFollower implements AutoCloseable {
    private final EnsembleUnderTest ensemble;
    private final Path data;
    private final Thread thread;
    private volatile String output = "";

    /** Saves a backup each second and keeps two. */
    BackupFollower(EnsembleUnderTest ensemble, Terminal terminal, Path data, Path backups, String... options) {
        this.ensemble = ensemble;
        this.data = data;
        String[] words = Stream.concat(
                        Stream.of("backup", "follow", "--every", "1s", "--keep", "2", "--data-dir", data.toString()),
                        Stream.concat(Stream.of(options), Stream.of(backups.toString())))
                .toArray(String[]::new);
        thread = new Thread(() -> output = terminal.run(words));
        thread.start();
    }

    /**
     * Waits until the backup observer's files contain the ensemble's last transaction, and the znode has the given
     * value in them.
     */
    void awaitValue(String path, String value) {
        Terminal reader = new Terminal(Map.of());
        await("the transaction in the files of the observer")
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> {
                    assertThat(thread.isAlive()).as(output).isTrue();
                    assertThat(reader.run(
                                    "at",
                                    "0x" + Long.toHexString(ensemble.member(3).lastZxid()),
                                    "get",
                                    path,
                                    "--from",
                                    data.toString(),
                                    "--from-logs",
                                    data.toString()))
                            .isEqualTo(value + "\n");
                });
    }

    /** Interrupts the command and returns what it has printed. */
    String stop() throws InterruptedException {
        thread.interrupt();
        thread.join();
        return output;
    }

    @Override
    public void close() throws InterruptedException {
        stop();
    }
}
