package dev.baton.cli.shell;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.Commands;
import dev.baton.client.error.BatonException;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Completes commands, options and znode paths, for the interactive shell and for system shells. */
public final class Completions {
    private static final Duration WAIT = Duration.ofSeconds(2);
    private static final List<String> SHELL_ONLY =
            List.of("close", "connect", "help", "history", "printwatches", "quit", "redo");

    private final BatonCommand baton;
    private final Commands commands;

    public Completions(BatonCommand baton, Commands commands) {
        this.baton = baton;
        this.commands = commands;
    }

    /**
     * Returns the words that can replace the last one.
     *
     * @param words the words of the command line up to the cursor, without {@code baton}; the last one can be empty
     * @param inShell whether the line comes from the interactive shell
     */
    public List<String> of(List<String> words, boolean inShell) {
        String last = words.isEmpty() ? "" : words.get(words.size() - 1);
        if (last.startsWith("/")) {
            return paths(last).stream()
                    .filter(path -> !inShell || staysOneWord(path))
                    .toList();
        }
        CommandLine command = commands.parser(baton.forShellLine(), words.size() > 1 ? words.get(0) : "");
        for (String word : words.subList(0, Math.max(0, words.size() - 1))) {
            command = command.getSubcommands().getOrDefault(word, command);
        }
        Stream<String> names = last.startsWith("-")
                ? command.getCommandSpec().optionsMap().keySet().stream()
                : command.getSubcommands().keySet().stream();
        Stream<String> all = inShell && words.size() < 2 ? Stream.concat(names, SHELL_ONLY.stream()) : names;
        return all.filter(name -> name.startsWith(last)).sorted().toList();
    }

    /** The line editor puts a quote before a path that has white space, but does not escape the quotes in the path. */
    private static boolean staysOneWord(String path) {
        return !path.contains("'") || path.chars().noneMatch(Character::isWhitespace);
    }

    private List<String> paths(String begun) {
        int slash = begun.lastIndexOf('/');
        String parent = slash == 0 ? ZnodePath.ROOT : begun.substring(0, slash);
        try {
            return baton.client().withTimeout(WAIT).getChildren(parent).names().stream()
                    .map(name -> ZnodePath.child(parent, name))
                    // Only a rogue server lists an invalid path, such as one with control characters.
                    .filter(path -> path.startsWith(begun) && ZnodePath.isValid(path))
                    .sorted()
                    .toList();
        } catch (BatonException | CommandException | IllegalArgumentException e) {
            return List.of();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        } finally {
            // The progress line would overwrite what the operator types next.
            baton.output().endProgress();
        }
    }
}
