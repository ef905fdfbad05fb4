package dev.baton.cli.doctor;

import dev.baton.cli.output.Colour;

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

        Colour colour() {
            return this == ERROR ? Colour.RED : this == WARN ? Colour.YELLOW : Colour.NONE;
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

    static Finding error(String check, String detail) {
        return new Finding(Level.ERROR, check, detail);
    }
}
