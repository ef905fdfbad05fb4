package dev.baton.testing;

import java.util.List;

/**
 * Captures the log output of embedded servers. They log through SLF4J like the test itself, so this requires Logback.
 */
final class EmbeddedLog {
    private static final String NOT_KEPT =
            "An embedded server logs to the test's own log. The test kit can separate the two only if the"
                    + " test uses Logback.\n";

    private EmbeddedLog() {}

    /** Starts capturing the log output of all embedded servers. Idempotent. */
    static void keep() {
        try {
            LogbackLines.keep();
        } catch (NoClassDefFoundError e) {
            // Logback is not on the class path, so there is nothing to capture.
            return;
        }
    }

    /** Returns the log lines written by the given threads. */
    static String of(List<String> threads) {
        try {
            return LogbackLines.of(threads).orElse(NOT_KEPT);
        } catch (NoClassDefFoundError e) {
            return NOT_KEPT;
        }
    }
}
