package dev.baton.spring.autoconfigure;

/** Whether application startup waits for a session. */
public enum StartupMode {
    /**
     * The application starts immediately and the client connects in the background. Requests wait for the session until
     * they time out.
     */
    BACKGROUND,
    /** Startup waits for a session, and fails if none is established within {@code baton.startup-timeout}. */
    WAIT
}
