package dev.baton.cli;

import dev.baton.cli.config.Terminal;

/** Asks the operator before a change. */
public final class Confirmation {
    /** The help text for the {@code --yes} option of commands that call {@link #requireIfLarge}. */
    public static final String YES_IF_LARGE_HELP =
            "Do not ask for confirmation. On a terminal, the command asks if it affects more than 100 znodes.";

    private static final int UNCONFIRMED_ZNODES_MAX = 100;

    private final Terminal terminal;
    private final Output output;
    private final ServerAccess access;

    Confirmation(Terminal terminal, Output output, ServerAccess access) {
        this.terminal = terminal;
        this.output = output;
        this.access = access;
    }

    /**
     * Asks the operator to confirm a change.
     *
     * @param yes whether the change was already confirmed on the command line
     * @throws CommandException if the operator declines or cannot be asked
     */
    public void require(boolean yes, String question) {
        if (yes) {
            return;
        }
        if (!terminal.isInteractive()) {
            throw new CommandException(
                    ExitCode.USAGE, question + " Cannot ask for confirmation without a terminal: add --yes.");
        }
        output.prompt(question + " [y/N] ");
        if (!terminal.readLine().strip().matches("(?i)y(es)?")) {
            throw new CommandException(ExitCode.FAILED, "Cancelled. Nothing was changed.");
        }
        output.expectResponse(access);
    }

    /**
     * Asks before a command deletes or overwrites many znodes. Unlike {@link #require}, this method proceeds without
     * asking if there is no terminal, because scripts written for ZooKeeper's shell have no {@code --yes}.
     *
     * @throws CommandException if the operator declines
     */
    public void requireIfLarge(boolean yes, long znodes, String question) {
        if (!yes && znodes > UNCONFIRMED_ZNODES_MAX && terminal.isInteractive()) {
            require(false, question);
        }
    }
}
