package dev.baton.spring.annotation;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.concurrent.TimeUnit;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Runs a method at scheduled times, each time on one of the instances.
 *
 * <pre>{@code
 * @ClusterScheduled(name = "clean-up", cron = "0 0 3 * * *", zone = "Europe/Berlin")
 * void deleteOldOrders() { ... }
 * }</pre>
 *
 * <ul>
 *   <li><b>Guarantee:</b> the method runs at most once for each scheduled time, as described at
 *       {@link dev.baton.recipes.scheduler.DistributedScheduler}. If all instances were down at a scheduled time, the
 *       method runs once when the first one is ready.
 *   <li><b>Threads:</b> each run has its own thread, which the scheduler interrupts when the application closes or the
 *       session ends.
 *   <li><b>Errors:</b> the scheduler logs an exception and adds it to the history of the job.
 *   <li><b>Fencing token:</b> {@link CurrentLease#fencingToken()} returns it. Each run has a larger one.
 * </ul>
 *
 * <p>The attributes are those of Spring's {@code @Scheduled}. Set exactly one of {@link #cron()}, {@link #fixedRate()}
 * and {@link #fixedDelay()}, or the string form of one. Each string can have placeholders and expressions.
 *
 * <p>The method must have no parameters and return {@code void}. It needs neither {@code @Scheduled} nor
 * {@code @EnableScheduling}.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective
@Repeatable(ClusterScheduled.List.class)
public @interface ClusterScheduled {
    /** The name of the job, which is the same on all instances. */
    String name();

    /**
     * When the method runs, as Spring's {@link org.springframework.scheduling.support.CronExpression} reads it. Five
     * fields mean second 0. The value {@code -} disables the job.
     */
    String cron() default "";

    /**
     * The time zone of {@link #cron()}, for example {@code Europe/Berlin}. The default is UTC, so that all instances
     * have the same times.
     */
    String zone() default "";

    /** The period, at least one second. The method runs at each multiple of it since the epoch. */
    long fixedRate() default -1;

    /** The same as {@link #fixedRate()}, as a number or as a duration such as {@code 5m} or {@code PT5M}. */
    String fixedRateString() default "";

    /** The pause between the end of one run and the start of the next, on any instance; at least one second. */
    long fixedDelay() default -1;

    /** The same as {@link #fixedDelay()}, as a number or as a duration. */
    String fixedDelayString() default "";

    /** How long this instance waits after it is ready, before it takes part. Other instances can run the job. */
    long initialDelay() default -1;

    /** The same as {@link #initialDelay()}, as a number or as a duration. */
    String initialDelayString() default "";

    /** The unit of all numbers that have none. */
    TimeUnit timeUnit() default TimeUnit.MILLISECONDS;

    /** Several jobs of one method. Each has its own name and lock, so their runs can overlap. */
    @Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
    @Retention(RetentionPolicy.RUNTIME)
    @Documented
    @Reflective
    @interface List {
        /** The jobs. */
        ClusterScheduled[] value();
    }
}
