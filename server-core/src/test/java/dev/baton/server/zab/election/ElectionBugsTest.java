package dev.baton.server.zab.election;

import org.junit.jupiter.api.Test;

/** Tests election scenarios that failed in other products. Each test is named after the bug report. */
class ElectionBugsTest {
    /**
     * One of five members returns while the other four have a leader. Their votes have different zxids and rounds,
     * because they joined at different times. If the new member compared whole votes, it would never find a quorum.
     */
    @Test
    void zk1419_settledVotesThatRememberDifferentElectionsAgree() {
        ElectionTranscript.play(5, 5, """
                0 start 0x200000009 e2
                    to 1: LOOKING 5(0x200000009 e2)/r1
                    to 2: LOOKING 5(0x200000009 e2)/r1
                    to 3: LOOKING 5(0x200000009 e2)/r1
                    to 4: LOOKING 5(0x200000009 e2)/r1
                10 from 1: FOLLOWING 4(0x200000001 e3)/r2
                11 from 2: FOLLOWING 4(0x200000005 e3)/r3
                12 from 4: LEADING 4(0x200000005 e3)/r3
                    decides FOLLOWING 4
                """);
    }

    /** Votes with the same round but different epochs must not be counted together. */
    @Test
    void zk1818_votesForOneLeaderWithDifferentEpochsAreDifferentVotes() {
        ElectionTranscript.play(1, 3, """
                0 start 0x100000005 e1
                    to 2: LOOKING 1(0x100000005 e1)/r1
                    to 3: LOOKING 1(0x100000005 e1)/r1
                10 from 2: FOLLOWING 3(0x100000006 e2)/r1
                20 from 3: LEADING 3(0x100000006 e1)/r1
                1000 deadline
                    to 2: LOOKING 1(0x100000005 e1)/r1
                    to 3: LOOKING 1(0x100000005 e1)/r1
                1010 from 3: LEADING 3(0x100000006 e2)/r1
                    decides FOLLOWING 3
                """);
    }

    /**
     * A new member with the highest id and the best zxid must join the existing ensemble instead of leading a second
     * one.
     */
    @Test
    void zk975_aNewcomerJoinsTheEnsembleThatIsUp() {
        ElectionTranscript.play(3, 3, """
                0 start 0x900000009 e9
                    to 1: LOOKING 3(0x900000009 e9)/r1
                    to 2: LOOKING 3(0x900000009 e9)/r1
                10 from 1: FOLLOWING 2(0x0 e1)/r1
                210 deadline
                    to 1: LOOKING 3(0x900000009 e9)/r1
                    to 2: LOOKING 3(0x900000009 e9)/r1
                220 from 2: LEADING 2(0x0 e1)/r1
                    decides FOLLOWING 2
                """);
    }

    /**
     * Followers that have not noticed the leader's death still name it. Without a message from that leader, no member
     * may join it.
     */
    @Test
    void zk975_aLeaderThatDoesNotSpeakIsNotFollowed() {
        ElectionTranscript.play(4, 5, """
                0 start 0x100000001 e1
                    to 1: LOOKING 4(0x100000001 e1)/r1
                    to 2: LOOKING 4(0x100000001 e1)/r1
                    to 3: LOOKING 4(0x100000001 e1)/r1
                    to 5: LOOKING 4(0x100000001 e1)/r1
                10 from 1: FOLLOWING 5(0x100000001 e2)/r1
                11 from 2: FOLLOWING 5(0x100000001 e2)/r1
                12 from 3: FOLLOWING 5(0x100000001 e2)/r1
                13 from 5: LOOKING 5(0x100000001 e1)/r2
                    to 1: LOOKING 5(0x100000001 e1)/r2
                    to 2: LOOKING 5(0x100000001 e1)/r2
                    to 3: LOOKING 5(0x100000001 e1)/r2
                    to 5: LOOKING 5(0x100000001 e1)/r2
                """);
    }

    /**
     * A restarted leader learns that others still name it as their leader. It may resume leading only if it is in the
     * same election round as their votes.
     */
    @Test
    void aRestartedLeaderDoesNotResumeOnHearsay() {
        ElectionTranscript.play(3, 3, """
                0 start 0x100000001 e1
                    to 1: LOOKING 3(0x100000001 e1)/r1
                    to 2: LOOKING 3(0x100000001 e1)/r1
                10 from 1: FOLLOWING 3(0x100000001 e2)/r5
                11 from 2: FOLLOWING 3(0x100000001 e2)/r5
                """);
    }

    /**
     * A voter switches to a better candidate just as the others finish the election. It must still join them once their
     * leader confirms that it is leading.
     */
    @Test
    void zk3109_aVoterThatChangedItsMindFindsBackToTheLeader() {
        ElectionTranscript.play(1, 5, """
                0 start 0x100000001 e1
                    to 2: LOOKING 1(0x100000001 e1)/r1
                    to 3: LOOKING 1(0x100000001 e1)/r1
                    to 4: LOOKING 1(0x100000001 e1)/r1
                    to 5: LOOKING 1(0x100000001 e1)/r1
                10 from 3: LOOKING 3(0x100000001 e1)/r1
                    to 2: LOOKING 3(0x100000001 e1)/r1
                    to 3: LOOKING 3(0x100000001 e1)/r1
                    to 4: LOOKING 3(0x100000001 e1)/r1
                    to 5: LOOKING 3(0x100000001 e1)/r1
                20 from 2: LOOKING 3(0x100000001 e1)/r1
                199 from 5: LOOKING 5(0x100000001 e1)/r1
                    to 2: LOOKING 5(0x100000001 e1)/r1
                    to 3: LOOKING 5(0x100000001 e1)/r1
                    to 4: LOOKING 5(0x100000001 e1)/r1
                    to 5: LOOKING 5(0x100000001 e1)/r1
                230 from 3: LEADING 3(0x100000001 e1)/r1
                231 from 2: FOLLOWING 3(0x100000001 e1)/r1
                232 from 4: FOLLOWING 3(0x100000001 e1)/r1
                    decides FOLLOWING 3
                """);
    }
}
