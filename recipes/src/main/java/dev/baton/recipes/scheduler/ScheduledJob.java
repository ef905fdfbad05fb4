package dev.baton.recipes.scheduler;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.Transaction;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Durations;
import dev.baton.client.internal.ExponentialBackoff;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.recipes.internal.node.ClockCheck;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.LockOwner;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.AbsentReason;
import dev.baton.recipes.node.PersistentNode;
import dev.baton.recipes.node.PersistentNodeListener;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * A job that a {@link DistributedScheduler} runs on this instance until it is closed. The methods of
 * {@link JobControl} apply to all instances, and still work after this object is closed. Thread-safe.
 */
public final class ScheduledJob extends JobControl implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(ScheduledJob.class);
    private static final Duration RETRY = Duration.ofMillis(250);

    /** How late a run must be for {@link MisfirePolicy#SKIP} to skip it. */
    private static final Duration MISFIRE_THRESHOLD = Duration.ofMinutes(1);

    /**
     * Limits the tasks that have lost their lease but not returned. Nothing can stop them, and each may keep a database
     * connection, of which a pool typically has ten.
     */
    private static final int HUNG_TASKS_MAX = 3;

    private final InstantSource clock;
    private final String instance;
    private final JobTask task;
    private final Mutex mutex;
    private final JobLog log;
    private final FailureLog failures;
    private final ClockCheck clockCheck;
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    /**
     * The job's state is confined to this worker rather than the event loop, because the schedule and the clock may be
     * user code.
     */
    private final Executor steps;

    private final JobMachine machine;
    private final JobPermits permits;
    private final Runnable onPermit;

    /** Tells other instances that this one is alive, and which schedule it has. */
    private PersistentNode registration;

    private int version;
    private boolean exists;
    private JobState lastRead = JobState.NEW;
    private byte[] lastReadJson = {};
    private @Nullable LockHandle lock;
    private Timer timer = Timer.NONE;
    private Timer initialDelay = Timer.NONE;
    private @Nullable ListenerRegistration watch;
    private long readCount;
    private long lastMillis;
    private boolean closing;

    /** The attempt that has succeeded under the current lock, until that is recorded. */
    private @Nullable JobRun unrecordedSuccess;

    /** The number of tasks that have not returned. */
    private int tasks;

    // volatile because any thread may read it
    private volatile JobSpec spec;
    private volatile @Nullable JobState observed;
    private volatile boolean readRefused;
    private volatile @Nullable JobAttempt attempt;
    private volatile boolean shutdownTimedOut;

    /** The jobs under one concurrency limit share its permits, and so the worker to which those are confined. */
    record Group(JobPermits permits, Executor worker) {
        Group(BatonClient client, int limit) {
            this(new JobPermits(limit), RecipeContext.of(client).newWorker());
        }
    }

    ScheduledJob(
            BatonClient client,
            String path,
            String instance,
            InstantSource clock,
            Group group,
            JobSpec spec,
            JobTask task) {
        super(client, path);
        this.steps = group.worker();
        this.clock = clock;
        this.instance = instance;
        this.spec = spec;
        this.task = task;
        this.log = new JobLog(path, spec.maxAttempts());
        this.failures = new FailureLog(LOG, path);
        this.clockCheck = new ClockCheck(LOG, path, "a job may run late");
        LockOptions owner = LockOptions.DEFAULT.withOwner(LockOwner.of("scheduler", instance));
        this.mutex = Mutex.on(this.client, path + "/" + LOCK, owner);
        this.registration = newRegistration();
        this.machine = new JobMachine(spec, MISFIRE_THRESHOLD.toMillis(), instance, new Commands());
        this.permits = group.permits();
        this.onPermit = () -> steps.execute(machine::permitted);
    }

    private PersistentNode newRegistration() {
        return PersistentNode.on(
                client,
                path + "/" + INSTANCES + "/" + prefixOf(spec.schedule()) + UUID.randomUUID(),
                instance.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the znode name prefix for instances with a given schedule, so that one listing shows which schedules are
     * in use.
     */
    private static String prefixOf(String schedule) {
        CRC32 checksum = new CRC32();
        checksum.update(schedule.getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(checksum.getValue()) + "-";
    }

    void start() {
        lastMillis = clock.millis();
        warnIfNeverDue(lastMillis);
        steps.execute(() -> {
            register(registration);
            watch = NodeWatch.start(client, state, snapshot -> steps.execute(() -> observe(snapshot)));
            if (!spec.initialDelay().isZero()) {
                initialDelay =
                        context.scheduleWhileOpen(spec.initialDelay(), () -> steps.execute(machine::delayElapsed));
            }
            machine.tick();
        });
    }

    private void warnIfNeverDue(long nowMillis) {
        if (spec.nextAfter(nowMillis) == Long.MAX_VALUE) {
            LOG.warn("the schedule of a job has no future time, so the job will not run path={} spec={}", path, spec);
        }
    }

    private void register(PersistentNode node) {
        // Use a listener rather than the created() future, which fails permanently if the server rejects the first
        // attempt to create the znode.
        node.addListener(new PersistentNodeListener() {
            @Override
            public void onPresent(String znode, long fencingToken) {
                steps.execute(() -> {
                    if (node == registration) {
                        machine.registered();
                    }
                });
            }

            @Override
            public void onAbsent(AbsentReason reason) {
                // Nothing to do: the client recreates the znode, and logs any rejection.
            }
        });
        node.start();
    }

    /**
     * Replaces the job's schedule and options on this instance, and returns immediately. This neither interrupts a run
     * nor starts one. A different schedule takes effect for all instances as soon as no run is in progress, beginning
     * with its next occurrence.
     *
     * <p>The new initial delay is ignored, and an attempt in progress keeps its timeout. Has no effect on a closed job.
     *
     * @throws IllegalArgumentException if the name is not that of this job
     */
    public void reschedule(JobSpec newSpec) {
        if (!newSpec.name().equals(name())) {
            throw new IllegalArgumentException("cannot rename the job " + path + " to '" + newSpec.name()
                    + "'; close it and schedule a new one instead");
        }
        steps.execute(() -> {
            if (closing) {
                return;
            }
            JobSpec before = spec;
            spec = newSpec;
            log.rescheduled(before, newSpec);
            if (!newSpec.hasScheduleOf(before)) {
                warnIfNeverDue(nowMillis());
                PersistentNode previous = registration;
                registration = newRegistration();
                register(registration);
                previous.close();
            }
            machine.reschedule(newSpec);
        });
    }

    /**
     * Reads the application's clock and catches its exceptions, which would otherwise stop the state machine while it
     * may be holding the job's lock.
     */
    private long nowMillis() {
        try {
            lastMillis = clock.millis();
        } catch (Throwable e) {
            failures.failed("a job's clock threw an exception; using its last reading, so the job may run late", e);
        }
        return lastMillis;
    }

    private void observe(NodeSnapshot snapshot) {
        JobState before = observed;
        JobState now;
        try {
            now = JobJson.read(snapshot.bytes());
        } catch (IOException e) {
            now = null; // the state machine takes care of a missing or malformed state
        }
        observed = now;
        if (before != null && now != null) {
            log.changed(before, now);
        }
        abortIfCancelled();
        // Wake the state machine only if an operator has acted, a retry is pending or the schedule has changed.
        // Otherwise every run would make all instances try the lock again.
        if (before == null
                || now == null
                || !before.control().equals(now.control())
                || startsManualRun(before, now)
                || !before.plan().schedule().equals(now.plan().schedule())) {
            machine.changed();
        }
    }

    /** The watch can miss a request that is served quickly, yet this instance must notice if that run is abandoned. */
    private static boolean startsManualRun(JobState before, JobState now) {
        JobRun run = now.running();
        return run != null && run.manual() && !run.equals(before.running());
    }

    private void abortIfCancelled() {
        JobState known = observed;
        JobAttempt current = attempt;
        if (known != null
                && current != null
                && known.control().cancelRequested()
                && current.run.equals(known.running())) {
            current.abort(JobAttempt.CANCELLED);
        }
    }

    /**
     * Returns the job's last known status without sending a request, for example for metrics. A watch keeps it up to
     * date while the client is connected and the job is not closed. It shows an abandoned run as running until an
     * instance has recorded that outcome.
     *
     * @return the status, or empty if the job's state has not been created or read yet, if the client has no session,
     *     or if the server rejected this instance's last read of it
     */
    public Optional<JobStatus> lastKnownStatus() {
        // Return no status if it may be out of date, since a stale status could look healthy forever. For example, a
        // job last seen as paused never counts as overdue.
        ConnectionState connection = client.state();
        boolean following = !readRefused && (connection.isConnected() || connection == ConnectionState.SUSPENDED);
        return Optional.ofNullable(following ? observed : null).map(known -> known.toStatus(path));
    }

    /**
     * Shuts the job down gracefully on this instance: it starts no more runs, and lets the current one finish. When the
     * timeout expires, it interrupts that run, which then counts as failed, and returns. The instance keeps the job's
     * lock until the task has actually returned, unless the run times out or is cancelled. A run whose start is being
     * recorded counts as the current one; if the timeout expires first, it fails without starting its task.
     *
     * <p>If this method is called from the task or on the client's callback thread, or if the calling thread is
     * interrupted while it waits, it returns immediately and the shutdown continues in the background. If the interrupt
     * flag is already set, the method still waits and leaves the flag set.
     */
    public void close(Duration timeout) {
        Arguments.notNegative("timeout", timeout);
        stop(timeout);
        JobAttempt current = attempt;
        if ((current != null && current.isCurrentThread()) || context.blocking().isClientThread()) {
            return;
        }
        boolean interrupted = Thread.interrupted();
        try {
            finished.get(RecipeContext.nanos(timeout), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException e) {
            interruptRun(); // interrupt the run now; the timer set by stop() might fire only after we return
        } catch (InterruptedException e) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Asynchronous version of {@link #close(Duration)}. The future completes when the current run has ended and its
     * outcome is recorded, which is after the timeout if the run has to be interrupted.
     */
    @CheckReturnValue
    public CompletableFuture<Void> closeAsync(Duration timeout) {
        stop(Arguments.notNegative("timeout", timeout));
        return context.observe(finished);
    }

    /**
     * Closes the job on this instance: starts no more runs and interrupts the current one immediately. The future
     * completes when that run has finished and its outcome is recorded.
     */
    @CheckReturnValue
    public CompletableFuture<Void> closeAsync() {
        return closeAsync(Duration.ZERO);
    }

    /**
     * Closes the job like {@link #closeAsync()}, without waiting for the current run to end. For a graceful shutdown,
     * use {@link #close(Duration)}.
     */
    @Override
    public void close() {
        stop(Duration.ZERO);
    }

    private void stop(Duration timeout) {
        steps.execute(() -> {
            if (timeout.isZero()) {
                interruptRun();
            } else {
                context.onTimeout(finished, timeout, () -> steps.execute(this::interruptRun));
            }
            if (closing) {
                return;
            }
            closing = true;
            timer.cancel();
            initialDelay.cancel();
            registration.close();
            machine.stop();
            // Cut short any backoff, so that the job stops promptly.
            machine.tick();
        });
    }

    private void interruptRun() {
        // Set the flag before reading the attempt. runTask() uses the opposite order, so one of the two always
        // interrupts the task.
        shutdownTimedOut = true;
        JobAttempt current = attempt;
        if (current != null) {
            current.interruptForClose();
        }
    }

    private void finish() {
        if (watch != null) {
            watch.close();
        }
        finished.complete(null);
    }

    /** Parses the state, or returns null if the data is malformed. The job then starts without a history. */
    private @Nullable JobState parse(NodeSnapshot snapshot) {
        try {
            return JobJson.read(snapshot.bytes());
        } catch (IOException e) {
            LOG.warn("the znode contains no valid job state, starting without a history path={}", state, e);
            return null;
        }
    }

    /** Executes the commands of the state machine, and passes each result back to it on the worker. */
    private final class Commands implements JobMachine.Commands {
        @Override
        public void read() {
            long number = ++readCount;
            NodeWatch.readAsync(client, state)
                    .whenComplete((snapshot, error) -> ifLatest(number, error, () -> {
                        JobState read = snapshot.exists() ? parse(snapshot) : null;
                        String schedule = read == null ? "" : read.plan().schedule();
                        if (schedule.isEmpty() || schedule.equals(spec.schedule())) {
                            seen(snapshot, read, true);
                            return;
                        }
                        String prefix = prefixOf(schedule);
                        JobInspector.instances(client, path)
                                .whenComplete((names, failure) -> ifLatest(
                                        number,
                                        failure,
                                        () -> seen(
                                                snapshot,
                                                read,
                                                names.stream().anyMatch(name -> name.startsWith(prefix)))));
                    }));
        }

        /**
         * Handles the reply to a read, unless a newer read has been sent since. The state machine would otherwise
         * mistake the reply to an abandoned read for the reply to the current one.
         */
        private void ifLatest(long number, @Nullable Throwable error, Runnable success) {
            steps.execute(() -> {
                if (number != readCount) {
                    return;
                }
                if (error == null) {
                    success.run();
                } else {
                    if (isRefusal(error)) {
                        readRefused = true;
                    }
                    failed("cannot read the state of a job", error, machine::failed);
                }
            });
        }

        private void seen(NodeSnapshot snapshot, @Nullable JobState read, boolean scheduleInUse) {
            version = snapshot.version();
            exists = snapshot.exists();
            lastRead = read == null ? JobState.NEW : read;
            lastReadJson = snapshot.bytes();
            if (lastRead.control().mode() == JobState.Mode.UNKNOWN) {
                failures.warn("a later release has set a job's mode, so the job does not run on this instance;"
                        + " upgrade the instance, or resume the job");
            }
            if (readRefused) {
                // refresh the observed state: the server sent no watch events while the znode was unreadable
                observed = read;
                readRefused = false;
            }
            machine.seen(read, scheduleInUse, nowMillis());
        }

        @Override
        public boolean takePermit() {
            return permits.take(onPermit);
        }

        @Override
        public void releasePermit() {
            permits.release(onPermit);
        }

        @Override
        public void waitingLong(Duration time) {
            failures.warn("a job has been waiting for " + Durations.format(time) + " because this instance runs as many"
                    + " jobs as it may; raise the limit (baton.jobs.concurrency in Spring Boot), add instances, or"
                    + " give the other jobs a timeout");
        }

        @Override
        public void tryLock() {
            if (tasks >= HUNG_TASKS_MAX) {
                failures.warn(tasks + " runs of a job have ignored their interrupt and are still running; this instance"
                        + " leaves the job to others until one of them returns. Give the task's network calls"
                        + " timeouts, or stop them with JobContext.onCancel");
                steps.execute(machine::busy);
                return;
            }
            long requestedMillis = nowMillis();
            mutex.tryAcquireAsync()
                    .whenComplete((taken, error) -> steps.execute(() -> {
                        if (error != null) {
                            failed("cannot acquire the lock of a job", error, machine::failed);
                        } else if (taken.isEmpty()) {
                            machine.busy();
                        } else {
                            readServerTime(taken.get(), requestedMillis, nowMillis());
                        }
                    }));
        }

        /** Reads the server's time from the timestamp of the lock's newly created znode. */
        private void readServerTime(LockHandle held, long requestedMillis, long grantedMillis) {
            client.getDataAsync(held.participantPath())
                    .whenComplete((node, error) -> steps.execute(() -> {
                        if (error != null) {
                            held.release();
                            failed("cannot read the lock of a job", error, machine::failed);
                            return;
                        }
                        lock = held;
                        held.lost().thenRun(() -> steps.execute(() -> lost(held)));
                        machine.locked(
                                held.fencingToken(),
                                clockCheck.serverOffset(node.stat().ctime(), requestedMillis, grantedMillis));
                    }));
        }

        private void lost(LockHandle held) {
            if (lock == held) {
                lock = null;
                if (unrecordedSuccess != null) {
                    log.successNotRecorded(unrecordedSuccess);
                    unrecordedSuccess = null;
                }
                machine.lost();
                JobAttempt current = attempt;
                if (current != null) {
                    // Nobody can cancel this attempt any more, so it must not hold up the other jobs for good.
                    context.onTimeout(
                            current.ended,
                            spec.gracePeriod(),
                            () -> steps.execute(() -> {
                                if (attempt == current) {
                                    releasePermit();
                                }
                            }));
                }
            }
        }

        @Override
        public void write(JobState next) {
            LockHandle held = lock;
            if (held == null) {
                steps.execute(machine::uncertain);
                return;
            }
            JobState before = lastRead;
            byte[] json = JobJson.write(next, lastReadJson);
            Transaction change = exists
                    ? client.transaction().setData(state, json, version)
                    : client.transaction().create(state, json);
            held.fence(change)
                    .commitAsync()
                    .whenComplete((done, error) -> steps.execute(() -> {
                        if (error == null) {
                            log.wrote(before, next);
                            machine.committed();
                        } else {
                            failed("cannot write the state of a job", error, machine::uncertain);
                        }
                    }));
        }

        private void failed(String what, Throwable error, Runnable ifTransient) {
            failures.failed(what + "; the job will not run on this instance until a retry succeeds", error);
            if (isRefusal(error)) {
                machine.refused();
            } else {
                ifTransient.run();
            }
        }

        private static boolean isRefusal(Throwable error) {
            return Failures.failureOf(CallbackFuture.unwrapped(error)) == NodeFailure.REFUSED;
        }

        @Override
        public void rewinding(Instant from, Instant to) {
            LOG.warn(
                    "the last run of a job is in the future, so it was recorded with a wrong clock; continuing the"
                            + " schedule from the current time path={} lastRun={} now={}",
                    path,
                    from,
                    to);
        }

        @Override
        public void runTask(JobRun run) {
            LockHandle held = lock;
            if (held == null) {
                steps.execute(() -> machine.ran(JobOutcome.FAILED, "the lock was lost", "", nowMillis()));
                return;
            }
            log.starting(run);
            JobAttempt started = new JobAttempt(context, log, spec, run, held, task);
            attempt = started;
            tasks++;
            started.returned.thenRun(() -> steps.execute(() -> tasks--));
            started.ended.thenAccept(failure -> steps.execute(() -> {
                attempt = null;
                unrecordedSuccess = failure.isEmpty() ? run : null;
                JobOutcome outcome = failure.isEmpty() ? JobOutcome.DONE : JobOutcome.FAILED;
                machine.ran(outcome, failure, started.stackTrace(), nowMillis());
            }));
            if (shutdownTimedOut) {
                started.interruptForClose();
            }
            abortIfCancelled(); // the watch may have reported a cancellation before the reply to our write arrived
            started.start();
        }

        @Override
        public void recorded(JobState written) {
            unrecordedSuccess = null;
            log.recorded(written);
        }

        @Override
        public void unlock() {
            if (lock != null) {
                lock.release();
                lock = null;
            }
        }

        @Override
        public void waitFor(long millis) {
            tickAfter(Duration.ofMillis(millis));
        }

        @Override
        public void backOff() {
            tickAfter(ExponentialBackoff.randomized(RETRY));
        }

        @Override
        public void finished() {
            finish();
        }
    }

    private void tickAfter(Duration time) {
        timer.cancel(); // the previous timer is still pending if a state change cut the wait short
        if (client.state().isFinal()) {
            initialDelay.cancel();
            finish();
        } else {
            timer = context.scheduleWhileOpen(time, () -> steps.execute(machine::tick));
        }
    }

    @Override
    public String toString() {
        return "ScheduledJob[" + path + ", " + spec + "]";
    }
}
