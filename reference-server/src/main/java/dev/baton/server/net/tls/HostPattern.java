package dev.baton.server.net.tls;

import java.util.Locale;

/**
 * Compares a name in a certificate with a host (RFC 6125). A wildcard matches exactly one whole label, the leftmost
 * one.
 */
final class HostPattern {
    private HostPattern() {}

    /** Returns whether the name in a certificate matches the host. An IP address never matches. */
    static boolean matches(String pattern, String host) {
        if (isAddress(host)) {
            return false;
        }
        String name = normal(host);
        String wanted = normal(pattern);
        if (!wanted.startsWith("*.")) {
            return !wanted.isEmpty() && wanted.equals(name);
        }
        int dot = name.indexOf('.');
        String parent = wanted.substring(2);
        // The part after the wildcard must have at least two labels, or "*.com" would match every .com domain.
        return dot > 0
                && parent.indexOf('.') > 0
                && parent.indexOf('*') < 0
                && name.substring(dot + 1).equals(parent);
    }

    /** Returns whether the text is an IPv4 or IPv6 address, not a name. */
    static boolean isAddress(String host) {
        if (host.indexOf(':') >= 0) {
            return true;
        }
        int dots = 0;
        for (int i = 0; i < host.length(); i++) {
            char c = host.charAt(i);
            if (c == '.') {
                dots++;
            } else if (c < '0' || c > '9') {
                return false;
            }
        }
        return dots == 3;
    }

    private static String normal(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
    }
}
