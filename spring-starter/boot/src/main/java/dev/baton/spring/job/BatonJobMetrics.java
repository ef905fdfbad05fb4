package dev.baton.spring.job;

import dev.baton.bindings.metrics.JobMetrics;
import dev.baton.recipes.scheduler.JobStatus;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.spring.recipes.RecipeListener;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.search.Search;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Registers the {@link JobMetrics} of each job. Jobs can start before or after a registry is bound. Thread-safe. */
final class BatonJobMetrics implements MeterBinder, RecipeListener {
    private final List<MeterRegistry> registries = new CopyOnWriteArrayList<>();

    /**
     * The current jobs by path. Meters look their job up here, because a restarted context replaces its jobs while a
     * registry keeps the first gauge registered under a name.
     */
    private final Map<String, ScheduledJob> jobs = new ConcurrentHashMap<>();

    @Override
    public void bindTo(MeterRegistry registry) {
        registries.add(registry);
        jobs.keySet().forEach(path -> bind(path, registry));
    }

    @Override
    public void onStarted(Object recipe) {
        if (recipe instanceof ScheduledJob job && jobs.put(job.path(), job) == null) {
            registries.forEach(registry -> bind(job.path(), registry));
        }
    }

    /** Removes the job's meters, which would otherwise raise an alert although the job is not meant to run. */
    @Override
    public void onDisabled(Object recipe) {
        if (recipe instanceof ScheduledJob job && jobs.remove(job.path(), job)) {
            registries.forEach(registry -> Search.in(registry)
                    .name(name -> name.startsWith("baton.job."))
                    .tag("path", job.path())
                    .meters()
                    .forEach(registry::remove));
        }
    }

    private void bind(String path, MeterRegistry registry) {
        new JobMetrics(path, () -> statusOf(path)).bindTo(registry);
    }

    private Optional<JobStatus> statusOf(String path) {
        return Optional.ofNullable(jobs.get(path)).flatMap(ScheduledJob::lastKnownStatus);
    }
}
