package dev.baton.cli.doctor;

import dev.baton.cli.output.Color;
import org.jspecify.annotations.Nullable;

/**
 * The result of one check.
 *
 * @param detail what the check found, and how to fix any problem
 */
record Finding(Level level, String check, String detail) {
    /** The severity of a finding. */
    enum Level {
        OK,
        SKIPPED,
        WARN,
        ERROR;

        Color color() {
            return this == ERROR ? Color.RED : this == WARN ? Color.YELLOW : Color.NONE;
        }
    }

    static Finding ok(String check, String detail) {
        return new Finding(Level.OK, check, detail);
    }

    static Finding skipped(String check, String detail) {
        return new Finding(Level.SKIPPED, check, detail);
    }

    static Finding warn(String check, String detail) {
        return new Finding(Level.WARN, check, detail);
    }

    /** Reports a disk with less than 10% free space. That is an error unless at least 1 GiB is known to be left. */
    static Finding ofLowDisk(String check, String detail, @Nullable Double freeBytes) {
        return freeBytes != null && freeBytes >= 1 << 30 ? warn(check, detail) : error(check, detail);
    }

    static Finding error(String check, String detail) {
        return new Finding(Level.ERROR, check, detail);
    }
}
