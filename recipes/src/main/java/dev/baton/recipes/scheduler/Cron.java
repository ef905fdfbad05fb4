package dev.baton.recipes.scheduler;

import dev.baton.client.internal.Arguments;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Computes the local times that match a cron expression. The fields are {@code minute hour day-of-month month
 * day-of-week}, optionally preceded by {@code second}.
 *
 * <p>A field is {@code *}, a number, a range {@code a-b}, or a list of these, each with an optional step {@code /n}.
 * Months and days of the week can also be given as three-letter English names. Sunday is 0 or 7, a range of days can
 * wrap around the end of the week, and {@code ?} means {@code *}. A day must match both the day-of-month and the
 * day-of-week field.
 */
final class Cron {
    private static final List<String> MONTHS =
            List.of("JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC");
    private static final List<String> DAYS = List.of("SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT");
    private static final int YEARS_MAX = 60;
    private static final int DAY_OF_MONTH_MAX = 31;

    private final long seconds;
    private final long minutes;
    private final long hours;
    private final long daysOfMonth;
    private final long months;
    private final long daysOfWeek;

    /**
     * Parses an expression.
     *
     * @throws IllegalArgumentException if it is invalid; the message names the offending field
     */
    Cron(String text) {
        String[] fields = text.strip().split("\\s+", -1);
        if (fields.length != 5 && fields.length != 6) {
            throw new IllegalArgumentException("cron expression '" + text + "' has " + fields.length
                    + " fields; expected 5, or 6 with seconds first");
        }
        int first = fields.length - 5;
        this.seconds = first == 0 ? 1 : field("second", fields[0], 0, 59, List.of());
        this.minutes = field("minute", fields[first], 0, 59, List.of());
        this.hours = field("hour", fields[first + 1], 0, 23, List.of());
        this.daysOfMonth = field("day of month", fields[first + 2], 1, DAY_OF_MONTH_MAX, List.of());
        this.months = field("month", fields[first + 3], 1, 12, MONTHS);
        this.daysOfWeek = field("day of week", fields[first + 4], 0, 7, DAYS);
    }

    private static long field(String name, String field, int min, int max, List<String> names) {
        long set = 0;
        for (String part : field.split(",", -1)) {
            int slash = part.indexOf('/');
            String range = slash < 0 ? part : part.substring(0, slash);
            int step = slash < 0 ? 1 : number(name, part.substring(slash + 1), List.of(), 0);
            int dash = range.indexOf('-');
            boolean all = range.equals("*") || range.equals("?");
            int from = all ? min : number(name, dash < 0 ? range : range.substring(0, dash), names, min);
            int to = all || (dash < 0 && slash >= 0)
                    ? max
                    : dash < 0 ? from : number(name, range.substring(dash + 1), names, min);
            boolean week = names.equals(DAYS);
            String where = " in the cron field '" + part + "'";
            Arguments.between("the " + name + where, from, min, max);
            Arguments.between("the last " + name + where, to, week ? min : from, max);
            int last = from > to ? to + DAYS.size() : to;
            // Reject a step that is larger than the range, since */90 would silently run every 60 minutes. A step of
            // exactly one cycle, such as */12 for months, is allowed, except for days, because months vary in length.
            boolean cycle = from == min && to == max && !week && max != DAY_OF_MONTH_MAX;
            Arguments.between("the " + name + " step" + where, step, 1, Math.max(1, last - from + (cycle ? 1 : 0)));
            for (int value = from; value <= last; value += step) {
                set |= 1L << (week ? value % DAYS.size() : value);
            }
        }
        return set;
    }

    private static int number(String name, String text, List<String> names, int min) {
        int named = names.indexOf(text.toUpperCase(Locale.ROOT));
        if (named >= 0) {
            return named + min;
        }
        if (!text.matches("[0-9]{1,9}")) {
            throw new IllegalArgumentException("invalid " + name + " '" + text
                    + "' in a cron expression: expected a number" + (names.isEmpty() ? "" : " or one of " + names));
        }
        return Integer.parseInt(text);
    }

    /** Returns the first matching time after the given one, or null if there is none. */
    @Nullable
    LocalDateTime nextAfter(LocalDateTime after) {
        LocalDateTime start = after.withNano(0).plusSeconds(1);
        LocalDate day = start.toLocalDate();
        LocalTime from = start.toLocalTime();
        int lastYear = day.getYear() + YEARS_MAX;
        while (day.getYear() <= lastYear) {
            if (!has(months, day.getMonthValue())) {
                day = day.withDayOfMonth(1).plusMonths(1);
            } else {
                boolean fits = has(daysOfMonth, day.getDayOfMonth())
                        && has(daysOfWeek, day.getDayOfWeek().getValue() % 7);
                LocalTime time = fits ? nextTime(from) : null;
                if (time != null) {
                    return day.atTime(time);
                }
                day = day.plusDays(1);
            }
            from = LocalTime.MIDNIGHT;
        }
        return null;
    }

    private @Nullable LocalTime nextTime(LocalTime from) {
        int second = next(seconds, from.getSecond(), 59);
        int minute = next(minutes, from.getMinute() + (second < 0 ? 1 : 0), 59);
        int hour = next(hours, from.getHour() + (minute < 0 ? 1 : 0), 23);
        if (hour < 0) {
            return null;
        }
        if (hour > from.getHour()) {
            return LocalTime.of(hour, first(minutes), first(seconds));
        }
        return LocalTime.of(hour, minute, minute > from.getMinute() ? first(seconds) : second);
    }

    private static boolean has(long set, int value) {
        return (set >> value & 1) != 0;
    }

    private static int first(long set) {
        return Long.numberOfTrailingZeros(set);
    }

    /** Returns the smallest member of a bit set that is at least {@code value}, or -1 if there is none. */
    private static int next(long set, int value, int max) {
        if (value > max) {
            return -1;
        }
        long rest = set >>> value;
        return rest == 0 ? -1 : value + Long.numberOfTrailingZeros(rest);
    }
}
