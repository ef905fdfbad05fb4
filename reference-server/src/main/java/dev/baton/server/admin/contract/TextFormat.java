package dev.baton.server.admin.contract;

import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Formats values for admin command responses. */
public final class TextFormat {
    private static final double DECIMALS = 10_000.0;

    private TextFormat() {}

    public static String hex(long value) {
        return "0x" + Long.toHexString(value);
    }

    /** Rounds a mean to four decimal places. */
    public static double mean(double value) {
        return Math.round(value * DECIMALS) / DECIMALS;
    }

    /** Returns the data encoded in Base64, or null if there is none. */
    public static @Nullable String base64(byte @Nullable [] data) {
        return data == null ? null : Base64.getEncoder().encodeToString(data);
    }

    /** Joins a host and a port, with an IPv6 address in brackets. */
    public static String address(String host, int port) {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
