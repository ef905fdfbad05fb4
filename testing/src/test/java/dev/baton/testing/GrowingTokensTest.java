package dev.baton.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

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
            takeTokenFromNewServer(); // while the ensemble still runs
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

    /** Holds elections until the ensemble is ahead of all tokens so far, and takes a token. */
    private void holdElections(EmbeddedEnsemble ensemble) {
        long highest = tokens.get(tokens.size() - 1);
        long token;
        do {
            for (int i = 0; i < 3; i++) {
                ensemble.member(1).restart();
                ensemble.awaitServing();
            }
            token = tokenOf(ensemble);
        } while (token < highest);
        tokens.add(token);
    }

    private void takeTokenFromNewServer() {
        try (EmbeddedBaton server = EmbeddedBaton.start()) {
            takeToken(server);
        }
    }

    private void takeToken(TestEnsemble servers) {
        tokens.add(tokenOf(servers));
    }

    /** A fencing token is the zxid of a write. */
    private static long tokenOf(TestEnsemble servers) {
        try (BatonClient client = BatonClient.connect(servers.connectString())) {
            return client.setData("/", null).mzxid();
        }
    }
}
