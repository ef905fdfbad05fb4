package dev.baton.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.server.DataDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class GrowingTokensTest {
    private final List<Long> tokens = new ArrayList<>();

    @Test
    void eachServerIssuesLargerTokensThanThoseBeforeIt() {
        takeTokenFromNewServer();
        takeTokenFromNewServer();
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1)) {
            takeToken(ensemble);
            holdElections(ensemble);
            takeTokenFromNewServer(); // start a new server while the ensemble is still running
        }
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1)) {
            holdElections(ensemble);
        }
        takeTokenFromNewServer();

        assertThat(tokens).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void tokensFollowTheClockSoThatTheNextTestRunHasLargerOnes() {
        Duration before = Duration.between(Instant.parse("2020-01-01T00:00:00Z"), Instant.now());
        takeTokenFromNewServer();
        assertThat(tokens.get(0) >> Integer.SIZE).isGreaterThanOrEqualTo(before.toSeconds());
    }

    @Test
    @Tag("extended")
    void tokensGrowFromOneJvmToTheNextEvenIfTheyAreAheadOfTheClock(@TempDir Path dir) throws Exception {
        Path token = dir.resolve("token");
        for (String epochs : List.of("1000", "0")) {
            Process fork = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Djava.io.tmpdir=" + dir,
                            "-cp",
                            System.getProperty("java.class.path"),
                            Fork.class.getName(),
                            epochs,
                            token.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(dir.resolve("log").toFile())
                    .start();
            try {
                assertThat(fork.waitFor())
                        .as("%s", Files.readString(dir.resolve("log")))
                        .isZero();
            } finally {
                fork.destroyForcibly();
            }
            tokens.add(Long.valueOf(Files.readString(token)));
        }

        assertThat(tokens).isSorted().doesNotHaveDuplicates();
    }

    /** Uses up a number of epochs, as a fast test suite does, and writes the token of its last server to a file. */
    static final class Fork {
        public static void main(String[] args) throws IOException {
            for (int i = 0; i < Integer.parseInt(args[0]); i++) {
                DataDirectories.initialize(List.of());
            }
            try (EmbeddedBaton server = EmbeddedBaton.start()) {
                Files.writeString(Path.of(args[1]), String.valueOf(tokenOf(server)));
            }
        }
    }

    /** Forces several elections, each of which starts a new epoch, and then obtains a fencing token. */
    private void holdElections(EmbeddedEnsemble ensemble) {
        for (int i = 0; i < 3; i++) {
            ensemble.member(1).restart();
            ensemble.awaitServing();
        }
        takeToken(ensemble);
    }

    private void takeTokenFromNewServer() {
        try (EmbeddedBaton server = EmbeddedBaton.start()) {
            takeToken(server);
        }
    }

    private void takeToken(TestEnsemble servers) {
        tokens.add(tokenOf(servers));
    }

    /** Returns the zxid of a new write, which is what a fencing token is. */
    private static long tokenOf(TestEnsemble servers) {
        try (BatonClient client = BatonClient.connect(servers.connectString())) {
            return client.setData("/", null).mzxid();
        }
    }
}
