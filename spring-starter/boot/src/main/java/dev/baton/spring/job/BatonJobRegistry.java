package dev.baton.spring.job;

import dev.baton.data.InternalApi;
import dev.baton.recipes.scheduler.JobControl;
import dev.baton.spring.recipes.RecipeLifecycle;
import dev.baton.spring.recipes.RecipeSource;
import java.util.Comparator;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Looks up this application's scheduled jobs, in order to trigger, cancel, pause or resume them across all instances.
 *
 * <pre>{@code
 * jobs.get("clean-up").runNow();
 * }</pre>
 *
 * <p>The registry contains the {@code @ClusterScheduled} methods and the jobs that are beans or managed by a
 * {@link RecipeLifecycle}, from the moment the application is ready until it begins to shut down. It has the methods
 * even if {@code baton.jobs.enabled} is false, since other instances may run them. A job whose cron expression is
 * {@code -} is missing until it is first enabled. Thread-safe.
 */
public final class BatonJobRegistry {
    private final ObjectProvider<RecipeSource> sources;

    /** Creates a registry. The starter provides one as a bean. */
    @InternalApi
    public BatonJobRegistry(ObjectProvider<RecipeSource> sources) {
        this.sources = sources;
    }

    /** Returns the jobs, sorted by path. */
    public List<JobControl> all() {
        return sources.stream()
                .flatMap(RecipeSource::recipes)
                .distinct() // sources can be nested, so a job may appear twice
                .filter(JobControl.class::isInstance)
                .map(JobControl.class::cast)
                .sorted(Comparator.comparing(JobControl::path))
                .toList();
    }

    /**
     * Returns a job.
     *
     * @param name the name of the job, or its path if several schedulers have a job with that name
     * @throws IllegalArgumentException unless exactly one job has the name
     */
    public JobControl get(String name) {
        List<JobControl> all = all();
        List<JobControl> matches = all.stream()
                .filter(job -> job.name().equals(name) || job.path().equals(name))
                .toList();
        if (matches.size() == 1) {
            return matches.get(0);
        }
        if (!matches.isEmpty()) {
            throw new IllegalArgumentException("several jobs are named '" + name + "'; expected one of the paths "
                    + matches.stream().map(JobControl::path).toList());
        }
        throw new IllegalArgumentException("there is no job '" + name + "'; "
                + (all.isEmpty()
                        ? "jobs are scheduled only while the application is ready"
                        : "expected one of "
                                + all.stream().map(JobControl::name).toList()));
    }
}
