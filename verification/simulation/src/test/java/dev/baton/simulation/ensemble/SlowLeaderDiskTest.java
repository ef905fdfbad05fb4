package dev.baton.simulation.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.server.statemachine.SnapshotPolicy;
import dev.baton.server.stats.Counter;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.Create;
import org.junit.jupiter.api.Test;

/** Tests a leader whose disk is much slower than those of the others. */
class SlowLeaderDiskTest {
    private static final int WRITES = 200;
    private static final int SNAPSHOT_EVERY = 20;

    /**
     * A leader must not publish a snapshot that is ahead of its log. The simulator would report that as a violation.
     */
    @Test
    void writesDoNotWaitForTheLeadersDiskButItsSnapshotsDo() {
        Ensemble ensemble =
                Ensemble.started(5, 3, 0, config -> config.withSnapshots(new SnapshotPolicy(SNAPSHOT_EVERY, 0, 3, 0)));
        SimServer leader = ensemble.leader();
        ScriptedClient client = ensemble.open(leader);
        long snapshotsBefore = leader.view().serverStats().counters().get(Counter.SNAPSHOTS);
        leader.disk().slow(400 * Ensemble.MILLI);
        int aheadOfDisk = 0;
        long begun = ensemble.now();
        for (int i = 0; i < WRITES; i++) {
            ensemble.ok(client, new Create.Request("/n" + i, new byte[10], Acl.OPEN, 0));
            aheadOfDisk += leader.view().digest().zxid() > leader.stored().durableZxid() ? 1 : 0;
        }
        assertThat(ensemble.now() - begun).as("200 sequential writes").isLessThan(4 * Ensemble.SECOND);
        assertThat(aheadOfDisk).isGreaterThan(WRITES / 2);
        assertThat(leader.isLeader()).isTrue();
        ensemble.run(Ensemble.SECOND);
        assertThat(leader.view().serverStats().counters().get(Counter.SNAPSHOTS))
                .isGreaterThan(snapshotsBefore);
    }
}
