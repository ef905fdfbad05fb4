package dev.baton.server.zab;

import static dev.baton.server.zab.ZabProbe.state;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.zab.election.ElectionSettings;
import dev.baton.server.zab.election.HistoryReport;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.election.Vote;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.Zxid;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests members that restart with less data than they had. Their votes and promises count only if all voters agree. */
class IncompleteVoterTest {
    private static final long E1 = Zxid.start(1);

    /**
     * How long a member waits after startup for voters it has not heard from, and before it reports that it is waiting.
     */
    private static final long START_WAIT = 500 * ZabProbe.MILLI;

    /** Returns the state of a member that knows how far the other members' histories have reached. */
    private static PersistentZabState knowing(Map<Long, HistoryEnd> reported, long... zxids) {
        PersistentZabState state = state(1, 1, zxids);
        return new PersistentZabState(1, 1, state.history(), EnsembleRecord.NONE.withReported(new TreeMap<>(reported)));
    }

    private static PeerMessage vote(Vote vote) {
        return new PeerMessage.Election(new Notification(PeerState.LOOKING, vote, ""));
    }

    private static PeerMessage vote(Vote vote, HistoryEnd present, Map<Long, HistoryEnd> reported) {
        return new PeerMessage.Election(new Notification(PeerState.LOOKING, vote, "")
                .with(new HistoryReport(present, new TreeMap<>(reported))));
    }

    private static List<Long> awaited(ZabProbe probe) {
        Wait wait = probe.zab.status().waiting();
        return wait == null ? List.of() : List.copyOf(wait.members());
    }

    private static ZabProbe withMember2OfApache(long lastZxid) {
        ZabProbe probe = new ZabProbe(3, 3, knowing(Map.of(2L, new HistoryEnd(1, E1 + 4)), E1 + 1));
        Vote own = new Vote(2, lastZxid, 1, lastZxid == 0 ? 0 : 1);
        Vote best = new Vote(3, E1 + 1, 1, 1);
        return probe.from(2, vote(own))
                .from(2, vote(own.beats(best) ? own : best))
                .pass(1_000 * ZabProbe.MILLI);
    }

    /** An Apache ZooKeeper member votes and promises even if its disk is new. */
    @Test
    void theVoteOfAMemberThatHasLostDataDoesNotCount() {
        ZabProbe probe = withMember2OfApache(0);
        assertThat(probe.take()).noneMatch(order -> order.startsWith("LEADING"));
        assertThat(awaited(probe)).containsExactly(1L);
        assertThat(probe.warnings())
                .anyMatch(text -> text.contains("Data was lost on member 2") && text.contains("Start member 1"));
    }

    @Test
    void theVoteOfACompleteMemberCounts() {
        ZabProbe probe = withMember2OfApache(E1 + 4);
        assertThat(probe.take()).anyMatch(order -> order.endsWith("DISCOVERY ELECTED"));
        assertThat(awaited(probe)).isEmpty();
    }

    @Test
    void thePromiseOfAMemberThatHasLostDataDoesNotCount() {
        ZabProbe probe = new ZabProbe(3, 3, knowing(Map.of(2L, new HistoryEnd(1, E1 + 4)), E1 + 1));
        probe.from(1, vote(new Vote(3, E1 + 1, 1, 1))).pass(START_WAIT);
        probe.promises(2, 0, 0, 0);
        assertThat(probe.forget().persistAll().take()).isEmpty();
        probe.promises(1, 1, 1, E1 + 1);
        assertThat(probe.take()).contains("LEADING SYNCHRONIZATION PROGRESS");
    }

    /**
     * An Apache ZooKeeper member can change its first vote before anyone sees it. The leader then learns only from its
     * ACKEPOCH that it has an empty disk.
     */
    @Test
    void anElectedLeaderNamesTheMemberWhosePromiseItNeeds() {
        ZabProbe probe = new ZabProbe(3, 3, knowing(Map.of(2L, new HistoryEnd(1, 0)), E1 + 1));
        probe.from(2, vote(new Vote(3, E1 + 1, 1, 1))).pass(START_WAIT);
        assertThat(probe.take()).contains("LEADING DISCOVERY ELECTED");
        assertThat(awaited(probe)).isEmpty();

        probe.promises(2, 0, 0, 0).pass(START_WAIT);
        assertThat(awaited(probe)).containsExactly(1L);
        assertThat(probe.warnings()).anyMatch(text -> text.contains("s for member 1, and there is no time limit"));

        probe.promises(1, 1, 1, E1 + 1).from(1, new PeerMessage.Ack(Zxid.start(2)));
        assertThat(awaited(probe.persistAll())).isEmpty();
    }

    /**
     * Member 3 has lost data, so it must wait for member 1, which may have a write that only members 1 and 3
     * acknowledged.
     */
    @Test
    void aMemberThatHasLostDataFollowsNoCandidateOfAnIncompleteQuorum() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart());
        Map<Long, HistoryEnd> reported = Map.of(3L, new HistoryEnd(1, E1 + 4));
        Vote vote = new Vote(2, E1 + 1, 1, 1);
        probe.from(2, vote(vote, new HistoryEnd(1, E1 + 1), reported));
        assertThat(probe.storedEnsemble().reported()).containsAllEntriesOf(reported);

        probe.from(2, new PeerMessage.Election(new Notification(PeerState.LEADING, vote, "")));
        assertThat(probe.pass(4 * START_WAIT).take()).noneMatch(order -> order.startsWith("FOLLOWING"));
        assertThat(awaited(probe)).containsExactly(1L);
    }

    private static List<String> replyToALeaderOfApache(boolean unanimous) {
        Map<Long, HistoryEnd> reported = Map.of(3L, new HistoryEnd(1, E1 + 4));
        ZabProbe probe = new ZabProbe(3, 3, knowing(reported, E1 + 1));
        if (unanimous) {
            probe.from(1, vote(new Vote(1, E1 + 2, 1, 1))).from(2, vote(new Vote(1, E1 + 2, 1, 1)));
        } else {
            probe.settle(1, 1);
        }
        return probe.linkUp(1)
                .from(1, new PeerMessage.LeaderInfo(Zxid.start(2), 0x10000, PeerVersion.APACHE))
                .take();
    }

    /**
     * An Apache ZooKeeper leader does not know about data loss, and would count this member's promise like any other.
     */
    @Test
    void aMemberThatHasLostDataPromisesToALeaderOfApacheOnlyIfAllVotersAgree() {
        assertThat(replyToALeaderOfApache(false)).anyMatch(order -> order.startsWith("to 1: ACKEPOCH -1 "));
        assertThat(replyToALeaderOfApache(true)).anyMatch(order -> order.startsWith("to 1: ACKEPOCH 1 "));
    }

    /**
     * Members that keep no record of the voters' histories cannot tell whether a member with an empty disk once had
     * data. If they have had a leader before, the member with the empty disk therefore withholds its vote until all
     * voters are present.
     */
    @Test
    void aNewDiskDoesNotVoteAmongMembersThatReportNothing() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart());
        probe.forget().from(2, vote(new Vote(2, E1 + 1, 1, 1)));
        assertThat(probe.take()).contains("to 2: LOOKING none/r1").noneMatch(order -> order.contains("LOOKING 2("));

        probe.from(1, vote(new Vote(1, 0, 1, 0)));
        assertThat(probe.take()).as("once all voters are there").contains("to 2: LOOKING 2(0x100000001 e1)/r1");
    }

    @Test
    void aNewMemberVotesIfNobodyHasHeardOfItsData() {
        ZabProbe probe = new ZabProbe(3, 3, ZabProbe.firstStart());
        probe.forget().from(2, vote(new Vote(2, E1 + 1, 1, 1), new HistoryEnd(1, E1 + 1), Map.of()));
        assertThat(probe.take()).anyMatch(order -> order.startsWith("to 2: LOOKING 2("));
    }

    @Test
    void allMembersCountIfNoBetterHistoryCanAppear() {
        Map<Long, HistoryEnd> reported = Map.of(1L, new HistoryEnd(1, E1 + 4), 2L, new HistoryEnd(1, E1 + 4));
        ZabProbe probe = new ZabProbe(3, 3, knowing(reported, E1 + 1));
        for (long empty = 1; empty <= 2; empty++) {
            probe.from(empty, vote(Vote.ofNonVoter(1), HistoryEnd.NONE, reported));
        }
        probe.elected().pass(300 * ZabProbe.MILLI);
        assertThat(probe.take()).contains("LEADING DISCOVERY ELECTED");
        probe.linkUp(1).from(1, probe.info(1, 0)).linkUp(2).from(2, probe.info(2, 0));
        probe.persistAll().from(1, new PeerMessage.AckEpoch(0, 0));
        assertThat(probe.take()).doesNotContain("LEADING SYNCHRONIZATION PROGRESS");
        probe.from(2, new PeerMessage.AckEpoch(0, 0));
        assertThat(probe.take()).contains("LEADING SYNCHRONIZATION PROGRESS");
        assertThat(probe.warnings()).anyMatch(text -> text.contains("may lack acknowledged transactions"));
    }

    /**
     * An Apache ZooKeeper member may switch from voting for itself to a better candidate so quickly that the others
     * never see its first vote.
     */
    @Test
    void aVoterThatVotesForAnotherOneHasReturned() {
        HistoryEnd former = new HistoryEnd(1, E1 + 4);
        Map<Long, HistoryEnd> reported = Map.of(1L, former, 2L, former, 5L, former);
        ZabProbe probe = new ZabProbe(3, 5, knowing(reported, E1 + 1));
        for (long empty : reported.keySet()) {
            probe.from(empty, vote(Vote.ofNonVoter(1), HistoryEnd.NONE, reported));
        }
        probe.from(4, vote(new Vote(3, E1 + 1, 1, 1)));
        probe.elected().pass(1_000 * ZabProbe.MILLI);
        assertThat(probe.take()).contains("LEADING DISCOVERY ELECTED");
    }

    /** Storing the voters' histories whenever they advance would cost an additional fsync per write. */
    @Test
    void aLeaderStoresTheHistoriesOfTheOthersAtMostEveryFiveSeconds() {
        ZabProbe probe = new ZabProbe(3, 3, state(1, 1, E1 + 1)).serving(1, 2);
        EnsembleRecord first = probe.storedEnsemble();
        assertThat(first.reported().get(3L).epoch()).isEqualTo(2);
        long now = 0;
        int saves = 0;
        EnsembleRecord last = first;
        for (int i = 1; i <= 100; i++) {
            probe.propose(1).persistAll();
            probe.from(1, new PeerMessage.Ack(probe.zab.lastZxid()));
            probe.from(2, new PeerMessage.Ack(probe.zab.lastZxid()));
            probe.pass(250 * ZabProbe.MILLI);
            now += 250;
            probe.from(1, new PeerMessage.Pong(0, List.of()));
            probe.from(2, new PeerMessage.Pong(0, List.of()));
            saves += probe.storedEnsemble().equals(last) ? 0 : 1;
            last = probe.storedEnsemble();
        }
        assertThat(now).isEqualTo(25_000);
        assertThat(saves).isBetween(4, 6);
        assertThat(last.reported().get(1L)).isGreaterThan(first.reported().getOrDefault(1L, HistoryEnd.NONE));
    }

    /** A leader restarts with a new disk before its followers have noticed. It must not lead again. */
    @Test
    void aFormerLeaderWithANewDiskDoesNotLeadAgain() {
        for (long round = 1; round <= 3; round++) {
            ZabProbe probe = new ZabProbe(1, 3, ZabProbe.firstStart());
            HistoryEnd end = new HistoryEnd(1, E1 + 4);
            PeerMessage following =
                    new PeerMessage.Election(new Notification(PeerState.FOLLOWING, new Vote(1, E1, round, 1), "")
                            .with(new HistoryReport(end, new TreeMap<>(Map.of(1L, end)))));
            probe.from(2, following).from(3, following).from(2, following);
            assertThat(probe.take()).as("round " + round).noneMatch(output -> output.startsWith("LEADING"));
        }
    }

    /** Member 2 still supports the vote that this member cast for itself before it lost its disk. */
    @Test
    void aVoteForDataThatTheCandidateHasLostEndsWithANewRound() {
        ZabProbe probe = new ZabProbe(1, 3, state(1, 1, E1 + 1));
        probe.forget().from(2, vote(new Vote(1, E1 + 4, 5, 1)));
        assertThat(probe.take())
                .contains("to 2: LOOKING 1(0x100000001 e1)/r6")
                .noneMatch(order -> order.contains("0x100000004"));
    }

    /** All members may appear empty only because their disks are not mounted, so they must not start a new ensemble. */
    @Test
    void membersThatMustNotBeginEmptyWaitAlthoughAllVotersAgree() {
        ZabProbe probe = new ZabProbe(
                3,
                3,
                ZabProbe.firstStart(),
                config -> config.withElection(config.election().withEmptyStart(ElectionSettings.EmptyStart.NEVER)));
        assertThat(probe.elected().pass(60_000 * ZabProbe.MILLI).take())
                .noneMatch(order -> order.startsWith("LEADING"));
        assertThat(probe.warnings()).anyMatch(text -> text.contains("create the file 'initialize'"));
    }
}
