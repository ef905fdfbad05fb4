package dev.baton.server.zab;

import static dev.baton.server.zab.ZabProbe.state;
import static dev.baton.server.zab.election.PeerState.FOLLOWING;
import static dev.baton.server.zab.election.PeerState.LOOKING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.ensemble.TestConfigs;
import dev.baton.server.zab.election.HistoryReport;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.election.Vote;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.Zxid;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Transcripts of one member of five whose election does not end at once. All members have the same history, so the highest
 * ID wins. The limits are the usual ones: syncLimit is 10 s, and initLimit 20 s.
 */
class ElectionProgressTest {
    private static final long LAST = Zxid.start(1) + 1;
    private static final long SECOND = 1_000 * ZabProbe.MILLI;

    private final ZabProbe probe =
            new ZabProbe(ZabConfig.of(3, TestConfigs.of(5, 0), 2 * SECOND, 10, 5), state(1, 1, LAST));

    /** The member's role changes and its votes to member 1, without repetitions, each with its second. */
    private final List<String> transcript = new ArrayList<>();

    private String last = "";
    private int second;

    ElectionProgressTest() {
        probe.persistAll();
        for (long peer : List.of(1L, 2L, 4L, 5L)) {
            probe.step(zab -> zab.peerUp(peer, PeerConnectionType.ELECTION));
        }
        // A member that has just started waits for the voters that it has not heard from.
        probe.pass(2 * SECOND).forget();
    }

    private void hear(long peer, PeerState state, long candidate, long round) {
        Notification vote = new Notification(state, new Vote(candidate, LAST, round, 1), "");
        probe.from(
                peer, new PeerMessage.Election(vote.with(new HistoryReport(new HistoryEnd(1, LAST), new TreeMap<>()))));
    }

    /** Lets time pass, while other members repeat their votes once a second. */
    private void until(int end, Runnable votes) {
        for (; second < end; second++) {
            votes.run();
            probe.pass(SECOND);
            for (String output : probe.take()) {
                String line = output.replace("(0x100000001 e1)", "").replace("to 1: LOOKING", "votes");
                if (line.matches("votes.*|[A-Z].*") && !line.equals(last)) {
                    last = line;
                    transcript.add(second + " " + line);
                }
            }
        }
    }

    private void assertTranscript(String expected) {
        assertThat(String.join("\n", transcript) + "\n").isEqualTo(expected);
    }

    /** Member 5 stands and dies. Each voter that came later would adopt the vote, and wait for member 5 in turn. */
    @Test
    void theVoteForADeadCandidateExpires() {
        hear(5, LOOKING, 5, 1);
        until(20, () -> {});

        assertTranscript("""
                0 votes 5/r1
                4 votes 3/r2
                """);
    }

    @Test
    void theVoteForACandidateThatAnswersStays() {
        until(60, () -> hear(5, LOOKING, 5, 1));

        assertTranscript("""
                0 votes 5/r1
                """);
    }

    /** It does not answer a vote that equals its own, so its silence means nothing. */
    @Test
    void theVoteForAnApacheCandidateStays() {
        probe.from(5, new PeerMessage.Election(new Notification(LOOKING, new Vote(5, LAST, 1, 1), "")));
        until(60, () -> {});

        assertTranscript("""
                0 votes 5/r1
                """);
    }

    /**
     * Winner 5 needs the votes of this member and of member 1, which waits for it for syncLimit. If this member came back
     * later than that, or in a new round, member 1 would pass the winner over in turn.
     */
    @Test
    void aWinnerIsPassedOverOnlyWhileItsOtherVotersStillWait() {
        until(11, () -> {
            hear(1, LOOKING, 5, 1);
            hear(5, LOOKING, 5, 1);
        });
        until(20, () -> {
            hear(1, FOLLOWING, 5, 2);
            hear(2, LOOKING, 2, 1);
            hear(5, LOOKING, 5, 2);
        });

        assertTranscript("""
                0 votes 5/r1
                0 FOLLOWING DISCOVERY ELECTED
                10 LOOKING ELECTION LEADER_SILENT
                10 votes 3/r2
                15 votes 5/r2
                15 FOLLOWING DISCOVERY ELECTED
                """);
    }

    @Test
    void theLastVoteOfADeadWinnerDoesNotCountWhenItIsPassedOverNoMore() {
        until(11, () -> {
            hear(1, LOOKING, 5, 1);
            hear(5, LOOKING, 5, 1);
        });
        hear(5, LOOKING, 5, 2);
        until(20, () -> {
            hear(1, FOLLOWING, 5, 2);
            hear(2, LOOKING, 2, 1);
        });

        assertTranscript("""
                0 votes 5/r1
                0 FOLLOWING DISCOVERY ELECTED
                10 LOOKING ELECTION LEADER_SILENT
                10 votes 3/r2
                """);
    }

    @Test
    void aWinnerWithoutFollowersGivesUpOnceAVoterHasMovedOn() {
        hear(1, LOOKING, 3, 1);
        hear(2, LOOKING, 3, 1);
        until(1, () -> {});
        until(7, () -> hear(1, LOOKING, 1, 2));

        assertTranscript("""
                0 LEADING DISCOVERY ELECTED
                6 LOOKING ELECTION NO_QUORUM_CAME
                6 votes none/r2
                """);
    }

    /** Member 1 helps this member to win, but never connects. Member 5 could lead, if it had this member's vote. */
    @Test
    void aWinnerThatFailsStopsPassingOverTheBetterCandidate() {
        until(11, () -> {
            hear(1, LOOKING, 5, 1);
            hear(5, LOOKING, 5, 1);
        });
        hear(1, LOOKING, 3, 2);
        hear(2, LOOKING, 3, 2);
        until(18, () -> hear(5, LOOKING, 5, 2));
        until(19, () -> hear(5, LOOKING, 5, 3));

        assertTranscript("""
                0 votes 5/r1
                0 FOLLOWING DISCOVERY ELECTED
                10 LOOKING ELECTION LEADER_SILENT
                10 votes 3/r2
                11 LEADING DISCOVERY ELECTED
                17 LOOKING ELECTION NO_QUORUM_CAME
                17 votes 3/r3
                18 votes 5/r3
                """);
    }

    @Test
    void aFollowerThatCannotConnectGivesUpOnceAVoterHasMovedOn() {
        hear(1, LOOKING, 5, 1);
        hear(5, LOOKING, 5, 1);
        until(1, () -> {});
        until(7, () -> hear(1, LOOKING, 1, 2));

        assertTranscript("""
                0 votes 5/r1
                0 FOLLOWING DISCOVERY ELECTED
                6 LOOKING ELECTION LEADER_LOST
                6 votes 3/r2
                """);
    }

    /** The winner may be waiting for a slow disk, which is what the growing patience is for. */
    @Test
    void aFollowerThatHasConnectedStaysAlthoughAVoterHasMovedOn() {
        hear(1, LOOKING, 5, 1);
        hear(5, LOOKING, 5, 1);
        until(1, () -> {});
        probe.linkUp(5);
        until(9, () -> hear(1, LOOKING, 1, 2));

        assertTranscript("""
                0 votes 5/r1
                0 FOLLOWING DISCOVERY ELECTED
                """);
    }
}
