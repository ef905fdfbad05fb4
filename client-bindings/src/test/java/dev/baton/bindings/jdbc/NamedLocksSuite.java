package dev.baton.bindings.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Adds what follows from the locks of MySQL and MariaDB being exclusive and server-wide. */
abstract class NamedLocksSuite extends AdvisoryFenceSuite {
    @Override
    String countWaiters() {
        return "SELECT COUNT(*) FROM information_schema.processlist WHERE state = 'User lock'";
    }

    @Override
    String selectSession() {
        return "SELECT CONNECTION_ID()";
    }

    private List<Open> fillAllSlots(Lease lease) throws SQLException {
        List<Open> open = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            open.add(begin(patient, connect(), lease));
        }
        return open;
    }

    @Test
    void aSeventeenthTransactionWaitsForAnySlot() throws Exception {
        Lease lease = new Lease();
        List<Open> open = fillAllSlots(lease);
        assertThatThrownBy(() -> begin(new AdvisoryFence(() -> Duration.ZERO, SHORT, true), connect(), lease))
                .hasMessageContaining("16 open transactions");

        Connection connection = connect();
        var seventeenth = inBackground(() -> begin(impatient, connection, lease));
        open.remove(7).commit();

        open.add(seventeenth.get());
        for (Open one : open) {
            one.commit();
        }
        assertThatNoLockIsHeld();
    }

    @Test
    void aPassWaitsForTheLastSlot() throws Exception {
        List<Open> open = fillAllSlots(new Lease());
        for (Open one : open.subList(0, 15)) {
            one.commit();
        }
        var successor = inBackground(() -> begin(patient, connect(), new Lease()));
        awaitWaiter();
        open.get(15).commit();
        successor.get().commit();
    }

    @Test
    void anImplicitCommitKeepsTheLock() throws Exception {
        Open former = begin(patient, connect(), new Lease());
        execute(former.connection(), "TRUNCATE TABLE scratch");
        var successor = inBackground(() -> begin(patient, connect(), new Lease()));
        awaitWaiter();
        former.commit();
        successor.get().commit();
    }

    @Test
    void aConnectionThatHasChangedItsSchemaPassesThere() throws Exception {
        Open former = begin(patient, connect(), new Lease());
        Connection connection = connect(other);
        Lease lease = new Lease();
        patient.pass(connection, List.of(lease));
        execute(connection, "USE shop");

        var successor = inBackground(() -> begin(patient, connection, lease));

        awaitWaiter();
        former.commit();
        successor.get().commit();
    }

    @Test
    void theLeasesOwnTransactionIsSparedIfTheServerSeemsToBeAnother() throws SQLException {
        Lease lease = new Lease();
        Open own = begin(patient, connect(), lease);
        database.execute("SELECT BENCHMARK(1 << 24, UUID_SHORT())"); // as after a restart

        assertThatThrownBy(() -> begin(new AdvisoryFence(() -> Duration.ZERO, SHORT, true), connect(), lease))
                .hasMessageContaining("another session holds");

        own.commit();
    }

    @Test
    void aReleaseGoesOnAfterALockThatNobodyHolds() throws SQLException {
        DatabaseLocks locks = AdvisoryFence.locksOf(connect(), false);
        DatabaseLocks.Lock held = new DatabaseLocks.Lock(DatabaseLocks.keyOf(path), 0);
        locks.tryShare(List.of(held));
        locks.release(List.of(new DatabaseLocks.Lock(1, 0), held));
        assertThatNoLockIsHeld();
    }

    /** With other names, instances of two releases would not fence each other during an upgrade. */
    @Test
    void aLockIsNamedAfterTheSchemaAndThePath() throws SQLException {
        Connection connection = connect();
        begin(patient, connection, new Lease());
        String name = "CONCAT('baton.', LEFT(SHA2('shop', 256), 16), '.', LEFT(SHA2('" + path + "', 256), 16), '.0')";
        assertThat(database.rows("SELECT IS_USED_LOCK(" + name + ")")).containsExactly(sessionOf(connection));
    }
}
