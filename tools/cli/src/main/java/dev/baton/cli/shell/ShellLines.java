package dev.baton.cli.shell;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.Commands;
import dev.baton.cli.ExitCode;
import dev.baton.client.error.BatonException;
import java.util.ArrayList;
import java.util.List;

/** Runs shell lines, and implements the built-in commands such as {@code history}. */
final class ShellLines {
    private static final int SHOWN = 10;

    private final BatonCommand baton;
    private final Commands commands;
    private final List<String> history = new ArrayList<>();
    private int exitCode = ExitCode.OK;
    private boolean ended;
    private boolean printsWatches = true;

    ShellLines(BatonCommand baton, Commands commands) {
        this.baton = baton;
        this.commands = commands;
    }

    /** Returns whether the operator has left the shell. */
    boolean isEnded() {
        return ended;
    }

    /** Returns the history number of the next shell line. */
    int count() {
        return history.size();
    }

    /** Returns the exit code of the last command. */
    int exitCode() {
        return exitCode;
    }

    void run(String line) throws InterruptedException {
        List<String> words = LineSplitter.split(line);
        if (words.isEmpty()) {
            return;
        }
        history.add(line.strip());
        exitCode = run(words);
    }

    private int run(List<String> words) throws InterruptedException {
        String argument = words.size() < 2 ? "" : words.get(1);
        switch (words.get(0)) {
            case "quit", "exit" -> {
                ended = true;
                return exitCode;
            }
            case "history" -> {
                for (int i = Math.max(0, history.size() - SHOWN - 1); i < history.size(); i++) {
                    baton.output().printLine(i + " - " + history.get(i));
                }
            }
            case "redo" -> {
                return redo(argument);
            }
            case "printwatches" -> {
                if (argument.isEmpty()) {
                    baton.output().printLine("printwatches is " + (printsWatches ? "on" : "off"));
                } else {
                    printsWatches = argument.equals("on");
                    baton.watcher().setEnabled(printsWatches);
                }
            }
            case "connect" -> {
                return connect(argument.isEmpty() ? baton.access().servers() : argument);
            }
            case "close" -> baton.close();
            case "help" -> {
                if (!argument.isEmpty()) {
                    return runCommand(argument, "--help");
                }
                runCommand("--help");
                baton.output()
                        .printLine(
                                "\nOnly in this shell: close, connect SERVERS, help COMMAND, history, printwatches on|off,"
                                        + " quit, redo NUMBER");
            }
            default -> {
                return runCommand(words.toArray(String[]::new));
            }
        }
        return ExitCode.OK;
    }

    private int runCommand(String... words) {
        try (BatonCommand line = baton.forShellLine()) {
            return commands.run(line, words);
        }
    }

    private int connect(String servers) throws InterruptedException {
        try {
            baton.connect(servers);
            return ExitCode.OK;
        } catch (BatonException | CommandException | IllegalArgumentException e) {
            baton.output().printNote(String.valueOf(e.getMessage()));
            return ExitCode.NOT_CONNECTED;
        }
    }

    private int redo(String number) throws InterruptedException {
        int index = number.matches("\\d{1,9}") ? Integer.parseInt(number) : -1;
        if (index < 0 || index >= history.size() - 1) {
            // Same wording as zkCli.
            baton.output().printNote("Command index out of range");
            return ExitCode.USAGE;
        }
        String line = history.get(index);
        history.set(history.size() - 1, line);
        return line.startsWith("redo") ? ExitCode.OK : run(LineSplitter.split(line));
    }
}
