package dev.baton.cli.shell;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.Commands;
import dev.baton.cli.ExitCode;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Prints a tab completion script for the system shell, covering commands, options and znode paths. */
@Command(
        name = "completion",
        description = {
            "Prints a tab completion script for bash, zsh or fish.",
            "The script completes commands, options and znode paths."
        },
        footer = {"", "Examples:", "  source <(baton completion bash)", "  baton completion fish | source"})
public final class CompletionCommand implements Callable<Integer> {
    private static final String BASH = """
            _baton() {
                local word words=("${COMP_WORDS[@]:1:COMP_CWORD}")
                COMPREPLY=()
                # Bash inserts a completion as it is, so escape it, and drop the escapes of an earlier one.
                while IFS= read -r word; do
                    printf -v word %q "$word"
                    COMPREPLY+=("$word")
                done < <(baton complete -- "${words[@]//\\\\/}" 2>/dev/null)
                [[ ${COMPREPLY[0]} == /* ]] && compopt -o nospace
            }
            complete -F _baton baton""";
    private static final String ZSH = """
            #compdef baton
            _baton() {
                local -a found
                found=(${(f)"$(baton complete -- "${(@)words[2,CURRENT]}" 2>/dev/null)"})
                if [[ ${found[1]} == /* ]]; then compadd -S '' -- $found; else compadd -- $found; fi
            }
            compdef _baton baton""";
    private static final String FISH = """
            complete -c baton -f -a '(baton complete -- (commandline -opc)[2..-1] (commandline -ct) 2>/dev/null)'""";

    private final BatonCommand baton;

    @Parameters(paramLabel = "SHELL", description = "bash, zsh or fish.")
    private String shell = "";

    public CompletionCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() {
        baton.output()
                .printLine(
                        switch (shell) {
                            case "bash" -> BASH;
                            case "zsh" -> ZSH;
                            case "fish" -> FISH;
                            default ->
                                throw new CommandException(
                                        ExitCode.USAGE, "Unknown shell '" + shell + "': expected bash, zsh or fish.");
                        });
        return ExitCode.OK;
    }

    /** Prints the completions for a command line. Called by the completion scripts. */
    @Command(name = "complete", hidden = true, description = "Prints the completions for a command line.")
    public static final class Complete implements Callable<Integer> {
        private final BatonCommand baton;
        private final Commands commands;

        @Parameters(paramLabel = "WORD", arity = "0..*")
        private List<String> words = List.of();

        public Complete(BatonCommand baton, Commands commands) {
            this.baton = baton;
            this.commands = commands;
        }

        @Override
        public Integer call() {
            new Completions(baton, commands).of(words, false).forEach(baton.output()::printLine);
            return ExitCode.OK;
        }
    }
}
