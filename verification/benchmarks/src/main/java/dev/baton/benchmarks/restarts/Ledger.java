package dev.baton.benchmarks.restarts;

import dev.baton.bindings.jdbc.JdbcFence;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.h2.jdbcx.JdbcDataSource;

/** The application's database, and the record of what its instances were told and what took effect. Thread-safe. */
final class Ledger implements AutoCloseable {
    private static final int LOCK_WORK_MILLIS = 20;
    private static final int JOB_BATCHES = 8;
    private static final int JOB_BATCH_MILLIS = 100;

    /**
     * The result of one activity.
     *
     * @param errors the number of failures, by kind
     * @param lost the effects that are missing although their calls succeeded
     * @param duplicated the effects in excess of one per call, where a failed call may have had one
     * @param longestMillis the duration of the slowest call
     */
    record Row(long succeeded, Map<String, Long> errors, long lost, long duplicated, long longestMillis) {
        long errorCount() {
            return errors.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    private static final class Tally {
        long succeeded;
        long lost;
        long duplicated;
        long longestNanos;
        final Map<String, Long> errors = new TreeMap<>();

        /** The values that increments have returned, or the times for which the job has run. */
        final Set<Long> numbers = new HashSet<>();
    }

    private final JdbcDataSource database = new JdbcDataSource();

    // guarded by this
    private final Map<Activity, Tally> tallies = new EnumMap<>(Activity.class);
    private final Set<String> accepted = new HashSet<>();
    private final Set<String> handled = new HashSet<>();
    private long lockCommits;
    private long jobCommits;
    private long leadershipChanges;
    private long tasksStarted;
    private long tasksInterrupted;
    private boolean over;

    Ledger() throws SQLException {
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=60000");
        JdbcFence.DEFAULT.createTable(database);
        execute("CREATE TABLE totals (name VARCHAR PRIMARY KEY, total BIGINT) AS VALUES ('LOCK', 0), ('JOB', 0)");
    }

    void workUnderLock(Application.Guard guard) throws Exception {
        TimeUnit.MILLISECONDS.sleep(LOCK_WORK_MILLIS);
        guard.requireHeld();
        addInTransaction(Activity.LOCK, guard);
        synchronized (this) {
            lockCommits++;
        }
    }

    /** Runs the job, which commits batches for most of its period so that restarts are likely to hit it. */
    void runJob(long dueMillis, Application.Guard guard) throws Exception {
        long start = System.nanoTime();
        synchronized (this) {
            Tally job = tally(Activity.JOB);
            job.duplicated += job.numbers.add(dueMillis) ? 0 : 1;
        }
        for (int batch = 0; batch < JOB_BATCHES; batch++) {
            TimeUnit.MILLISECONDS.sleep(JOB_BATCH_MILLIS);
            addInTransaction(Activity.JOB, guard);
            synchronized (this) {
                jobCommits++;
            }
        }
        succeeded(Activity.JOB, start);
    }

    /** Runs a task that lasts until the end of the observation, unless the library interrupts it. */
    synchronized void runLongTask() throws InterruptedException {
        tasksStarted += over ? 0 : 1;
        try {
            while (!over) {
                wait();
            }
        } finally {
            tasksInterrupted += over ? 0 : 1;
        }
    }

    synchronized long tasksStarted() {
        return tasksStarted;
    }

    synchronized long tasksInterrupted() {
        return tasksInterrupted;
    }

    /** Reads and writes in separate statements, so that two concurrent holders lose an update. */
    private void addInTransaction(Activity activity, Application.Guard guard) throws Exception {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            guard.fence(connection);
            long next = total(statement, activity) + 1;
            statement.execute("UPDATE totals SET total = " + next + " WHERE name = '" + activity + "'");
            connection.commit();
        }
    }

    private static long total(Statement statement, Activity activity) throws SQLException {
        try (ResultSet row = statement.executeQuery("SELECT total FROM totals WHERE name = '" + activity + "'")) {
            row.next();
            return row.getLong(1);
        }
    }

    synchronized void succeeded(Activity activity, long startNanos) {
        Tally tally = tally(activity);
        tally.succeeded++;
        tally.longestNanos = Math.max(tally.longestNanos, System.nanoTime() - startNanos);
    }

    synchronized void failed(Activity activity, Exception error, long startNanos) {
        failed(activity, error.getClass().getSimpleName());
        Tally tally = tally(activity);
        tally.longestNanos = Math.max(tally.longestNanos, System.nanoTime() - startNanos);
    }

    synchronized void failed(Activity activity, String kind) {
        if (!over) {
            tally(activity).errors.merge(kind, 1L, Long::sum);
        }
    }

    synchronized void accepted(String item) {
        accepted.add(item);
    }

    synchronized void handled(String item) {
        tally(Activity.QUEUE).duplicated += handled.add(item) ? 0 : 1;
    }

    synchronized boolean hasHandledAll() {
        return handled.containsAll(accepted);
    }

    /** Records the result of an increment. If another one had the same result, one of the two was lost. */
    synchronized void incremented(Activity activity, long result) {
        Tally tally = tally(activity);
        tally.lost += tally.numbers.add(result) ? 0 : 1;
    }

    /** Compares the increments of an activity with the total that the ensemble has stored for them. */
    synchronized void compareIncrements(Activity activity, long total) {
        Tally tally = tally(activity);
        long failed = row(activity).errorCount();
        tally.lost = Math.max(tally.lost, tally.succeeded - total);
        tally.duplicated = Math.max(0, total - tally.numbers.size() - failed);
    }

    /** Records that a leader was told to stop. */
    synchronized void leadershipChanged() {
        leadershipChanges += over ? 0 : 1;
    }

    synchronized long leadershipChanges() {
        return leadershipChanges;
    }

    /** Ignores later failures and leadership changes, which closing the instances causes. */
    synchronized void endObservation() {
        over = true;
        notifyAll();
    }

    /** Finds the lost items and transactions. Call this after the instances have been closed. */
    synchronized void settle() throws SQLException {
        tally(Activity.QUEUE).lost =
                accepted.stream().filter(item -> !handled.contains(item)).count();
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            tally(Activity.LOCK).lost = Math.max(0, lockCommits - total(statement, Activity.LOCK));
            tally(Activity.JOB).lost = Math.max(0, jobCommits - total(statement, Activity.JOB));
        }
    }

    synchronized Row row(Activity activity) {
        Tally tally = tally(activity);
        return new Row(
                tally.succeeded,
                new TreeMap<>(tally.errors),
                tally.lost,
                tally.duplicated,
                TimeUnit.NANOSECONDS.toMillis(tally.longestNanos));
    }

    private Tally tally(Activity activity) {
        return tallies.computeIfAbsent(activity, key -> new Tally());
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Override
    public void close() throws SQLException {
        execute("SHUTDOWN");
    }
}
