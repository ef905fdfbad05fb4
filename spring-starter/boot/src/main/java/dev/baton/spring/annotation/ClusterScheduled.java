package dev.baton.spring.annotation;

import dev.baton.recipes.scheduler.MisfirePolicy;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.concurrent.TimeUnit;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Schedules a method across the cluster, so that each run takes place on only one instance.
 *
 * <pre>{@code
 * @ClusterScheduled(name = "clean-up", cron = "0 0 3 * * *", zone = "Europe/Berlin")
 * void deleteOldOrders() { ... }
 * }</pre>
 *
 * <ul>
 *   <li><b>Guarantee:</b> the method runs at most once for each scheduled time, or up to {@link #maxAttempts()} times,
 *       as described in {@link dev.baton.recipes.scheduler.DistributedScheduler}. If all instances were down at a
 *       scheduled time, the method runs once when the first one is ready; see {@link #misfire()}.
 *   <li><b>Refresh:</b> the attributes follow a change of Baton's configuration and a refresh by Spring Cloud, except
 *       for the name and the initial delay. A change neither interrupts a run nor starts one: the new schedule begins
 *       with its next time after any run in progress. Baton's configuration refuses an invalid change. After one from
 *       Spring Cloud, the job keeps its schedule and logs an error.
 *   <li><b>Run now, cancel, pause and resume:</b> see {@link dev.baton.spring.job.BatonJobRegistry}.
 *   <li><b>Graceful shutdown:</b> when the application shuts down, no new run starts, and the current one may finish
 *       within {@code spring.lifecycle.timeout-per-shutdown-phase}.
 *   <li><b>Threads:</b> each run has its own thread, which the scheduler interrupts after that timeout or
 *       {@link #timeout()}, or when the job's lock may be lost. It then also cancels a future, a publisher or a
 *       coroutine. Publishers and coroutines start on the run's thread. Like
 *       {@code @Scheduled}, a job keeps the JVM alive until the context is closed. The thread is virtual if
 *       {@code spring.threads.virtual.enabled} is true.
 *   <li><b>Context:</b> each attempt runs inside the {@code TaskDecorator} that Spring Boot gives {@code @Scheduled}
 *       methods. It fails if the decorator throws, or does not run its task on the calling thread.
 *   <li><b>Errors:</b> the scheduler logs an exception and adds it to the history of the job. A run that fails and
 *       will not be retried is logged at ERROR, unless an operator has cancelled it.
 *   <li><b>Fencing token:</b> available from {@link CurrentLease#fencingToken()}. It increases with each attempt.
 *   <li><b>Concurrency:</b> {@code baton.jobs.concurrency} limits how many jobs run at once on this instance. The wait
 *       counts neither as a misfire nor toward the timeout. Direct calls do not count.
 *   <li><b>Switch:</b> with {@code baton.jobs.enabled=false}, this instance schedules nothing. Direct calls still work.
 * </ul>
 *
 * <p>The schedule's attributes are those of Spring's {@code @Scheduled}. Set exactly one of {@link #cron()},
 * {@link #fixedRate()} and {@link #fixedDelay()}, or one of their string variants. String attributes support
 * placeholders and expressions.
 *
 * <p>The method has no parameters, or a {@link dev.baton.recipes.scheduler.JobContext}, which provides the due time and
 * the attempt. If it returns a {@code CompletableFuture}, a {@code CompletionStage} or a publisher such as a
 * {@code Mono}, or is a Kotlin {@code suspend} function, the run lasts until that completes. A run ignores any other
 * value. The method needs neither {@code @Scheduled} nor {@code @EnableScheduling}. Startup fails if it also has
 * {@code @Scheduled}, {@code @Async}, {@code @Cacheable} or {@link LeaderOnly}. The proxy restrictions of
 * {@link ClusterLock} apply.
 *
 * <p><b>A direct call</b> through the bean works like {@link ClusterLock} with the job's lock. It runs on the calling
 * instance, even if the job is paused, and the caller gets its result or exception. If a run is still in progress after
 * the {@linkplain ClusterLock#timeout default wait}, the call throws a {@link LockNotAcquiredException}. A direct call
 * has no timeout, is neither decorated nor retried, and does not appear in the history of the job.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective
@Repeatable(ClusterScheduled.List.class)
public @interface ClusterScheduled {
    /**
     * The name of the job, which is the same on all instances. Applications share a job only if they have the same
     * {@code baton.scope}, which defaults to {@code spring.application.name}.
     */
    String name();

    /**
     * A cron expression in the syntax of Spring's {@link org.springframework.scheduling.support.CronExpression}. With
     * five fields, the seconds field is 0. The value {@code -} disables the job on this instance, and so does a date
     * that never comes, such as February 31. A run in progress continues. When the job is enabled again with the same
     * schedule, {@link #misfire()} applies to the times that it has missed.
     */
    String cron() default "";

    /**
     * The time zone of {@link #cron()}, for example {@code Europe/Berlin}. The default is UTC, so that all instances
     * agree on the schedule.
     */
    String zone() default "";

    /** The period, at least one second. The method runs at each multiple of it since the epoch. */
    long fixedRate() default -1;

    /** The same as {@link #fixedRate()}, as a number or as a duration such as {@code 5m} or {@code PT5M}. */
    String fixedRateString() default "";

    /** The delay between the end of one run and the start of the next, on any instance; at least one second. */
    long fixedDelay() default -1;

    /** The same as {@link #fixedDelay()}, as a number or as a duration. */
    String fixedDelayString() default "";

    /**
     * How long this instance waits after becoming ready before it starts scheduled runs. Other instances can run the
     * job in the meantime.
     */
    long initialDelay() default -1;

    /** The same as {@link #initialDelay()}, as a number or as a duration. */
    String initialDelayString() default "";

    /** How to handle scheduled times that were missed because no instance was up or the job was still running. */
    MisfirePolicy misfire() default MisfirePolicy.RUN_ONCE;

    /**
     * The maximum number of attempts per run. With more than one, the method must be idempotent; see
     * {@link dev.baton.recipes.scheduler.JobSpec#withMaxAttempts}.
     */
    String maxAttempts() default "1";

    /** The delay before the first retry, such as {@code 500ms}. It doubles with each further failure. */
    String backoff() default "1s";

    /** The maximum delay between retries. The default is one minute, or {@link #backoff} if that is longer. */
    String maxBackoff() default "";

    /**
     * How long each attempt may take before it is interrupted and fails, such as {@code 10m}. By default there is no
     * limit. An interrupt does not stop a JDBC statement, but the attempt's transaction can no longer commit. To limit
     * the statement too, set the timeout of {@code @Transactional}.
     */
    String timeout() default "";

    /**
     * How long the method has to return after a timeout or a cancellation, before it loses its lease; see
     * {@link dev.baton.recipes.scheduler.JobSpec#withGracePeriod}. The default is ten seconds.
     */
    String gracePeriod() default "";

    /** The time unit of all values that are given without one. */
    TimeUnit timeUnit() default TimeUnit.MILLISECONDS;

    /** Container for several jobs on one method. Each has its own name and lock, so their runs can overlap. */
    @Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
    @Retention(RetentionPolicy.RUNTIME)
    @Documented
    @Reflective
    @interface List {
        /** The jobs declared on the method. */
        ClusterScheduled[] value();
    }
}
