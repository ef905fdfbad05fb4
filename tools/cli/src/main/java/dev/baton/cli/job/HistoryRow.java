package dev.baton.cli.job;

import dev.baton.cli.output.Table;
import dev.baton.recipes.scheduler.JobPauseEvent;
import dev.baton.recipes.scheduler.JobRun;
import dev.baton.recipes.scheduler.JobStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A run, a pause or a resume in a job's history.
 *
 * @param time when the run started, or the job was paused or resumed
 * @param event the outcome of the run, {@code PAUSED} or {@code RESUMED}
 */
record HistoryRow(Instant time, String event, @Nullable JobRun run) {
    /** Returns a job's history, latest first. */
    static List<HistoryRow> of(JobStatus job) {
        // Merge instead of sorting: the times come from several clocks, but each list is in the true order.
        Deque<JobRun> runs = new ArrayDeque<>(job.history());
        List<HistoryRow> rows = new ArrayList<>();
        for (JobPauseEvent event : job.pauseHistory()) {
            while (!runs.isEmpty() && runs.getFirst().started().isAfter(event.time())) {
                rows.add(of(runs.removeFirst()));
            }
            rows.add(new HistoryRow(event.time(), event.paused() ? "PAUSED" : "RESUMED", null));
        }
        runs.forEach(run -> rows.add(of(run)));
        return rows;
    }

    private static HistoryRow of(JobRun run) {
        return new HistoryRow(run.started(), run.outcome().name(), run);
    }

    static Table<HistoryRow> table() {
        return new Table<HistoryRow>()
                .column("TIME", "time", HistoryRow::time, HistoryRow::shortTime)
                .column("EVENT", "event", HistoryRow::event, row -> row.run == null ? row.event : labelOf(row.run))
                .column("ATTEMPT", "attempt", ofRun(JobRun::attempt))
                .column("RUN", "run", ofRun(HistoryRow::idOf))
                .column("INSTANCE", "instance", ofRun(JobRun::instance))
                .column("REASON", "message", ofRun(run -> run.message().isEmpty() ? null : run.message()))
                .field("ended", ofRun(run -> run.ended().equals(Instant.EPOCH) ? null : run.ended()))
                .field("cancelled", ofRun(JobRun::isCancelled))
                .field("manual", ofRun(JobRun::manual))
                .field("stackTrace", ofRun(run -> run.stackTrace().isEmpty() ? null : run.stackTrace()));
    }

    /** Returns a run's outcome for a table. The machine-readable formats have the stored one, which scripts expect. */
    static String labelOf(JobRun run) {
        return run.isCancelled() ? "CANCELLED" : run.outcome().name();
    }

    /** Returns the text with which an operator names a run. It is no number, because JavaScript would round that. */
    static String idOf(JobRun run) {
        return Long.toString(run.fencingToken());
    }

    String shortTime() {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static Function<HistoryRow, @Nullable Object> ofRun(Function<JobRun, @Nullable Object> value) {
        return row -> row.run == null ? null : value.apply(row.run);
    }
}
