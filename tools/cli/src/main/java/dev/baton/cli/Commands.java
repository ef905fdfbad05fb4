package dev.baton.cli;

import picocli.CommandLine;

/** Access to all commands, for the shell and tab completion. */
public interface Commands {
    /**
     * Returns a parser that supports at least the command named by the first words.
     *
     * @param baton the parent command
     */
    CommandLine parser(BatonCommand baton, String... words);

    /** Runs a command, prints any error message, and returns the exit code. */
    int run(BatonCommand baton, String... words);
}
