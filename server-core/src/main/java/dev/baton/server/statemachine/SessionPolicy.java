package dev.baton.server.statemachine;

/**
 * Settings for session timeouts and local sessions.
 *
 * @param tickMillis the width of an expiry bucket
 * @param timeoutMillisMin the minimum session timeout that the server grants
 * @param timeoutMillisMax the maximum session timeout that the server grants
 * @param local whether new sessions are local to their member; all members of an ensemble must agree
 */
public record SessionPolicy(int tickMillis, int timeoutMillisMin, int timeoutMillisMax, Local local) {
    /**
     * The modes for local sessions, which only one member knows. They are cheap because they are created and closed
     * without transactions, but they do not outlive that member.
     */
    public enum Local {
        /** All sessions are global. */
        NONE,
        /** New sessions are local and stay local. They cannot own ephemeral znodes. */
        FIXED,
        /** New sessions are local until they create their first ephemeral znode. */
        UPGRADED
    }

    /** Creates a policy with local sessions disabled. */
    public SessionPolicy(int tickMillis, int timeoutMillisMin, int timeoutMillisMax) {
        this(tickMillis, timeoutMillisMin, timeoutMillisMax, Local.NONE);
    }

    public SessionPolicy {
        if (tickMillis < 1 || timeoutMillisMin < 1 || timeoutMillisMax < timeoutMillisMin) {
            throw new IllegalArgumentException(
                    "the tick and the minimum session timeout must be positive, and the minimum must not"
                            + " exceed the maximum");
        }
    }

    /** Returns a policy with timeouts between 2 and 20 ticks. */
    public static SessionPolicy ofTick(int tickMillis) {
        return new SessionPolicy(tickMillis, 2 * tickMillis, 20 * tickMillis);
    }

    /** Returns a copy with the given mode for local sessions. */
    public SessionPolicy withLocal(Local kind) {
        return new SessionPolicy(tickMillis, timeoutMillisMin, timeoutMillisMax, kind);
    }

    /** Returns whether new sessions are local. */
    boolean beginsLocal() {
        return local != Local.NONE;
    }

    /** Returns the session timeout to grant a client that requests {@code wantedMillis}. */
    public int negotiate(int wantedMillis) {
        return Math.max(timeoutMillisMin, Math.min(timeoutMillisMax, wantedMillis));
    }
}
