package dev.baton.spring.job;

import dev.baton.recipes.scheduler.JobSpec;
import dev.baton.spring.annotation.ClusterScheduled;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;
import org.springframework.util.StringValueResolver;

/** Reads a {@link ClusterScheduled} with the parsers that Spring uses for {@link Scheduled}. */
record JobSpecReader(ClusterScheduled annotation, StringValueResolver resolver) {
    /** For the schedules that {@code @Scheduled} accepts, but that instances cannot share. */
    private static final String ALTERNATIVE = "use @Scheduled with @LeaderOnly";

    String name() {
        return resolve(annotation.name());
    }

    /**
     * Returns the job, or empty if it is disabled.
     *
     * @throws IllegalArgumentException if the attributes are not valid
     */
    Optional<JobSpec> spec(String name) {
        String cron = resolve(annotation.cron());
        Duration rate = duration("fixedRate", annotation.fixedRate(), annotation.fixedRateString());
        Duration delay = duration("fixedDelay", annotation.fixedDelay(), annotation.fixedDelayString());
        Duration initial = initialDelay();
        if (Stream.of(cron.isEmpty() ? null : cron, rate, delay)
                        .filter(Objects::nonNull)
                        .count()
                != 1) {
            throw new IllegalArgumentException("a job needs exactly one of cron, fixedRate and fixedDelay"
                    + (initial.isZero() ? "" : "; for a one-time task, " + ALTERNATIVE));
        }
        if (cron.equals(Scheduled.CRON_DISABLED)) {
            return Optional.empty();
        }
        JobSpec spec;
        if (rate != null) {
            spec = periodic(name, rate, JobSpec::of);
        } else if (delay != null) {
            spec = periodic(name, delay, JobSpec::ofFixedDelay);
        } else {
            boolean hasNoSeconds = StringUtils.tokenizeToStringArray(cron, " ").length == 5;
            CronExpression times = CronExpression.parse(hasNoSeconds ? "0 " + cron : cron);
            if (times.next(LocalDateTime.now(zone())) == null) {
                // A date such as February 31 is a common way to switch a job off. Do not register it as a schedule,
                // because it would replace that of the instances on which the job is enabled.
                return Optional.empty();
            }
            spec = JobSpec.of(name, times::next, cron, zone());
        }
        return Optional.of(withAttempts(spec.withMisfire(annotation.misfire()).withInitialDelay(initial)));
    }

    Duration initialDelay() {
        Duration delay = duration("initialDelay", annotation.initialDelay(), annotation.initialDelayString());
        return delay == null || delay.isNegative() ? Duration.ZERO : delay;
    }

    private static JobSpec periodic(String name, Duration interval, BiFunction<String, Duration, JobSpec> factory) {
        try {
            return factory.apply(name, interval);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + "; alternatively, " + ALTERNATIVE, e);
        }
    }

    private JobSpec withAttempts(JobSpec schedule) {
        Duration backoff = Objects.requireNonNullElse(duration("backoff", annotation.backoff()), Duration.ofSeconds(1));
        Duration maxBackoff = Objects.requireNonNullElse(
                duration("maxBackoff", annotation.maxBackoff()),
                Collections.max(List.of(backoff, Duration.ofMinutes(1))));
        Duration timeout = duration("timeout", annotation.timeout());
        Duration gracePeriod = duration("gracePeriod", annotation.gracePeriod());
        JobSpec spec = schedule.withMaxAttempts(
                        parse("maxAttempts", resolve(annotation.maxAttempts()), Integer::parseInt))
                .withBackoff(backoff, maxBackoff);
        spec = timeout == null ? spec : spec.withTimeout(timeout);
        return gracePeriod == null ? spec : spec.withGracePeriod(gracePeriod);
    }

    private ZoneId zone() {
        String zone = resolve(annotation.zone());
        try {
            return zone.isEmpty() ? ZoneOffset.UTC : ZoneId.of(zone);
        } catch (DateTimeException e) {
            // Fall back to Spring's parser, which also accepts legacy zone names such as PST.
            return StringUtils.parseTimeZoneString(zone).toZoneId();
        }
    }

    private @Nullable Duration duration(String attribute, long number, String string) {
        Duration parsed = duration(attribute + "String", string);
        if (number < 0) {
            return parsed;
        }
        if (parsed != null) {
            throw new IllegalArgumentException("both " + attribute + " and " + attribute + "String are set");
        }
        return Duration.of(number, annotation.timeUnit().toChronoUnit());
    }

    private @Nullable Duration duration(String attribute, String string) {
        String text = resolve(string);
        DurationFormat.Unit unit =
                DurationFormat.Unit.fromChronoUnit(annotation.timeUnit().toChronoUnit());
        return text.isEmpty()
                ? null
                : parse(attribute, text, value -> DurationFormatterUtils.detectAndParse(value, unit));
    }

    private static <T> T parse(String attribute, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(attribute + " = \"" + text + "\" is not valid: " + e.getMessage(), e);
        }
    }

    private String resolve(String text) {
        return Objects.requireNonNullElse(resolver.resolveStringValue(text), "").strip();
    }
}
