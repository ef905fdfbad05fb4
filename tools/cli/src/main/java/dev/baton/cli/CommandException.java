package dev.baton.cli;

/** Aborts a command with an exit code and a message for the operator. */
public class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int exitCode;

    /**
     * Creates an exception.
     *
     * @param exitCode one of the {@link ExitCode} constants
     * @param message what failed, why, and what the operator can do
     */
    public CommandException(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    public int exitCode() {
        return exitCode;
    }
}
