package dev.baton.recipes.scheduler;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.NodeUpdate;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.recipes.node.MalformedValueException;
import dev.baton.recipes.scheduler.JobState.Mode;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Reads and updates a job's state on behalf of an operator, without taking the job's lock. Thread-safe. */
final class JobControl {
    /** The name of the znode that stores the {@link JobState}. */
    static final String STATE = "state";

    /** The name of the parent of the instances' ephemeral znodes. */
    static final String INSTANCES = "instances";

    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final String node;
    private final boolean scheduledHere;

    /**
     * Creates the control for one job.
     *
     * @param scheduledHere whether this process has scheduled the job, so that it is known to exist even if its first
     *     write is still in flight
     */
    JobControl(RecipeContext context, String path, boolean scheduledHere) {
        this.context = context;
        this.client = context.client();
        this.path = path;
        this.node = path + "/" + STATE;
        this.scheduledHere = scheduledHere;
    }

    CompletableFuture<JobStatus> statusAsync() {
        return readAsync("status", Function.identity());
    }

    CompletableFuture<List<JobRun>> historyAsync() {
        return readAsync("history", JobStatus::history);
    }

    private <T> CompletableFuture<T> readAsync(String verb, Function<JobStatus, T> answer) {
        return context.call(() -> NodeWatch.readEvenIfReadOnlyAsync(client, node)
                .thenApply(snapshot -> answer.apply(stateOf(verb, snapshot).toStatus(path))));
    }

    CompletableFuture<JobStatus> pauseAsync() {
        return changeMode("pause", state -> state.withMode(Mode.PAUSED));
    }

    CompletableFuture<JobStatus> resumeAsync() {
        return changeMode("resume", state -> state.control().mode() == Mode.PAUSED ? state.resumed() : state);
    }

    private CompletableFuture<JobStatus> changeMode(String verb, UnaryOperator<JobState> change) {
        return context.call(view -> update(
                view, verb, change, result -> stateOf(verb, result.after()).toStatus(path)));
    }

    CompletableFuture<Boolean> runNowAsync() {
        return context.call(view -> update(view, "runNow", JobState::requested, NodeUpdate.Result::written));
    }

    CompletableFuture<Boolean> cancelAsync() {
        // Choose the run before the update, which starts over after a conflict and could then find a later run.
        return context.call(view -> Futures.composed(NodeWatch.readConfirmedAsync(view, node, true), snapshot -> {
            JobRun run = stateOf("cancel", snapshot).unfinished();
            return run == null
                    ? CompletableFuture.completedFuture(false)
                    : update(view, "cancel", state -> state.cancelled(run), NodeUpdate.Result::written);
        }));
    }

    private <T> CompletableFuture<T> update(
            BatonClient view, String verb, UnaryOperator<JobState> change, Function<NodeUpdate.Result, T> answer) {
        NodeUpdate.Change ifDifferent = present -> {
            JobState before = stateOf(verb, present);
            JobState after = change.apply(before);
            return after.equals(before) ? null : JobJson.write(after);
        };
        return Futures.mapped(NodeUpdate.runAsync(view, verb, node, ifDifferent, client.operationTimeout()), answer);
    }

    private JobState stateOf(String verb, NodeSnapshot snapshot) {
        if (!snapshot.exists()) {
            if (scheduledHere) {
                return JobState.NEW;
            }
            throw new NoSuchJobException(Failures.context(verb, path, client));
        }
        try {
            return JobJson.read(snapshot.bytes());
        } catch (IOException e) {
            throw new MalformedValueException(
                    Failures.context(verb, node, client), "the znode does not contain the state of a job", e);
        }
    }
}
