package dev.baton.testing.harness;

/** One incarnation of a server: a separate process, or a Baton server in this JVM. */
interface RunningServer {
    /** Returns whether the server is still running. */
    boolean alive();

    /** Returns the process id. */
    long pid();

    /** Kills the server, as in a crash, and waits for it to exit. */
    void kill();

    /** Shuts the server down gracefully, and waits for it to exit. */
    void stop();

    /** Suspends the server. Its connections stay open. */
    void pause();

    /** Undoes {@link #pause}. */
    void resume();

    /** Returns the log, or the last part of a long log. */
    String output();
}
