package dev.baton.conformance.harness;

/** A server from one start to its end: a separate process, or Baton's server in this JVM. */
interface RunningServer {
    /** Returns whether the server has not ended. */
    boolean alive();

    /** Returns the number of the process. */
    long pid();

    /** Ends the server as a crash does, and returns when it has ended. */
    void kill();

    /** Ends the server in order, and returns when it has ended. */
    void stop();

    /** Lets the server do nothing. Its connections stay open. */
    void pause();

    /** Ends {@link #pause}. */
    void resume();

    /** Returns the log, or the last part of a long log. */
    String output();
}
