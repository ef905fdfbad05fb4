package dev.baton.bindings.jdbc.internal.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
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

    @Override
    String longQuery() {
        return "SELECT SLEEP(60)";
    }

    @Override
    String countOldStates(String session) {
        return "SELECT COUNT(*) FROM information_schema.processlist WHERE time >= 3 AND id = " + session;
    }

    @Test
    void aServerThatProhibitsTheLocksIsRefusedAndKeepsItsConnection() throws SQLException {
        Connection connection = connect();
        Connection strict =
                failing(connection, "_LOCK(?, 0) AND IS_USED", new SQLException("prohibited", "HY000", 1105));
        Connection stricter = failing(strict, "RELEASE_LOCK", new SQLException("prohibited", "HY000", 1105));

        assertThatThrownBy(() -> patient.check(stricter, () -> true))
                .isInstanceOf(SQLFeatureNotSupportedException.class);

        assertThat(connection.isClosed()).isFalse();
    }

    /** Vitess and TiDB use the same number for outages. */
    @Test
    void theSameErrorFromAnotherStatementIsNoRefusal() throws SQLException {
        SQLException outage = new SQLException("unavailable", "HY000", 1105);
        Connection connection = failing(connect(), "SELECT", outage);
        assertThatThrownBy(() -> patient.check(connection, () -> true)).isSameAs(outage);
    }

    @Test
    void aWaitWorksIfTheSessionsCannotBeListed() throws Exception {
        Open former = begin(patient, connect(), new Lease());
        Connection connection = failing(connect(), "PROCESSLIST", new SQLException("denied", "42000"));
        var successor = inBackground(() -> begin(patient, connection, new Lease()));
        awaitWaiter();
        former.commit();
        successor.get().commit();
    }

    /** Begins each transaction on a thread of its own. */
    private List<Open> fillSlots(Lease lease, int count) throws Exception {
        List<Open> open = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Connection connection = connect();
            open.add(inBackground(() -> begin(patient, connection, lease)).get());
        }
        return open;
    }

    @Test
    void aSeventeenthTransactionWaitsForAnySlot() throws Exception {
        Lease lease = new Lease();
        List<Open> open = fillSlots(lease, 16);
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
        List<Open> open = fillSlots(new Lease(), 16);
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

    /** A pool does not undo a tenant's USE, so its connections differ in their current schema. */
    @Test
    void aConnectionThatHasChangedItsSchemaTakesTheSameLocks() throws Exception {
        Connection used = connect();
        used.setCatalog("other");
        Open former = begin(patient, used, new Lease());

        var successor = inBackground(() -> begin(patient, connect(), new Lease()));

        await().atMost(LONG).until(() -> successor.isDone() || hasWaiter());
        assertThat(successor).isNotDone();
        used.setCatalog("shop");
        former.commit();
        successor.get().commit();
    }

    @Test
    void aNestedTransactionNeedsNoSlotOfTheOuterOnes() throws Exception {
        Lease lease = new Lease();
        List<Open> outer = new ArrayList<>(List.of(begin(patient, connect(), lease)));
        outer.addAll(fillSlots(lease, 15));
        Open nested = begin(new AdvisoryFence(() -> LONG, SHORT, true), connect(), lease);
        for (Open one : outer) {
            one.commit();
        }

        var successor = inBackground(() -> begin(patient, connect(), new Lease()));

        awaitWaiter();
        nested.commit();
        successor.get().commit();
    }

    @Test
    void aConnectionThatMovesToAnotherSessionAtTheCommitIsClosed() throws SQLException {
        List<Connection> sessions = List.of(connect(), connect());
        AtomicInteger commits = new AtomicInteger();
        Connection balancing = (Connection) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                    Connection current = sessions.get(commits.get());
                    if (method.getName().equals("abort")) {
                        method.invoke(sessions.get(1 - commits.get()), arguments);
                    } else if (method.getName().equals("commit")) {
                        commits.incrementAndGet();
                    }
                    return method.invoke(current, arguments);
                });
        Open open = begin(patient, balancing, new Lease());

        balancing.commit();
        open.share().release();

        assertThatNoLockIsHeld();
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
        DatabaseLocks locks = DatabaseLocks.of(connect(), false, true);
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
