package dev.baton.cli.shell;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.Commands;
import dev.baton.cli.ExitCode;
import dev.baton.client.BatonClient;
import dev.baton.server.file.ConfigText;
import dev.baton.server.file.FileOpener;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import picocli.CommandLine.Command;

/** Runs the commands that the operator types, or reads them from standard input. */
@Command(
        name = "shell",
        description = {
            "Starts an interactive shell, like ZooKeeper's zkCli.",
            "All commands share one session. Without a terminal, it runs each line of standard input."
        },
        footer = {"", "Example:", "  baton shell --connect zk1:2181"})
public final class ShellCommand implements Callable<Integer> {
    private final BatonCommand baton;
    private final Commands commands;
    private final Runnable exit;

    /**
     * Creates the shell.
     *
     * @param exit ends the process after Ctrl-C during a command
     */
    public ShellCommand(BatonCommand baton, Commands commands, Runnable exit) {
        this.baton = baton;
        this.commands = commands;
        this.exit = exit;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        ShellLines lines = new ShellLines(baton, commands);
        if (System.console() == null) {
            baton.connect(baton.access().servers());
            return runInput(lines);
        }
        try {
            baton.connect(baton.access().servers());
        } catch (CommandException e) {
            baton.output().printNote(e.getMessage() + " The shell keeps trying to connect.");
        }
        return runTerminal(lines);
    }

    private static int runInput(ShellLines lines) throws IOException, InterruptedException {
        BufferedReader input = ConfigText.reader(System.in);
        long number = 0;
        for (String line = input.readLine(); line != null && !lines.isEnded(); line = input.readLine()) {
            // A line that begins with # is no command, so its encoding does not matter.
            ConfigText.requireDecoded(line.replaceFirst("^\\s*#.*", ""), "standard input", ++number);
            lines.run(line);
        }
        return lines.exitCode();
    }

    private int runTerminal(ShellLines lines) throws IOException, InterruptedException {
        Path history = baton.settings().historyFile();
        Files.createDirectories(history.getParent());
        Completions completions = new Completions(baton, commands);
        try (Terminal terminal = TerminalBuilder.builder().name("baton").build()) {
            // JLine's default for Ctrl-C during a command would end the process without its shutdown hooks.
            terminal.handle(Terminal.Signal.INT, signal -> exit.run());
            LineReader reader = reader(
                    terminal,
                    history,
                    (from, line, candidates) -> completions
                            .of(List.copyOf(line.words().subList(0, line.wordIndex() + 1)), true)
                            .forEach(word -> candidates.add(candidate(word))));
            baton.watcher().setPrinter(reader::printAbove);
            while (!lines.isEnded()) {
                try {
                    lines.run(reader.readLine(prompt(lines.count())));
                } catch (UserInterruptException e) {
                    // Control-C clears the line.
                    continue;
                } catch (EndOfFileException e) {
                    break;
                }
            }
        }
        return ExitCode.OK;
    }

    /** Returns a reader that saves lines to the history file, except those that contain a password. */
    static LineReader reader(Terminal terminal, Path history, Completer completer) throws IOException {
        // The lines contain znode data.
        try {
            FileOpener.createPrivate(history);
        } catch (FileAlreadyExistsException e) {
            FileOpener.REAL.restrict(history);
        }
        DefaultParser parser = new DefaultParser();
        parser.setEscapeChars(null);
        parser.setQuoteChars(new char[0]);
        return LineReaderBuilder.builder()
                .appName("baton")
                .terminal(terminal)
                .parser(parser)
                .variable(LineReader.HISTORY_FILE, history)
                .variable(LineReader.HISTORY_IGNORE, "*addauth*:*--auth*")
                .completer(completer)
                .build();
    }

    /** Creates a completion candidate. Paths are not marked as complete, because a child name may follow. */
    private static Candidate candidate(String word) {
        return new Candidate(word, word, null, null, null, null, !word.startsWith("/"));
    }

    private String prompt(int number) {
        BatonClient client = baton.openClient();
        return "[zk: " + baton.access().servers() + "(" + (client == null ? "CLOSED" : client.state()) + ") " + number
                + "] ";
    }
}
