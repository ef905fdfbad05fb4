package dev.baton.cli;

import java.time.Duration;

/** Reads the intervals in options. */
public final class Interval {
    private Interval() {}

    /** Parses a text such as {@code 30s}, {@code 30m}, {@code 1h} or {@code 1d}. */
    public static Duration parse(String text) {
        if (!text.matches("[1-9]\\d{0,5}[smhd]")) {
            throw new CommandException(ExitCode.USAGE, text + " is no interval. Write it as 30m, 1h or 1d.");
        }
        return Duration.parse((text.endsWith("d") ? "P" : "PT") + text);
    }
}
