package dev.baton.server.admin;

/** Formats numbers for admin command responses. */
final class TextFormat {
    private static final double DECIMALS = 10_000.0;

    private TextFormat() {}

    static String hex(long value) {
        return "0x" + Long.toHexString(value);
    }

    /** Rounds a mean to four decimal places. */
    static double mean(double value) {
        return Math.round(value * DECIMALS) / DECIMALS;
    }
}
