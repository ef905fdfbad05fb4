package dev.baton.spring.annotation;

import dev.baton.recipes.scheduler.JobSpec;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.Optional;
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
    String name() {
        return resolve(annotation.name());
    }

    /**
     * Returns the job, or empty if it is disabled.
     *
     * @throws IllegalArgumentException if the attributes are not valid
     */
    Optional<JobSpec> spec() {
        String cron = resolve(annotation.cron());
        Duration rate = duration("fixedRate", annotation.fixedRate(), annotation.fixedRateString());
        Duration delay = duration("fixedDelay", annotation.fixedDelay(), annotation.fixedDelayString());
        Duration initial = duration("initialDelay", annotation.initialDelay(), annotation.initialDelayString());
        if (Stream.of(cron.isEmpty() ? null : cron, rate, delay)
                        .filter(Objects::nonNull)
                        .count()
                != 1) {
            throw new IllegalArgumentException("a job needs exactly one of cron, fixedRate and fixedDelay");
        }
        if (cron.equals(Scheduled.CRON_DISABLED)) {
            return Optional.empty();
        }
        JobSpec spec;
        if (rate != null) {
            spec = JobSpec.of(name(), rate);
        } else if (delay != null) {
            spec = JobSpec.ofFixedDelay(name(), delay);
        } else {
            boolean hasNoSeconds = StringUtils.tokenizeToStringArray(cron, " ").length == 5;
            CronExpression times = CronExpression.parse(hasNoSeconds ? "0 " + cron : cron);
            if (times.next(LocalDateTime.now(zone())) == null) {
                throw new IllegalArgumentException("the cron expression " + cron + " never matches");
            }
            spec = JobSpec.of(name(), times::next, cron, zone());
        }
        spec = spec.withMisfire(annotation.misfire());
        return Optional.of(initial == null || initial.isNegative() ? spec : spec.withInitialDelay(initial));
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
        String text = resolve(string);
        if (text.isEmpty()) {
            return number < 0 ? null : Duration.of(number, annotation.timeUnit().toChronoUnit());
        }
        if (number >= 0) {
            throw new IllegalArgumentException("both " + attribute + " and " + attribute + "String are set");
        }
        return DurationFormatterUtils.detectAndParse(
                text, DurationFormat.Unit.fromChronoUnit(annotation.timeUnit().toChronoUnit()));
    }

    private String resolve(String text) {
        return Objects.requireNonNullElse(resolver.resolveStringValue(text), "").strip();
    }
}
