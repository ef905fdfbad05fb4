package dev.baton.server.zab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a member keeps only a short tail of its log in memory, unless another member needs more. */
class RecentEntriesTest {
    private static final long E1 = Zxid.start(1);

    /** The default tail has room for three such entries, and the default window for 64. */
    private static final byte[] MIB = new byte[1 << 20];

    private static final long OBSERVER = 4;

    @Test
    void aLeaderKeepsOnlyTheLatestEntriesIfNobodyLags() {
        ZabProbe leader = leader().serving(1);
        commit(leader, 20);

        assertThat(join(leader, 2, E1 + 17).take()).contains("to 2: PROPOSAL 0x100000012");
        leader.linkDown(2);
        assertThat(join(leader, 2, E1 + 1).take()).contains("log to 2: 0x100000001 to 0x100000011");
    }

    @Test
    void aVoterThatHasReceivedEverythingButIsSlowToStoreItThrottlesWrites() {
        ZabProbe leader = leader().withLearnerVersion(PeerVersion.CURRENT).serving(1, 2);
        commit(leader, 31);
        assertThat(leader.zab.awaitsSlowVoter()).isFalse();

        commit(leader, 1);
        assertThat(leader.zab.awaitsSlowVoter()).isTrue();
        assertThat(leader.take()).noneMatch(output -> output.startsWith("disconnect"));
    }

    @Test
    void theWindowShrinksOnceASlowVoterHasCaughtUp() {
        ZabProbe leader = leader().serving(1, 2);
        commit(leader, 20);
        leader.from(2, new PeerMessage.Ack(E1 + 20));

        assertThat(join(leader, OBSERVER, E1 + 1).take()).contains("log to 4: 0x100000001 to 0x100000011");
    }

    @Test
    void anApacheFollowerGetsTheCommitsOfEntriesThatItHasAcknowledged() {
        ZabProbe leader = leader().serving(1, 2);
        propose(leader, 20);
        leader.step(zab -> zab.congested(2, true)).from(2, new PeerMessage.Ack(E1 + 20));
        leader.from(1, new PeerMessage.Ack(E1 + 20)).forget().step(zab -> zab.congested(2, false));

        assertThat(leader.take()).hasSize(20).allMatch(output -> output.startsWith("to 2: COMMIT"));
    }

    @ParameterizedTest
    @ValueSource(ints = {PeerVersion.APACHE, PeerVersion.CURRENT})
    void aCongestedObserverContinuesWhereItStopped(int version) {
        ZabProbe leader = leader().serving(1).withLearnerVersion(version);
        join(leader, OBSERVER, 0).from(OBSERVER, new PeerMessage.Ack(E1));
        commit(leader.step(zab -> zab.congested(OBSERVER, true)), 60);
        leader.forget().step(zab -> zab.congested(OBSERVER, false)).pass(1);

        assertThat(leader.take())
                .filteredOn(output -> output.contains("INFORM"))
                .hasSize(60);
    }

    @Test
    void aLearnerCannotMakeTheWindowExceedItsLimit() {
        ZabProbe leader = leader().serving(1);
        join(leader, OBSERVER, 0).from(OBSERVER, new PeerMessage.Ack(E1));
        commit(leader.step(zab -> zab.congested(OBSERVER, true)), 65);
        leader.forget().step(zab -> zab.congested(OBSERVER, false));

        assertThat(leader.take()).containsExactly("disconnect 4 FELL_BEHIND");
    }

    /** Otherwise a learner that joins a busy leader would be sent one log segment after another. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void entriesThatFollowATransferStayInMemory(boolean snapshot) {
        ZabProbe leader = leader().serving(1);
        commit(leader, 10);
        leader.step(zab -> zab.setSnapshotBytes(snapshot ? 0 : Long.MAX_VALUE));
        assertThat(join(leader, 2, 0).take()).contains(snapshot ? "snapshot to 2" : "log to 2: 0x0 to 0x100000007");
        commit(leader, 40);
        leader.forget()
                .step(zab -> zab.transferEnded(2, E1 + (snapshot ? 10 : 7), true))
                .pass(1);

        assertThat(leader.take()).contains("to 2: NEWLEADER 0x100000000");
    }

    @Test
    void anObserverMasterKeepsTheEntriesThatItsObserverNeeds() {
        ZabProbe master = new ZabProbe(1, 3, ZabProbe.firstStart(), config -> config.withObserverMasterPort(2191))
                .serveUnder(3, 1);
        join(master, OBSERVER, 0).from(OBSERVER, new PeerMessage.Ack(E1));
        master.step(zab -> zab.congested(OBSERVER, true));
        receive(master, 20);
        master.forget().step(zab -> zab.congested(OBSERVER, false)).pass(1);

        assertThat(master.take())
                .filteredOn(output -> output.contains("INFORM"))
                .hasSize(20);
    }

    /** Apache's leader drops a follower that skips the ACK of a proposal whose round trip it is timing. */
    @Test
    void aFollowerAcknowledgesToAnApacheLeaderEachEntryThatItAppliedEarly() {
        ZabProbe follower = new ZabProbe(1, 3, ZabProbe.firstStart()).follow(3, 1);
        follower.from(3, new PeerMessage.Diff(0)).from(3, new PeerMessage.NewLeader(E1, ""));
        receive(follower.persistAll().pass(1), 20);
        follower.forget().from(3, new PeerMessage.UpToDate()).persistAll();

        assertThat(follower.take()).filteredOn(output -> output.contains("ACK")).hasSize(20);
    }

    private static ZabProbe leader() {
        return new ZabProbe(3, 3, ZabProbe.firstStart()).step(zab -> zab.setSnapshotBytes(Long.MAX_VALUE));
    }

    private static void propose(ZabProbe leader, int count) {
        for (int i = 0; i < count; i++) {
            leader.propose(new LogEntry(leader.zab.nextZxid(), MIB)).persistAll();
        }
    }

    /** Commits entries with the ACKs of member 1. */
    private static void commit(ZabProbe leader, int count) {
        for (int i = 0; i < count; i++) {
            propose(leader, 1);
            leader.from(1, new PeerMessage.Ack(leader.zab.lastZxid()));
        }
    }

    private static void receive(ZabProbe follower, int count) {
        for (long zxid = E1 + 1; zxid <= E1 + count; zxid++) {
            follower.from(3, new PeerMessage.Proposal(new LogEntry(zxid, MIB)))
                    .from(3, new PeerMessage.Commit(zxid))
                    .persistAll();
        }
    }

    private static ZabProbe join(ZabProbe master, long learner, long lastZxid) {
        master.linkUp(learner).from(learner, master.info(learner, 0)).forget();
        return master.from(learner, new PeerMessage.AckEpoch((int) Zxid.epoch(lastZxid), lastZxid));
    }
}
