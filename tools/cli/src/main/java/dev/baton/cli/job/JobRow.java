package dev.baton.cli.job;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.Pipeline;
import dev.baton.cli.output.Table;
import dev.baton.cli.znode.Subtree;
import dev.baton.client.BatonClient;
import dev.baton.client.error.NoAuthException;
import dev.baton.recipes.node.MalformedValueException;
import dev.baton.recipes.scheduler.JobControl;
import dev.baton.recipes.scheduler.JobInspector;
import dev.baton.recipes.scheduler.JobRun;
import dev.baton.recipes.scheduler.JobStatus;
import dev.baton.recipes.scheduler.NoSuchJobException;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A job as {@code baton jobs} and the console list it.
 *
 * @param instances how many instances have scheduled the job
 */
public record JobRow(JobStatus job, int instances) {
    /**
     * Returns the paths to search for jobs. By default, these are those of the Spring Boot starter and of the
     * documentation.
     */
    public static List<String> roots(@Nullable String root) {
        return root == null ? List.of("/jobs", "/scopes") : List.of(root);
    }

    /**
     * The result of a search.
     *
     * @param refused the znodes that the client may not read, which may hide jobs
     * @param damaged the jobs whose state cannot be parsed
     */
    public record Listing(List<JobRow> rows, List<String> refused, List<String> damaged) {}

    /** Finds the jobs at and below the paths. Unlike {@link JobInspector#jobs}, it continues after an unreadable one. */
    public static Listing find(BatonClient client, List<String> roots) throws InterruptedException, IOException {
        Listing listing = new Listing(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        List<String> paths = new ArrayList<>();
        for (String root : roots) {
            Subtree subtree = new Subtree(client, root, /* withContent= */ false);
            subtree.walk(Subtree.ALL_LEVELS, (node, depth) -> {
                if (depth > 0 && node.path().matches(".+/state")) {
                    paths.add(ZnodePath.parent(node.path()));
                }
            });
            listing.refused().addAll(subtree.refused());
        }
        JobInspector inspector = JobInspector.on(client);
        Pipeline.forEach(
                paths,
                path -> {
                    CompletableFuture<JobStatus> status = inspector.job(path).statusAsync();
                    return inspector.instanceCountAsync(path).thenApply(count -> new Counted(count, status));
                },
                (path, reply) -> add(path, reply, listing));
        return listing;
    }

    /** A job's instances, which are needed even if its status cannot be read. */
    private record Counted(int instances, CompletableFuture<JobStatus> status) {}

    private static void add(String path, Pipeline.Reply<Counted> reply, Listing listing) throws InterruptedException {
        int instances = 0;
        try {
            Counted job = reply.get();
            instances = job.instances();
            listing.rows().add(new JobRow(Pipeline.await(job.status()), instances));
        } catch (NoAuthException e) {
            listing.refused().add(path);
        } catch (MalformedValueException e) {
            // Other programs, such as Kafka, also have znodes named "state".
            if (instances > 0 || ZnodePath.parent(path).endsWith("/jobs")) {
                listing.damaged().add(path);
            }
        } catch (NoSuchJobException e) {
            // The job has just been deleted.
        }
    }

    /**
     * Cancels a run, and returns false if it is over or has already been cancelled.
     *
     * @param id the run as the history names it, or null for the current one
     */
    public static boolean cancel(JobControl job, @Nullable String id) {
        if (id == null) {
            return job.cancel();
        }
        if (!id.matches("\\d+")) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "Invalid run '" + id + "': expected a number from the RUN column of the job's history.");
        }
        Optional<JobRun> run = job.history().stream()
                .filter(entry -> HistoryRow.idOf(entry).equals(id))
                .findFirst();
        return run.isPresent() && job.cancel(run.get());
    }

    private @Nullable String lastError() {
        return job.lastRun()
                .map(JobRun::message)
                .filter(message -> !message.isEmpty())
                .orElse(null);
    }

    private String state() {
        List<String> states = new ArrayList<>();
        if (job.paused()) {
            states.add("paused");
        }
        if (job.running().isPresent()) {
            states.add("running");
        }
        if (job.nextAttempt().isPresent()) {
            states.add("retrying");
        }
        if (job.runRequested()) {
            states.add("requested");
        }
        return states.isEmpty() ? "idle" : String.join(",", states);
    }

    /** Returns the columns and fields of a row. */
    public static Table<JobRow> table() {
        return new Table<JobRow>()
                .column("JOB", "job", row -> row.job().path())
                .column("SCHEDULE", "schedule", row -> row.job().schedule())
                .column("STATE", "state", JobRow::state)
                .column("INSTANCES", "instances", JobRow::instances)
                .column(
                        "LAST RUN",
                        "lastOutcome",
                        row -> row.job()
                                .lastRun()
                                .map(run -> run.outcome().name())
                                .orElse(null),
                        row -> row.job().lastRun().map(HistoryRow::labelOf).orElse("-"))
                .column(
                        "LAST SUCCESS",
                        "lastSuccess",
                        row -> time(row.job().lastSuccess().map(JobRun::ended)))
                .column("NEXT RUN", "nextRun", row -> time(row.job().nextRun()))
                .column("LAST ERROR", "lastError", JobRow::lastError)
                .field(
                        "lastCancelled",
                        row -> row.job().lastRun().filter(JobRun::isCancelled).isPresent())
                .field(
                        "unfinishedRun",
                        row -> row.job().unfinished().map(HistoryRow::idOf).orElse(null))
                .field("paused", row -> row.job().paused())
                .field("runRequested", row -> row.job().runRequested())
                .field(
                        "runningOn",
                        row -> row.job().running().map(JobRun::instance).orElse(null))
                .field(
                        "lastAttempt",
                        row -> row.job().lastRun().map(JobRun::attempt).orElse(null))
                .field("nextAttempt", row -> time(row.job().nextAttempt()))
                .field("overdueSeconds", row -> row.job().overdue(Instant.now()).toSeconds());
    }

    /** Returns the job's runs, pauses and resumes as the machine-readable formats print them, latest first. */
    public List<Map<String, @Nullable Object>> history() {
        return HistoryRow.of(job).stream().map(HistoryRow.table()::object).toList();
    }

    private static @Nullable String time(Optional<Instant> time) {
        return time.map(exact -> exact.truncatedTo(ChronoUnit.SECONDS).toString())
                .orElse(null);
    }
}
