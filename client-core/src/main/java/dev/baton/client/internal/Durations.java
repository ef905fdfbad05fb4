package dev.baton.client.internal;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

/** Formats durations for exception and log messages. */
public final class Durations {
    private Durations() {}

    /** Formats a duration in the largest unit that represents it exactly, such as 100ms or 24h. */
    public static String format(Duration value) {
        if (value.equals(ChronoUnit.FOREVER.getDuration())) {
            return "forever";
        }
        long seconds = value.toSeconds();
        if (value.toNanosPart() != 0) {
            if (seconds > Integer.MAX_VALUE || seconds < Integer.MIN_VALUE) {
                return "about " + value.toDays() + "d"; // too long to express in nanoseconds
            }
            return value.toNanosPart() % 1_000_000 == 0 ? value.toMillis() + "ms" : value.toNanos() + "ns";
        }
        if (seconds == 0 || seconds % 60 != 0) {
            return seconds + "s";
        }
        if (seconds % 3_600 != 0) {
            return value.toMinutes() + "min";
        }
        return seconds % 86_400 != 0 || value.toDays() == 1 ? value.toHours() + "h" : value.toDays() + "d";
    }
}
