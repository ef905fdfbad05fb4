package dev.baton.cli.net;

import java.net.SocketTimeoutException;
import javax.net.ssl.SSLException;

/**
 * Why a server did not do what was asked.
 *
 * @param text a clause for the operator, which may be in the operating system's language. Code decides on the kind
 */
public record Problem(Kind kind, String text) {
    public static final Problem TIMED_OUT = new Problem(Kind.TIMEOUT, "timed out");

    /** Drops a final period, which some of the JDK's messages have. */
    public Problem {
        text = text.replaceFirst("\\.$", "");
    }

    /** The kinds of problem that commands treat differently. */
    public enum Kind {
        TIMEOUT,
        TLS,
        /** The server has granted a session, but refuses its login or its first read. */
        REFUSED,
        OTHER
    }

    /** Returns a problem that needs no special treatment. */
    public static Problem of(String text) {
        return new Problem(Kind.OTHER, text);
    }

    /** Returns why a connection has failed. */
    public static Problem of(Exception failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        if (root instanceof SocketTimeoutException) {
            return new Problem(Kind.TIMEOUT, String.valueOf(failure.getMessage()));
        }
        // For TLS, the root cause is the most specific.
        return failure instanceof SSLException
                ? new Problem(Kind.TLS, "TLS failed: " + root.getMessage())
                : of(String.valueOf(failure.getMessage()));
    }

    /** Returns this problem as the reason why a step has failed. */
    public Problem during(String step) {
        return new Problem(kind, step + ": " + text);
    }

    @Override
    public String toString() {
        return text;
    }
}
