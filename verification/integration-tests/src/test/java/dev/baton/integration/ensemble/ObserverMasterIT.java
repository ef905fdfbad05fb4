package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.APACHE;
import static dev.baton.testing.harness.EnsembleUnderTest.Part.APACHE_OBSERVER;
import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;
import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON_OBSERVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.integration.harness.ClientKind;
import dev.baton.integration.harness.ClientUnderTest;
import dev.baton.integration.harness.RawConnection;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest.Part;
import dev.baton.testing.harness.Ports;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.wire.op.Create2;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.session.ConnectRequest;
import dev.baton.wire.session.ConnectResponse;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests {@code observerMasterPort} with both Baton and Apache members. Member 1 follows member 2 and is the observer
 * master of member 3. All members share one host, so the port is not configured on the leader.
 */
@ExtendWith(ServerLogs.class)
@EnabledIfSystemProperty(named = "baton.full", matches = "true")
@Tag("extended")
class ObserverMasterIT {
    private static final int FOLLOWER = 1;
    private static final int LEADER = 2;
    private static final int OBSERVER = 3;

    static Stream<List<Part>> ensembles() {
        return Stream.of(
                List.of(BATON, BATON, APACHE_OBSERVER),
                List.of(BATON, APACHE, APACHE_OBSERVER),
                List.of(APACHE, BATON, BATON_OBSERVER),
                List.of(BATON, APACHE, BATON_OBSERVER));
    }

    @ParameterizedTest
    @MethodSource("ensembles")
    void anObserverWorksThroughAFollower(List<Part> parts) {
        String port = String.valueOf(Ports.free());
        try (EnsembleUnderTest ensemble =
                EnsembleUnderTest.of(parts, settings -> settings.withConfig("observerMasterPort", port))) {
            ensemble.configure(LEADER, settings -> settings.withoutConfig("observerMasterPort"));
            ensemble.member(FOLLOWER).spawn();
            ensemble.restart(LEADER);
            assertThat(ensemble.leader()).contains(LEADER);
            ensemble.restart(OBSERVER);
            assertServedByFollower(ensemble);
            MixedEnsembleIT.writeThroughEverybody(ensemble, "first");
            MixedEnsembleIT.interleaveSyncsAndWrites(ensemble);

            String observer = ensemble.member(OBSERVER).connectString();
            try (ClientUnderTest client = ClientKind.APACHE.connect(observer)) {
                client.create("/mine", new byte[0], CreateMode.EPHEMERAL);
                // Restart the observer. It must resynchronize, and the client must be able to resume its session
                // through the observer master.
                ensemble.kill(OBSERVER);
                try (Ledger ledger = Ledger.open(ensemble.member(LEADER).connectString(), 1)) {
                    ledger.awaitProgress(50);
                    ensemble.restart(OBSERVER);
                    ledger.awaitProgress(50);
                    ledger.stop();
                    EnsembleChecks.nothingLost(ensemble, ledger.acknowledged());
                }
                await("the resumed session")
                        .atMost(Duration.ofSeconds(30))
                        .ignoreExceptions()
                        .until(() -> client.getData("/mine") != null);
            }
            assertServedByFollower(ensemble);
            // An Apache ZooKeeper follower does not notice that a session has moved between it and its observer, so
            // check only Baton.
            if (parts.get(FOLLOWER - 1) == BATON) {
                assertOldConnectionCannotWrite(ensemble, parts.get(LEADER - 1));
            }
            MixedEnsembleIT.writeThroughEverybody(ensemble, "last");
            assertThat(EnsembleChecks.equalTrees(ensemble)).isGreaterThan(100);
        }
    }

    private static void assertOldConnectionCannotWrite(EnsembleUnderTest ensemble, Part leader) {
        try (RawConnection old = RawConnection.open(ensemble.member(OBSERVER).port());
                RawConnection current =
                        RawConnection.open(ensemble.member(FOLLOWER).port())) {
            ConnectResponse session = old.connect(RawConnection.newSession(30_000));
            current.connect(new ConnectRequest(0, 0, 30_000, session.sessionId(), session.password(), false));
            OpRequest create = new Create2.Request("/late", new byte[0], Acl.OPEN, CreateMode.PERSISTENT.flag());
            old.send(create);
            RawConnection.Reply reply = old.readReply();
            if (leader == APACHE) {
                assertThat(reply.error()).isEqualTo(ErrorCode.BAD_ARGUMENTS);
            } else {
                assertThat(reply).as("the connection closes without a reply").isNull();
            }
            assertThat(current.call(create).error()).isEqualTo(ErrorCode.OK);
        }
    }

    private static void assertServedByFollower(EnsembleUnderTest ensemble) {
        assertThat(ensemble.member(LEADER).monitored("zk_synced_observers")).isEqualTo("0");
        assertThat(ensemble.member(FOLLOWER).monitored("zk_synced_observers")).isEqualTo("1");
    }
}
