package dev.baton.cli;

/** The exit codes of all commands. */
public final class ExitCode {
    public static final int OK = 0;
    public static final int FAILED = 1;
    public static final int USAGE = 2;
    public static final int NOT_CONNECTED = 3;
    public static final int NO_ZNODE = 4;
    public static final int NO_RIGHT = 5;

    /** The znode version does not match, or a server is too old for the command. */
    public static final int VERSION = 6;

    /**
     * A member is missing, or its state is unknown. For {@code baton status}, this means that clients can still write;
     * for other commands, that the result is incomplete.
     */
    public static final int VOTER_MISSING = 7;

    private ExitCode() {}
}
