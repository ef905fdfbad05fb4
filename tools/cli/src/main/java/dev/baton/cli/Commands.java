package dev.baton.cli;

import picocli.CommandLine;

/** Access to all commands, for the shell and tab completion. */
public interface Commands {
    /**
     * Returns a parser that knows at least the command that the words begin with.
     *
     * @param baton the parent of the command
     */
    CommandLine parser(BatonCommand baton, String... words);

    /** Runs a command, prints any error message, and returns the exit code. */
    int run(BatonCommand baton, String... words);
}
