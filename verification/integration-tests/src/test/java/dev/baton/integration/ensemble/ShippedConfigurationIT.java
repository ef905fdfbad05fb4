package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerSettings;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests the timeouts in the distribution's {@code zoo.cfg} with three processes. They must replace a leader that hangs,
 * but keep one that is merely busy. {@code -Dbaton.load.seconds=600} sets the duration of the load.
 */
@ExtendWith(ServerLogs.class)
@EnabledIfSystemProperty(named = "baton.full", matches = "true")
@Tag("extended")
class ShippedConfigurationIT {
    private static final Logger LOG = LoggerFactory.getLogger(ShippedConfigurationIT.class);
    private static final Duration LOAD = Duration.ofSeconds(Integer.getInteger("baton.load.seconds", 15));
    private static final int REQUESTS_PER_CLIENT = 500;

    private static EnsembleUnderTest ensemble;

    /** One tick less than syncLimit, which counts from the leader's last message. */
    private static Duration gapMax;

    @BeforeAll
    static void start() throws IOException {
        Properties shipped = new Properties();
        try (Reader file = Files.newBufferedReader(Path.of("../../tools/distribution/src/files/conf/zoo.cfg"))) {
            shipped.load(file);
        }
        gapMax = Duration.ofMillis(Long.parseLong(shipped.getProperty("tickTime")))
                .multipliedBy(Long.parseLong(shipped.getProperty("syncLimit")) - 1);
        ensemble = EnsembleUnderTest.of(List.of(BATON, BATON, BATON), settings -> withLimitsOf(shipped, settings));
        ensemble.start();
    }

    private static ServerSettings withLimitsOf(Properties shipped, ServerSettings settings) {
        ServerSettings result = settings.inOwnProcess();
        for (String key : List.of("tickTime", "initLimit", "syncLimit")) {
            result = result.withConfig(key, shipped.getProperty(key));
        }
        return result;
    }

    @AfterAll
    static void stop() {
        ensemble.close();
    }

    /**
     * Also logs the outage for a client that tries the hung leader first, and so must wait for its own timeout as well.
     */
    @Test
    void aLeaderThatHangsIsReplacedBeforeSyncLimit() {
        int leader = ensemble.leader().orElseThrow();
        String follower = ensemble.member(ensemble.follower().orElseThrow()).connectString();
        try (Ledger ofFollower = Ledger.open(follower, 1);
                Ledger ofAll = Ledger.open(ensemble.connectString(), 2)) {
            List<Ledger> ledgers = List.of(ofFollower, ofAll);
            ledgers.forEach(ledger -> ledger.awaitProgress(100));
            ledgers.forEach(Ledger::takeLongestGap);
            ensemble.freeze(leader);
            try {
                ledgers.forEach(ledger -> ledger.awaitProgress(100));
            } finally {
                ensemble.thaw(leader);
            }
            Duration gap = ofFollower.takeLongestGap();
            LOG.warn(
                    "write outage after SIGSTOP of the leader clientOfFollowerMillis={} clientOfAllMillis={}",
                    gap.toMillis(),
                    ofAll.takeLongestGap().toMillis());
            ensemble.awaitServing();
            assertThat(gap).isBetween(Duration.ofSeconds(1), gapMax);
        }
    }

    @Test
    @Timeout(3_600)
    void fullLoadCausesNoElection() throws InterruptedException {
        List<String> before = EnsembleChecks.electionCounts(ensemble);
        List<BatonClient> clients = new ArrayList<>();
        Load load = new Load();
        try {
            for (int id = 1; id <= ensemble.size(); id++) {
                BatonClient client = BatonClient.connect(ensemble.member(id).connectString());
                clients.add(client);
                client.create("/load-" + id, null);
                for (int i = 0; i < REQUESTS_PER_CLIENT; i++) {
                    load.writeAndRead(client, "/load-" + id);
                }
            }
            await().pollInterval(Duration.ofSeconds(1))
                    .during(LOAD)
                    .atMost(LOAD.plusMinutes(2))
                    .failFast(() -> assertThat(load.failure).hasNullValue())
                    .until(() -> load.writes.get() > 10 * REQUESTS_PER_CLIENT);
        } finally {
            clients.forEach(BatonClient::close);
        }
        LOG.warn(
                "full load seconds={} writes={} elections={}",
                LOAD.toSeconds(),
                load.writes,
                EnsembleChecks.electionCounts(ensemble));
        assertThat(EnsembleChecks.electionCounts(ensemble)).isEqualTo(before);
    }

    /** Sends the next request as soon as the previous one is answered, until a request fails. */
    private static final class Load {
        final AtomicLong writes = new AtomicLong();
        final AtomicReference<Throwable> failure = new AtomicReference<>();

        @SuppressWarnings("FutureReturnValueIgnored") // the last stage records the failure
        void writeAndRead(BatonClient client, String path) {
            client.setDataAsync(path, new byte[100])
                    .thenCompose(stat -> client.getDataAsync(path))
                    .thenRun(() -> {
                        writes.incrementAndGet();
                        writeAndRead(client, path);
                    })
                    .whenComplete((done, cause) -> failure.compareAndSet(null, cause));
        }
    }
}
