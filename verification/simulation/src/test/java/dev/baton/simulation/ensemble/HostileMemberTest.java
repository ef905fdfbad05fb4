package dev.baton.simulation.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.statemachine.HostileRecords;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.PeerVersion;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.log.Zxid;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.process.SimServer;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends every peer message with plausible, extreme and corrupted fields, in every phase. No message can stop another
 * member, and two honest members out of three keep the same leader.
 */
@Tag("extended")
class HostileMemberTest {
    private static final int MESSAGES = 3_000;
    private static final int SEEDS = Integer.getInteger("baton.hostile.seeds", 300);
    private static final int STEPS = 300;

    private Random random;
    private HostileRecords records;
    private HostileMember hostile;
    private Ensemble ensemble;

    private void begin(long seed) {
        random = new Random(seed);
        records = new HostileRecords(random);
        ensemble = Ensemble.started(seed, 3, 0);
        ScriptedClient client = ensemble.open(ensemble.leader());
        for (int i = 0; i < 5; i++) {
            ensemble.ok(client, ScriptedClient.create("/before" + i, 0));
        }
        records.learn(client.id());
        records.learn(ensemble.leader().stats().committedZxid());
        records.learn(Zxid.start(ensemble.leader().stats().epoch()));
        hostile = ensemble.takeOver(ensemble.follower(), heard -> {});
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void aRunningQuorumServesWhateverASingleMemberSends(long seed) {
        begin(seed);
        SimServer leader = ensemble.leader();
        SimServer follower = ensemble.follower();
        for (int i = 0; i < MESSAGES; i++) {
            SimServer target = random.nextInt(4) == 0 ? follower : leader;
            attack(target);
            if (i % 100 == 0) {
                ensemble.run(10 * Ensemble.MILLI);
                ScriptedClient client = ensemble.open(follower);
                ensemble.ok(client, ScriptedClient.create("/after" + i, 0));
                assertThat(leader.isLeader()).as("after %s messages", i).isTrue();
            }
        }
        ensemble.awaitEqual();
    }

    /** A hostile leader can make its followers leave it, but must not be able to stop any of them. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void noMessageOfALeaderStopsAFollower(long seed) {
        begin(seed);
        ensemble.historyChecker().stop();
        SimServer follower = ensemble.follower();
        SimServer leader = ensemble.leader();
        for (int i = 0; i < MESSAGES; i++) {
            PeerMessage message = records.any(PeerMessage.class);
            ensemble.network().between(leader, follower).stream()
                    .filter(connection -> connection.port() == HostileMember.portOf(message))
                    .forEach(connection -> connection.send(leader, HostileMember.encode(message)));
            if (i % 20 == 0) {
                ensemble.run(200 * Ensemble.MILLI);
            }
        }
        assertThat(follower.isUp()).isTrue();
    }

    /**
     * No messages from two hostile members may stop the honest one, whether it leads or follows, and it must be able to
     * restart with the data that they sent.
     */
    @Test
    void noMessagesOfAllOthersStopAMember() {
        long first = Long.getLong("baton.seed", 1);
        int led = 0;
        int followed = 0;
        for (long seed = first; seed < first + SEEDS; seed++) {
            random = new Random(seed);
            ensemble = new Ensemble(seed, 3, 0, random.nextBoolean() ? Ensemble::withReconfig : config -> config);
            ensemble.historyChecker().stop();
            SimServer honest = ensemble.member(1);
            try {
                honest.start();
                boolean leads = false;
                boolean follows = false;
                HostilePeers others = new HostilePeers(ensemble, honest, random);
                for (int i = 0; i < STEPS; i++) {
                    others.act();
                    ensemble.run((random.nextInt(20) == 0 ? 60 : 1) * Ensemble.MILLI);
                    assertThat(honest.isUp()).as("it runs: %s", honest.halted()).isTrue();
                    leads |= honest.isLeader();
                    follows |= honest.isServing() && !honest.isLeader();
                }
                honest.crash();
                honest.start();
                led += leads ? 1 : 0;
                followed += follows ? 1 : 0;
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
        assertThat(led).as("runs in which it led").isGreaterThanOrEqualTo(SEEDS / 5);
        assertThat(followed).as("runs in which it followed").isGreaterThanOrEqualTo(SEEDS / 5);
    }

    /** Sends a random message. A member closes the connection after most of them, so the attacker opens new ones. */
    private void attack(SimServer target) {
        PeerMessage message = records.any(PeerMessage.class);
        int port = HostileMember.portOf(message);
        if (random.nextInt(8) == 0) {
            hostile.disconnect(target, port);
        }
        if (!hostile.isConnected(target, port)) {
            hostile.connect(target, port);
            if (port == Network.QUORUM_PORT) {
                hostile.send(target, port, HostileMember.encode(introduction()));
            }
        }
        hostile.send(target, port, HostileMember.encode(message));
        ensemble.run(Ensemble.MILLI);
    }

    /** Returns a first packet with which the leader accepts the attacker as a learner. */
    private PeerMessage introduction() {
        return new PeerMessage.LearnerInfo(
                false,
                0,
                hostile.address(),
                PeerMessage.LearnerInfo.PROTOCOL_VERSION,
                0,
                PeerVersion.CURRENT,
                EnsembleId.NONE,
                0);
    }
}
