package dev.baton.recipes.scheduler;

import dev.baton.client.internal.SafeLogger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Converts a job's local times to instants, following the rules of {@link JobSpec#of(String, Function, ZoneId)}. */
record ZonedSchedule(String job, Function<LocalDateTime, @Nullable LocalDateTime> times, ZoneId zone) {
    private static final SafeLogger LOG = SafeLogger.of(ZonedSchedule.class);

    /** The maximum number of time zone transitions to search, which covers about 500 years of daylight saving time. */
    private static final int CHANGES_MAX = 1_000;

    /**
     * Returns the first scheduled time after the given one, both in milliseconds since the epoch, or
     * {@link Long#MAX_VALUE} if there is none.
     */
    long nextAfter(long millis) {
        try {
            long next = nextAfter(Instant.ofEpochMilli(millis));
            if (next <= millis) {
                throw new IllegalStateException(
                        "the schedule's next run time must be after " + Instant.ofEpochMilli(millis));
            }
            return next;
        } catch (Throwable e) { // an error would stop the job's state machine, possibly while it holds the lock
            LOG.error("a job will not run because its schedule function failed name={}", job, e);
            return Long.MAX_VALUE;
        }
    }

    private long nextAfter(Instant after) {
        ZoneRules rules = zone.getRules();
        ZoneOffset offset = rules.getOffset(after);
        LocalDateTime local = LocalDateTime.ofInstant(after, offset);
        ZoneOffsetTransition repeated = rules.getTransition(local);
        if (repeated != null && !after.isBefore(repeated.getInstant()) && !hasEveryHour(local.toLocalDate())) {
            // skip the hour that repeats when DST ends; its times have already run
            local = repeated.getDateTimeBefore().minusSeconds(1);
        }
        ZoneOffsetTransition change = rules.nextTransition(after);
        // Limit the number of time zone transitions to search. The schedule function is called again at each
        // transition, so a function that adds a year to its argument would otherwise loop forever.
        for (int changes = 0; changes < CHANGES_MAX; changes++) {
            LocalDateTime next = times.apply(local);
            if (next == null) {
                return Long.MAX_VALUE;
            }
            if (change == null || next.toInstant(offset).isBefore(change.getInstant())) {
                return next.toInstant(offset).toEpochMilli();
            }
            LocalDateTime before = change.getDateTimeBefore();
            LocalDateTime behind = change.getDateTimeAfter();
            boolean everyHour = hasEveryHour((change.isGap() ? before : behind).toLocalDate());
            if (change.isGap() && !everyHour && next.isBefore(behind)) {
                return change.getInstant().toEpochMilli();
            }
            // The clocks go back, so an hour repeats. Skip it, because its times have already run, unless the job runs
            // in every hour.
            local = (change.isGap() || everyHour ? behind : before).minusSeconds(1);
            offset = change.getOffsetAfter();
            change = rules.nextTransition(change.getInstant());
        }
        throw new IllegalStateException("cannot find the next run time between " + after + " and " + local);
    }

    private boolean hasEveryHour(LocalDate day) {
        for (int hour = 0; hour < 24; hour++) {
            LocalDateTime start = day.atTime(hour, 0);
            LocalDateTime next = times.apply(start.minusSeconds(1));
            if (next == null || !next.isBefore(start.plusHours(1))) {
                return false;
            }
        }
        return true;
    }
}
