package dev.baton.cli;

import dev.baton.client.error.AuthFailedException;
import dev.baton.client.error.BadVersionException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.SessionExpiredException;
import dev.baton.client.error.UnimplementedException;
import dev.baton.recipes.scheduler.NoSuchJobException;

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

    /** Returns the exit code for a failure. */
    public static int of(Throwable failure) {
        if (failure instanceof CommandException known) {
            return known.exitCode();
        }
        if (failure instanceof SessionExpiredException || failure instanceof DeadlineExceededException) {
            return NOT_CONNECTED;
        }
        if (failure instanceof NoNodeException || failure instanceof NoSuchJobException) {
            return NO_ZNODE;
        }
        if (failure instanceof NoAuthException || failure instanceof AuthFailedException) {
            return NO_RIGHT;
        }
        if (failure instanceof BadVersionException || failure instanceof UnimplementedException) {
            return VERSION;
        }
        return failure instanceof IllegalArgumentException ? USAGE : FAILED;
    }
}
