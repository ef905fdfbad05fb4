package dev.baton.bindings.metrics;

import dev.baton.recipes.scheduler.JobRun;
import dev.baton.recipes.scheduler.JobStatus;
import dev.baton.recipes.scheduler.ScheduledJob;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Metrics that show whether a scheduled job keeps succeeding. The values come from the job's shared state, so they
 * survive restarts and are the same on all connected instances, whichever one ran the job. Reading them sends no
 * request. They are NaN until the instance has read the state, and while it has no session or lacks permission to read
 * it. This class is thread-safe.
 *
 * <ul>
 *   <li>{@code baton.job.last.success.age}: the time since the last successful run finished, or since the job was
 *       created if it has never succeeded
 *   <li>{@code baton.job.overdue}: {@link JobStatus#overdue}, which is the value to alert on
 *   <li>{@code baton.job.paused}: 1 if the job is paused, otherwise 0
 * </ul>
 *
 * <p>The tags are the job's {@code name} and {@code path}, because Prometheus reserves the {@code job} label.
 */
public final class JobMetrics implements MeterBinder {
    private final Tags tags;
    private final Supplier<Optional<JobStatus>> status;

    /** Creates the metrics for a job. */
    public JobMetrics(ScheduledJob job) {
        this(job.path(), job::lastKnownStatus);
    }

    /**
     * Creates the metrics for a job that the application may close and schedule again.
     *
     * @param status returns the {@linkplain ScheduledJob#lastKnownStatus() last known status}; it must not block
     */
    public JobMetrics(String path, Supplier<Optional<JobStatus>> status) {
        this.tags = Tags.of("name", path.substring(path.lastIndexOf('/') + 1), "path", path);
        this.status = Objects.requireNonNull(status, "status");
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        timeGauge(
                registry,
                "baton.job.last.success.age",
                "Time since the last successful run on any instance, or since the job was created",
                (job, now) ->
                        job.lastSuccess().map(JobRun::ended).or(job::created).map(time -> Duration.between(time, now)));
        timeGauge(
                registry,
                "baton.job.overdue",
                "How long a successful run has been overdue; 0 if the job is on schedule or paused",
                (job, now) -> Optional.of(job.overdue(now)));
        Gauge.builder(
                        "baton.job.paused",
                        () -> status.get().map(job -> job.paused() ? 1.0 : 0.0).orElse(Double.NaN))
                .description("1 while the job is paused, otherwise 0")
                .tags(tags)
                .register(registry);
    }

    private void timeGauge(
            MeterRegistry registry,
            String name,
            String description,
            BiFunction<JobStatus, Instant, Optional<Duration>> time) {
        Supplier<Number> millis = () -> status.get()
                .flatMap(job -> time.apply(
                        job, Instant.ofEpochMilli(registry.config().clock().wallTime())))
                // another instance may have recorded the time, and its clock may be ahead
                .map(value -> (double) Math.max(0, value.toMillis()))
                .orElse(Double.NaN);
        TimeGauge.builder(name, millis, TimeUnit.MILLISECONDS)
                .description(description)
                .tags(tags)
                .register(registry);
    }
}
