package dev.baton.server.zab;

import static dev.baton.server.zab.ZabProbe.state;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.election.Vote;
import dev.baton.server.zab.log.Zxid;
import org.junit.jupiter.api.Test;

/**
 * Tests how a follower connects to a leader that accepts no learners yet. Apache ZooKeeper opens its port after the
 * election, and then waits for its quorum until {@code initLimit}.
 */
class ConnectToLeaderTest {
    private static final long LAST = Zxid.start(1) + 1;
    private static final long SECOND = 1_000 * ZabProbe.MILLI;

    private final ZabProbe probe = new ZabProbe(1, 3, state(1, 1, LAST));

    private static PeerMessage looking(long round) {
        return new PeerMessage.Election(new Notification(PeerState.LOOKING, new Vote(3, LAST, round, 1), ""));
    }

    /** Member 2 does not run, so this member and member 3 elect member 3. */
    private void elect() {
        probe.persistAll();
        probe.step(zab -> zab.peerUp(3, PeerConnectionType.ELECTION));
        probe.from(3, looking(1)).pass(SECOND / 2);
        assertThat(probe.take()).endsWith("FOLLOWING DISCOVERY ELECTED", "connect 3");
    }

    /** Earlier, the follower gave up after half a second, and the ensemble had no leader for the whole initLimit. */
    @Test
    void triesAgainWhileTheLeaderIsReachable() {
        elect();
        for (int attempt = 0; attempt < 20; attempt++) {
            probe.linkDown(3).pass(SECOND / 10);
            assertThat(probe.take()).containsExactly("connect 3");
        }
    }

    /** A proxy accepts connections for a closed port. */
    @Test
    void triesAgainIfTheConnectionEndsBeforeTheFirstMessage() {
        elect();
        for (int attempt = 0; attempt < 20; attempt++) {
            probe.linkUp(3).forget().linkDown(3).pass(SECOND / 10);
            assertThat(probe.take()).containsExactly("connect 3");
        }
    }

    @Test
    void givesUpAfterInitLimit() {
        elect();
        probe.pass(3 * SECOND).linkUp(3).pass(3 * SECOND).forget().linkDown(3);
        assertThat(probe.take()).contains("LOOKING ELECTION LEADER_LOST");
    }

    @Test
    void looksForAnotherLeaderAtOnceIfTheProcessEnds() {
        elect();
        probe.linkUp(3).forget();
        probe.step(zab -> zab.peerDown(3, PeerConnectionType.ELECTION)).linkDown(3);
        assertThat(probe.take()).contains("LOOKING ELECTION LEADER_LOST");
    }

    /**
     * The elected member waited for its learners for a short time only, and then began another election. It accepts
     * connections during an election, so the follower waited for it until initLimit.
     */
    @Test
    void looksForAnotherLeaderAtOnceIfTheMemberBeginsAnotherElection() {
        elect();
        probe.linkUp(3).linkDown(3).pass(SECOND / 10).linkUp(3).forget().from(3, looking(2));
        assertThat(probe.take()).contains("LOOKING ELECTION LEADER_LOST");
    }

    @Test
    void staysWithAnElectedMemberThatRepeatsItsVote() {
        elect();
        probe.linkUp(3).forget().from(3, looking(1));
        assertThat(probe.take()).noneMatch(line -> line.startsWith("LOOKING"));
    }
}
