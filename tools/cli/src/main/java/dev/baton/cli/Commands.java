package dev.baton.cli;

import picocli.CommandLine;

/** All commands, for those that run or describe others: the shell and the completion. */
public interface Commands {
    /**
     * Returns a parser that knows at least the command that the words begin with.
     *
     * @param baton the parent of the command
     */
    CommandLine parser(BatonCommand baton, String... words);

    /** Runs a command and returns its exit code. Prints the message of a failure. */
    int run(BatonCommand baton, String... words);
}
