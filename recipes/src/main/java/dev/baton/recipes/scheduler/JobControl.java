package dev.baton.recipes.scheduler;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.NodeUpdate;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.recipes.node.MalformedValueException;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Triggers, cancels, pauses and resumes a job on all instances, and reads its status. A {@link ScheduledJob} controls
 * the job that it runs, and {@link JobInspector#job} returns the control for any other. Thread-safe.
 */
public sealed class JobControl permits ScheduledJob {
    /** The name of the znode that stores the {@link JobState}. */
    static final String STATE = "state";

    /** The name of the parent of the instances' ephemeral znodes. */
    static final String INSTANCES = "instances";

    /** The name of the lock that an instance holds during a run. */
    static final String LOCK = "lock";

    final RecipeContext context;
    final BatonClient client;
    final String path;

    /** The path of the znode that stores the {@link JobState}. */
    final String state;

    JobControl(BatonClient client, String path) {
        this.context = RecipeContext.of(client);
        this.client = context.client();
        this.path = path;
        this.state = path + "/" + STATE;
    }

    /** Returns the name of the job. */
    public String name() {
        return ZnodePath.name(path);
    }

    /** Returns the parent path of the job's znodes. */
    public String path() {
        return path;
    }

    /**
     * Requests a manual run, and returns once the request is stored. One of the instances then runs the job once, as
     * soon as no other run is in progress, even if the job is paused. The request waits while no instance is up,
     * or all have {@linkplain JobSpec#withGracePeriod too many hung tasks}.
     * {@link #status()} shows the request, the run and its outcome.
     *
     * <p>A manual run holds the same lock as a scheduled one, so scheduled times that pass in the meantime are subject
     * to the {@link MisfirePolicy}. It has the same attempts and timeout, and replaces any pending retry. With
     * {@link MisfirePolicy#RUN_ALL}, the request starts the pending retry of a scheduled run instead.
     *
     * @return false if an earlier request is still pending, in which case one run serves both
     */
    public boolean runNow() {
        return context.awaitWrite("runNow", path, this::runNowAsync);
    }

    /** Asynchronous version of {@link #runNow}. */
    @CheckReturnValue
    public CompletableFuture<Boolean> runNowAsync() {
        return context.call(view -> update(view, "runNow", JobState::requested, NodeUpdate.Result::written));
    }

    /**
     * Cancels the run that is in progress on any instance or is waiting for a retry, and returns once that is stored. A
     * task in progress is treated as if its {@linkplain JobSpec#withTimeout timeout} had expired. The run is not
     * retried, and later runs are not affected.
     *
     * @return false if there is no such run, or if it has already been cancelled
     */
    public boolean cancel() {
        return context.awaitWrite("cancel", path, this::cancelAsync);
    }

    /** Asynchronous version of {@link #cancel()}. */
    @CheckReturnValue
    public CompletableFuture<Boolean> cancelAsync() {
        // Choose the run before the update, which starts over after a conflict and could then find a later run.
        return context.call(view -> Futures.composed(NodeWatch.readConfirmedAsync(view, state, true), snapshot -> {
            JobRun run = stateOf("cancel", snapshot).unfinished();
            return run == null ? CompletableFuture.completedFuture(false) : cancel(view, run);
        }));
    }

    /**
     * Like {@link #cancel()}, but cancels only the given run, whichever attempt it has reached.
     *
     * @param run an entry of this job's {@linkplain #history() history}
     * @return false if the run is over, or has already been cancelled
     */
    public boolean cancel(JobRun run) {
        return context.awaitWrite("cancel", path, () -> cancelAsync(run));
    }

    /** Asynchronous version of {@link #cancel(JobRun)}. */
    @CheckReturnValue
    public CompletableFuture<Boolean> cancelAsync(JobRun run) {
        Objects.requireNonNull(run, "run");
        return context.call(view -> cancel(view, run));
    }

    private CompletableFuture<Boolean> cancel(BatonClient view, JobRun run) {
        return update(view, "cancel", job -> job.cancelled(run), NodeUpdate.Result::written);
    }

    /**
     * Pauses scheduled runs and their retries on all instances until {@link #resume()}. The pause is stored with the
     * job, so it survives restarts and deployments. Manual runs are still possible. Pausing a paused job has no effect.
     *
     * @return the state of the paused job. A run that it shows as {@linkplain JobStatus#running() running} continues; no
     *     other scheduled run starts
     */
    public JobStatus pause() {
        return context.awaitWrite("pause", path, this::pauseAsync);
    }

    /** Asynchronous version of {@link #pause}. */
    @CheckReturnValue
    public CompletableFuture<JobStatus> pauseAsync() {
        return changeMode("pause", job -> job.paused(System.currentTimeMillis()));
    }

    /**
     * Resumes a paused job. It continues with the first scheduled time after an instance notices the change, or after a
     * run in progress has ended. Earlier times are skipped regardless of the {@link MisfirePolicy}; call
     * {@link #runNow()} to make up for them. A pending retry takes place unless a later scheduled time has passed.
     * Resuming a job that is not paused has no effect.
     *
     * <p>If that instance's clock or the server's is behind, the job resumes from that clock's time, so the last
     * scheduled times within the pause may still run.
     *
     * @return the state of the resumed job
     */
    public JobStatus resume() {
        return context.awaitWrite("resume", path, this::resumeAsync);
    }

    /** Asynchronous version of {@link #resume}. */
    @CheckReturnValue
    public CompletableFuture<JobStatus> resumeAsync() {
        return changeMode("resume", job -> job.resumed(System.currentTimeMillis()));
    }

    /**
     * Reads the job's status. The result reflects everything that any instance recorded before this call. Apache
     * ZooKeeper can return a stale status shortly after a leader change.
     *
     * <p>A run whose instance has lost the job's lock is {@link JobOutcome#ABANDONED}, even if no instance is up to record
     * that. It has no end time yet, and its own instance may still return and record another outcome.
     *
     * @throws dev.baton.recipes.node.MalformedValueException if another program has overwritten the state
     */
    public JobStatus status() {
        return context.awaitRead("status", path, this::statusAsync);
    }

    /** Asynchronous version of {@link #status}. */
    @CheckReturnValue
    public CompletableFuture<JobStatus> statusAsync() {
        return readAsync("status", Function.identity());
    }

    /** Reads the job's runs on all instances: the {@linkplain JobStatus#history() history} of its {@link #status()}. */
    public List<JobRun> history() {
        return context.awaitRead("history", path, this::historyAsync);
    }

    /** Asynchronous version of {@link #history}. */
    @CheckReturnValue
    public CompletableFuture<List<JobRun>> historyAsync() {
        return readAsync("history", JobStatus::history);
    }

    private <T> CompletableFuture<T> readAsync(String verb, Function<JobStatus, T> answer) {
        return context.call(() -> NodeWatch.readEvenIfReadOnlyAsync(client, state)
                .thenCompose(snapshot -> statusOf(client, path, stateOf(verb, snapshot)))
                .thenApply(answer));
    }

    /** Converts a state that has just been read, and checks that its run is still in progress. Never fails. */
    static CompletableFuture<JobStatus> statusOf(BatonClient client, String path, JobState stored) {
        JobRun run = stored.running();
        if (run == null) {
            return CompletableFuture.completedFuture(stored.toStatus(path));
        }
        return isAbandoned(client, path, run)
                .exceptionally(error -> false) // for example, this client may not read the lock
                .thenApply(abandoned -> (abandoned ? stored.withAbandoned(run) : stored).toStatus(path));
    }

    private static CompletableFuture<Boolean> isAbandoned(BatonClient client, String path, JobRun run) {
        return client.existsAsync(path + "/" + LOCK).thenCompose(lock -> {
            // The lock's holder either runs the job, or is about to record the run as abandoned.
            if (lock.isPresent() && lock.get().numChildren() > 0) {
                return CompletableFuture.completedFuture(false);
            }
            // The run may just have ended normally. Its instance records that before it releases the lock.
            return NodeWatch.readAsync(client, path + "/" + STATE).thenApply(snapshot -> {
                try {
                    return run.equals(JobJson.read(snapshot.bytes()).running());
                } catch (IOException e) {
                    return false;
                }
            });
        });
    }

    private CompletableFuture<JobStatus> changeMode(String verb, UnaryOperator<JobState> change) {
        return context.call(view -> Futures.composed(
                update(view, verb, change, result -> stateOf(verb, result.after())),
                after -> statusOf(view, path, after)));
    }

    private <T> CompletableFuture<T> update(
            BatonClient view, String verb, UnaryOperator<JobState> change, Function<NodeUpdate.Result, T> answer) {
        NodeUpdate.Change ifDifferent = present -> {
            JobState before = stateOf(verb, present);
            JobState after = change.apply(before);
            return after.equals(before) ? null : JobJson.write(after, present.bytes());
        };
        return Futures.mapped(NodeUpdate.runAsync(view, verb, state, ifDifferent, client.operationTimeout()), answer);
    }

    private JobState stateOf(String verb, NodeSnapshot snapshot) {
        if (!snapshot.exists()) {
            if (this instanceof ScheduledJob) {
                return JobState.NEW; // the job exists, although its first write is still in flight
            }
            throw new NoSuchJobException(Failures.context(verb, path, client));
        }
        try {
            return JobJson.read(snapshot.bytes());
        } catch (IOException e) {
            throw new MalformedValueException(
                    Failures.context(verb, state, client), "the znode does not contain the state of a job", e);
        }
    }
}
