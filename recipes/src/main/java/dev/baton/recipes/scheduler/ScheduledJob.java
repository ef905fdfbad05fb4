package dev.baton.recipes.scheduler;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.ExponentialBackoff;
import dev.baton.client.internal.SafeLogger;
import dev.baton.data.CreateMode;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.node.SerialExecutor;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.LockOwner;
import dev.baton.recipes.lock.Mutex;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A job that a {@link DistributedScheduler} has scheduled on this instance, until it is closed. Thread-safe. */
public final class ScheduledJob implements AutoCloseable {
    private static final Logger LOG = SafeLogger.of(ScheduledJob.class);
    private static final Duration RETRY = Duration.ofMillis(250);

    /** The delay after which {@link MisfirePolicy#SKIP} skips a time. */
    private static final Duration MISFIRE_THRESHOLD = Duration.ofMinutes(1);

    private final BatonClient client;
    private final Callbacks callbacks;
    private final String path;
    private final String state;
    private final InstantSource clock;
    private final JobSpec spec;
    private final JobTask task;
    private final Mutex mutex;
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private final SerialExecutor serial = new SerialExecutor();

    // The executor guards these.
    private final JobMachine machine;
    private int version;
    private boolean exists;
    private @Nullable LockHandle lock;
    private @Nullable ScheduledFuture<?> timer;
    private @Nullable Thread worker;
    private boolean closing;

    ScheduledJob(BatonClient client, String path, String instance, InstantSource clock, JobSpec spec, JobTask task) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.path = path;
        this.state = path + "/state";
        this.clock = clock;
        this.spec = spec;
        this.task = task;
        LockOptions owner = LockOptions.DEFAULT.withOwner(LockOwner.of("scheduler", instance));
        this.mutex = Mutex.on(this.client, path + "/lock", owner);
        this.machine = new JobMachine(spec, MISFIRE_THRESHOLD.toMillis(), instance, new Commands());
    }

    /** Returns the path below which the job has its znodes. */
    public String path() {
        return path;
    }

    void start() {
        serial.execute(spec.initialDelay().isZero() ? machine::tick : () -> pause(spec.initialDelay()));
    }

    /**
     * Returns the runs of the job on all instances: first the current run, if there is one, and then the latest 50.
     * The result includes everything that any instance has recorded before this call.
     */
    public List<JobRun> history() throws InterruptedException {
        return RecipeUtils.await(client, this::historyAsync);
    }

    /** Does the same as {@link #history} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<List<JobRun>> historyAsync() {
        return callbacks.unwrappedResult(NodeWatch.readAsync(client, state).thenApply(snapshot -> {
            List<JobRun> runs = new ArrayList<>();
            JobMachine.State known = snapshot.exists() ? parse(snapshot) : null;
            if (known != null) {
                if (known.running() != null) {
                    runs.add(known.running());
                }
                runs.addAll(known.history());
            }
            return runs;
        }));
    }

    /**
     * Starts no more runs, and interrupts the current one. Completes when that run has ended and its outcome is
     * recorded.
     */
    @CheckReturnValue
    public CompletableFuture<Void> closeAsync() {
        serial.execute(() -> {
            closing = true;
            RecipeUtils.cancel(timer);
            if (worker != null) {
                worker.interrupt();
            }
            machine.stop();
            // the machine can be waiting before it tries again
            machine.tick();
        });
        return callbacks.result(finished.copy());
    }

    /** Does the same as {@link #closeAsync()}, and does not wait until the current run has ended. */
    @Override
    public void close() {
        var unused = closeAsync();
    }

    /** Returns null if the data are not a state. The job then starts without a history. */
    private JobMachine.@Nullable State parse(NodeSnapshot snapshot) {
        try {
            return JobJson.read(snapshot.bytes());
        } catch (IOException e) {
            LOG.warn("the znode has no valid state, the job starts without a history path={}", state, e);
            return null;
        }
    }

    /** Executes the commands of the machine, and passes each result to it through the executor. */
    private final class Commands implements JobMachine.Commands {
        @Override
        public void read() {
            NodeWatch.readAsync(client, state)
                    .whenComplete((snapshot, error) -> serial.execute(() -> {
                        if (error != null) {
                            LOG.debug("the state of a job was not read path={}", path, error);
                            machine.failed();
                            return;
                        }
                        version = snapshot.version();
                        exists = snapshot.exists();
                        machine.seen(snapshot.exists() ? parse(snapshot) : null, clock.millis());
                    }));
        }

        @Override
        public void tryLock() {
            mutex.tryAcquireAsync()
                    .whenComplete((taken, error) -> serial.execute(() -> {
                        if (error != null) {
                            LOG.debug("the lock of a job was not taken path={}", path, error);
                            machine.failed();
                        } else if (taken.isEmpty()) {
                            machine.busy();
                        } else {
                            LockHandle held = taken.get();
                            lock = held;
                            held.lost()
                                    .thenRun(() -> serial.execute(() -> {
                                        if (lock == held) {
                                            lock = null;
                                            machine.lost();
                                        }
                                    }));
                            machine.locked(held.fencingToken());
                        }
                    }));
        }

        @Override
        public void write(JobMachine.State next) {
            byte[] json = JobJson.write(next);
            LockHandle held = lock;
            CompletableFuture<?> written;
            if (held != null) {
                written = held.fence(client.transaction().setData(state, json, version))
                        .commitAsync();
            } else if (exists) {
                written = client.transaction().setData(state, json, version).commitAsync();
            } else {
                written = RecipeUtils.ensureExists(
                        client,
                        state,
                        json,
                        CreateOptions.of(CreateMode.PERSISTENT).withParents());
            }
            written.whenComplete((done, error) -> serial.execute(() -> {
                if (error == null) {
                    version++;
                    machine.committed();
                } else {
                    LOG.debug("the state of a job was not written path={}", path, error);
                    machine.uncertain();
                }
            }));
        }

        @Override
        public void runTask(JobRun run) {
            LockHandle held = lock;
            if (held == null) {
                serial.execute(() -> machine.ran(JobOutcome.FAILED, "the lock was lost", clock.millis()));
                return;
            }
            LOG.info("a job starts path={} due={} token={}", path, run.due().toEpochMilli(), run.fencingToken());
            Thread thread = new Thread(() -> work(run, held), "baton-job-" + spec.name());
            thread.setDaemon(true);
            if (!isStarted(thread)) {
                serial.execute(() -> machine.ran(JobOutcome.FAILED, "no thread could be started", clock.millis()));
                return;
            }
            worker = thread;
            if (closing) {
                thread.interrupt();
            }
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
            pause(Duration.ofMillis(millis));
        }

        @Override
        public void backOff() {
            pause(ExponentialBackoff.randomised(RETRY));
        }

        @Override
        public void finished() {
            finished.complete(null);
        }
    }

    private void pause(Duration time) {
        if (client.state().isFinal()) {
            finished.complete(null);
        } else {
            timer = RecipeTimer.after(time, () -> serial.execute(machine::tick));
        }
    }

    /**
     * Starts a thread. Returns false if that is impossible, and the run has then failed. Otherwise this instance would
     * hold the lock and never run the job.
     */
    static boolean isStarted(Thread thread) {
        try {
            thread.start();
            return true;
        } catch (OutOfMemoryError e) {
            LOG.warn("no thread could be started for a job name={}", thread.getName(), e);
            return false;
        }
    }

    private void work(JobRun run, LockHandle held) {
        JobOutcome outcome = JobOutcome.FAILED;
        String message = "the task ended with an error";
        try {
            held.run(context -> {
                task.run(new JobContext(run.due(), context));
                return true;
            });
            outcome = JobOutcome.DONE;
            message = "";
        } catch (LockLostException e) {
            message = String.valueOf(e.getMessage());
            LOG.warn("a job was stopped path={}", path, e);
        } catch (InterruptedException e) {
            message = "the task was interrupted";
        } catch (Throwable e) {
            message = e.toString();
            LOG.warn("a job failed path={}", path, e);
        } finally {
            JobOutcome how = outcome;
            String why = message;
            serial.execute(() -> {
                worker = null;
                machine.ran(how, why, clock.millis());
            });
        }
    }

    @Override
    public String toString() {
        return "ScheduledJob[" + path + ", " + spec + "]";
    }
}
