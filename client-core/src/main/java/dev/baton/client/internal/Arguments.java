package dev.baton.client.internal;

import dev.baton.data.Acl;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Validates the arguments of the public API. Each method returns its argument, or throws an
 * {@link IllegalArgumentException} that names the argument, its value, and what is allowed. A null causes a
 * {@link NullPointerException}.
 */
public final class Arguments {
    // These patterns check only the character set. Resolvers accept more than RFC 1123 does, such as the underscores in
    // Docker host names.
    private static final Pattern HOST_NAME = Pattern.compile("[\\p{L}\\p{M}\\p{N}_.-]+");
    private static final Pattern IPV6 = Pattern.compile("\\p{XDigit}*:\\p{XDigit}*:[\\p{XDigit}:.]*(%[\\w.-]+)?");

    private static final Instant EARLIEST = Instant.ofEpochMilli(Long.MIN_VALUE);
    private static final Instant LATEST = Instant.ofEpochMilli(Long.MAX_VALUE);

    private Arguments() {}

    /** Validates a znode path, which may be the root. */
    public static String anyPath(String path) {
        String defect = ZnodePath.defectOf(Objects.requireNonNull(path, "path"));
        if (defect != null) {
            throw invalid("path", path, defect + "; expected an absolute path such as /orders/17");
        }
        return path;
    }

    /** Validates the path of a recipe, which can be any path except the root. */
    public static String path(String path) {
        if (anyPath(path).equals(ZnodePath.ROOT)) {
            throw invalid("path", path, "a recipe cannot use the root; expected a path such as /locks/orders");
        }
        return path;
    }

    /** Validates a znode name chosen by the application. */
    public static String name(String what, String name) {
        return segment(what, notBlank(what, name));
    }

    /** Validates a single path segment. Blank names are allowed, because other clients may have created such znodes. */
    public static String segment(String what, String name) {
        if (Objects.requireNonNull(name, what).isEmpty()
                || name.indexOf('/') >= 0
                || ZnodePath.defectOf("/" + name) != null) {
            throw invalid(
                    what,
                    name,
                    "it must be one segment of a path: not empty, not '.' or '..', and without '/' and"
                            + " characters that paths do not allow, such as control characters and emoji");
        }
        return name;
    }

    /** Requires a string that is not blank. */
    public static String notBlank(String what, String text) {
        if (Objects.requireNonNull(text, what).isBlank()) {
            throw invalid(what, text, "it must not be blank");
        }
        return text;
    }

    /** Returns an immutable copy of a non-empty list of strings, none of which may be blank. */
    public static List<String> notBlank(String what, List<String> texts) {
        if (texts.isEmpty()) {
            throw new IllegalArgumentException("at least one " + what + " is required");
        }
        texts.forEach(text -> notBlank(what, text));
        return List.copyOf(texts);
    }

    /** Like {@link #notBlank(String, List)}, but each string must also match a regular expression. */
    public static List<String> matching(String what, List<String> texts, String regex, String expected) {
        texts.forEach(text -> matching(what, text, regex, expected));
        return notBlank(what, texts);
    }

    /**
     * Requires a string that matches a regular expression. {@code expected} describes the format for the error message.
     */
    public static String matching(String what, String text, String regex, String expected) {
        if (!Objects.requireNonNull(text, what).matches(regex)) {
            throw invalid(what, text, "expected " + expected);
        }
        return text;
    }

    /** Requires a host name or an IP address, without brackets. */
    public static String host(String host) {
        if (!isHost(Objects.requireNonNull(host, "host"))) {
            throw invalid("host", host, "expected a host name or an IP address, without a scheme, port or path");
        }
        return host;
    }

    /** Returns whether {@link #host} accepts a string. */
    public static boolean isHost(String text) {
        return HOST_NAME.matcher(text).matches() || isIpv6(text);
    }

    /** Returns whether a string looks like an IPv6 address without brackets. It may have a zone, as in fe80::1%eth0. */
    public static boolean isIpv6(String text) {
        return IPV6.matcher(text).matches();
    }

    /** Requires an instant that {@link Instant#toEpochMilli()} can convert. */
    public static Instant inEpochMillis(String what, Instant value) {
        if (Objects.requireNonNull(value, what).isBefore(EARLIEST) || value.isAfter(LATEST)) {
            throw outOfRange(what, value, "be between " + EARLIEST + " and " + LATEST);
        }
        return value;
    }

    /** Requires a positive timeout, with no upper limit. */
    public static Duration positive(Duration timeout) {
        return positive("timeout", timeout);
    }

    /** Requires a positive duration, with no upper limit. */
    public static Duration positive(String what, Duration value) {
        if (Objects.requireNonNull(value, what).isNegative() || value.isZero()) {
            throw outOfRange(what, Durations.format(value), "be positive");
        }
        return value;
    }

    /** Requires a non-negative duration, with no upper limit. */
    public static Duration notNegative(String what, Duration value) {
        if (Objects.requireNonNull(value, what).isNegative()) {
            throw outOfRange(what, Durations.format(value), "not be negative");
        }
        return value;
    }

    /** Requires a duration between {@code min} and {@code max}, inclusive. */
    public static Duration between(String what, Duration value, Duration min, Duration max) {
        if (Objects.requireNonNull(value, what).compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw outOfRange(
                    what,
                    Durations.format(value),
                    "be between " + Durations.format(min) + " and " + Durations.format(max));
        }
        return value;
    }

    /** Requires a number between {@code min} and {@code max}, inclusive. */
    public static int between(String what, int value, int min, int max) {
        if (value < min || value > max) {
            throw outOfRange(what, value, "be between " + min + " and " + max);
        }
        return value;
    }

    /** Requires a number of at least {@code min}. */
    public static int atLeast(String what, int value, int min) {
        return (int) atLeast(what, (long) value, min);
    }

    /** Requires a number of at least {@code min}. */
    public static long atLeast(String what, long value, int min) {
        if (value < min) {
            throw outOfRange(what, value, "be at least " + min);
        }
        return value;
    }

    /** Requires a number between 0 and 1. */
    public static double fraction(String what, double value) {
        if (Double.isNaN(value) || value < 0 || value > 1) {
            throw outOfRange(what, value, "be between 0 and 1");
        }
        return value;
    }

    /** Validates an ACL and returns an immutable copy of it. */
    public static List<Acl> acl(List<Acl> acl) {
        List<Acl> copy = List.copyOf(acl);
        for (Acl entry : copy) {
            Objects.requireNonNull(entry.id(), "an ACL entry has no id");
        }
        return copy;
    }

    private static IllegalArgumentException invalid(String what, String text, String reason) {
        return new IllegalArgumentException("invalid " + what + " '" + text + "': " + reason);
    }

    private static IllegalArgumentException outOfRange(String what, Object value, String rule) {
        return new IllegalArgumentException(what + " is " + value + "; it must " + rule);
    }
}
