package dev.baton.cli.main;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_DESCRIPTION;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.Commands;
import dev.baton.cli.ExitCode;
import dev.baton.cli.Version;
import dev.baton.cli.backup.AtCommand;
import dev.baton.cli.backup.BackupCommand;
import dev.baton.cli.backup.InitCommand;
import dev.baton.cli.backup.LogCommand;
import dev.baton.cli.backup.RestoreCommand;
import dev.baton.cli.backup.UndoCommand;
import dev.baton.cli.console.ConsoleCommand;
import dev.baton.cli.doctor.DoctorCommand;
import dev.baton.cli.job.JobsCommand;
import dev.baton.cli.lock.LockCommand;
import dev.baton.cli.lock.LocksCommand;
import dev.baton.cli.member.LeaderCommand;
import dev.baton.cli.member.MemberCommand;
import dev.baton.cli.member.RestartCommand;
import dev.baton.cli.queue.QueuesCommand;
import dev.baton.cli.session.KickCommand;
import dev.baton.cli.session.SessionsCommand;
import dev.baton.cli.settings.SettingsCommand;
import dev.baton.cli.shell.CompletionCommand;
import dev.baton.cli.shell.ShellCommand;
import dev.baton.cli.status.MetricsCommand;
import dev.baton.cli.status.StatusCommand;
import dev.baton.cli.znode.DigestCommand;
import dev.baton.cli.znode.DiskUsageCommand;
import dev.baton.cli.znode.Ensemble;
import dev.baton.cli.znode.ExportCommand;
import dev.baton.cli.znode.FindCommand;
import dev.baton.cli.znode.ImportCommand;
import dev.baton.cli.znode.Quotas;
import dev.baton.cli.znode.Reads;
import dev.baton.cli.znode.Watches;
import dev.baton.cli.znode.Writes;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.Column.Overflow;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** The table of all commands, in the order in which the help lists them. */
final class CommandTable implements Commands {
    private static final int ENDED_BY_SIGINT = 128 + 2;

    private final Map<String, Function<BatonCommand, Object>> all = new LinkedHashMap<>();
    private final List<Group> groups = new ArrayList<>();
    private final PrintWriter out;
    private final PrintWriter err;

    /** A group of related commands, which the help lists under a heading. */
    private record Group(String title, List<String> commands) {}

    CommandTable(PrintWriter out, PrintWriter err) {
        this.out = out;
        this.err = err;
        group("Check the ensemble");
        add("status", StatusCommand::new);
        add("doctor", DoctorCommand::new);
        add("console", ConsoleCommand::new);
        add("metrics", MetricsCommand::new);
        add("sessions", SessionsCommand::new);
        group("Browse and edit znodes");
        add("shell", baton -> new ShellCommand(baton, this, () -> System.exit(ENDED_BY_SIGINT)));
        add("ls", Reads.Ls::new);
        add("get", Reads.Get::new);
        add("stat", Reads.StatOf::new);
        add("find", FindCommand::new);
        add("du", DiskUsageCommand::new);
        add("create", Writes.Create::new);
        add("set", Writes.SetData::new);
        add("delete", Writes.Delete::new);
        add("deleteall", Writes.DeleteAll::new);
        add("export", ExportCommand::new);
        add("import", ImportCommand::new);
        group("Inspect and control applications");
        add("locks", LocksCommand::new);
        add("lock", LockCommand::new);
        add("queues", QueuesCommand::new);
        add("jobs", JobsCommand::new);
        add("settings", SettingsCommand::new);
        add("kick", KickCommand::new);
        group("Manage members");
        add("leader", LeaderCommand::new);
        add("member", MemberCommand::new);
        add("restart", RestartCommand::new);
        add("config", Ensemble.Config::new);
        add("reconfig", Ensemble.Reconfig::new);
        group("Back up and recover");
        add("backup", BackupCommand::new);
        add("restore", RestoreCommand::new);
        add("log", LogCommand::new);
        add("at", AtCommand::new);
        add("undo", UndoCommand::new);
        add("init", InitCommand::new);
        group("Manage access and quotas");
        add("getAcl", Reads.GetAcl::new);
        add("setAcl", Writes.SetAcl::new);
        add("digest", DigestCommand::new);
        add("whoami", Ensemble.WhoAmI::new);
        add("addauth", Ensemble.AddAuth::new);
        add("setquota", Quotas.SetQuota::new);
        add("listquota", Quotas.ListQuota::new);
        add("delquota", Quotas.DelQuota::new);
        group("Other zkCli commands");
        add("addWatch", Watches.AddWatch::new);
        add("removewatches", Watches.RemoveWatches::new);
        add("sync", Reads.Sync::new);
        add("getEphemerals", Reads.GetEphemerals::new);
        add("getAllChildrenNumber", Reads.GetAllChildrenNumber::new);
        group("About this tool");
        add("completion", CompletionCommand::new);
        add("complete", baton -> new CompletionCommand.Complete(baton, this));
        add("version", Version.Show::new);
    }

    private void group(String title) {
        groups.add(new Group(title, new ArrayList<>()));
    }

    private void add(String name, Function<BatonCommand, Object> command) {
        all.put(name, command);
        groups.get(groups.size() - 1).commands().add(name);
    }

    /**
     * {@inheritDoc}
     *
     * <p>If the first word names a command, only that command is registered with the parser, because reading the
     * annotations of all commands takes longer than running most of them.
     */
    @Override
    public CommandLine parser(BatonCommand baton, String... words) {
        CommandLine line = new CommandLine(baton);
        Function<BatonCommand, Object> only = words.length == 0 ? null : all.get(words[0]);
        if (only == null) {
            all.forEach((name, command) -> line.addSubcommand(name, command.apply(baton)));
        } else {
            line.addSubcommand(words[0], only.apply(baton));
        }
        shorten(line);
        listCommandsByTask(line);
        line.setExecutionStrategy(parsed -> runOrShowHelp(baton, parsed));
        line.setOut(out);
        line.setErr(err);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        // Disable @-file expansion, or picocli would replace "@name" with the words in that file, even in znode data
        // and after "lock --".
        line.setExpandAtFiles(false);
        line.setParameterExceptionHandler((failure, wrong) -> {
            CommandLine command = failure.getCommandLine();
            // After a mistyped option, the message quotes the credentials, and it may end up in a build log.
            baton.output().printNote(messageOf(failure).replaceAll("(digest:[^:']*:).*", "$1********'"));
            UnmatchedArgumentException.printSuggestions(failure, command.getErr());
            command.getErr()
                    .print(command.getHelp().synopsisHeading()
                            + command.getHelp().synopsis(0));
            if (command == line) {
                command.getErr().println("Run 'baton --help' to list all commands.");
            }
            command.getErr().flush();
            return ExitCode.USAGE;
        });
        line.setExecutionExceptionHandler((failure, command, parsed) -> report(baton, failure));
        return line;
    }

    /** Prints why a command has failed, and returns the exit code. */
    private static int report(BatonCommand baton, Throwable failure) {
        Throwable reason = Failures.reasonOf(failure);
        baton.output().printNote(Failures.messageOf(reason));
        return ExitCode.of(reason);
    }

    /** Rewords picocli's messages that speak of argument indexes and Java types. */
    private static String messageOf(ParameterException failure) {
        if (failure instanceof UnmatchedArgumentException unmatched && !unmatched.isUnknownOption()) {
            CommandLine command = failure.getCommandLine();
            String word = unmatched.getUnmatched().get(0);
            if (command.getParent() == null) {
                return "Unknown command '" + word + "'.";
            }
            if (command.getSubcommands().isEmpty()
                    || !command.getCommandSpec().positionalParameters().isEmpty()) {
                return "Unexpected argument '" + word + "'.";
            }
            return "Unknown subcommand '" + word + "': expected one of "
                    + String.join(", ", command.getSubcommands().keySet()) + ".";
        }
        return String.valueOf(failure.getMessage())
                .replaceFirst("positional parameter at index \\S+ \\((.+?)\\)", "$1")
                .replaceFirst("is not an? (long|int)$", "is not a valid integer");
    }

    /**
     * Runs the command. For a command that only groups subcommands, such as {@code baton} or {@code baton log}, prints
     * its usage instead.
     */
    private static int runOrShowHelp(BatonCommand baton, ParseResult parsed) {
        Integer helped = CommandLine.executeHelpRequest(parsed);
        if (helped != null) {
            return helped;
        }
        List<CommandLine> path = parsed.asCommandLineList();
        CommandLine last = path.get(path.size() - 1);
        Object command = last.getCommand();
        if (command instanceof Callable<?> || last.getSubcommands().isEmpty()) {
            String problem = baton.settingsProblem();
            if (problem != null) {
                baton.output().printNote(problem);
                return ExitCode.USAGE;
            }
            return new CommandLine.RunLast().execute(parsed);
        }
        // A script that runs just 'baton backup' must not conclude that it has made a backup.
        boolean isBare = parsed.originalArgs().isEmpty();
        last.usage(isBare ? last.getOut() : last.getErr());
        return isBare ? ExitCode.OK : ExitCode.USAGE;
    }

    /** Replaces the flat command list of the top-level help, and moves it ahead of the options. */
    private void listCommandsByTask(CommandLine line) {
        List<String> sections = new ArrayList<>(line.getHelpSectionKeys());
        sections.removeAll(List.of(SECTION_KEY_COMMAND_LIST_HEADING, SECTION_KEY_COMMAND_LIST));
        sections.add(sections.indexOf(SECTION_KEY_DESCRIPTION) + 1, SECTION_KEY_COMMAND_LIST);
        // Change the usage message directly, because the setters of CommandLine would also affect every subcommand.
        line.getCommandSpec().usageMessage().sectionKeys(sections);
        line.getHelpSectionMap().put(SECTION_KEY_COMMAND_LIST, help -> commandList(line, help));
    }

    private String commandList(CommandLine line, Help help) {
        StringBuilder text = new StringBuilder();
        for (Group group : groups) {
            TextTable table = TextTable.forColumns(
                    help.colorScheme(), new Column(16, 2, Overflow.SPAN), new Column(64, 0, Overflow.WRAP));
            for (String name : group.commands()) {
                CommandLine command = line.getSubcommands().get(name);
                if (command != null && !command.getCommandSpec().usageMessage().hidden()) {
                    table.addRowValues(
                            name, command.getCommandSpec().usageMessage().description()[0]);
                }
            }
            text.append(String.format(Locale.ROOT, "%n%s:%n", group.title())).append(table);
        }
        return text.toString();
    }

    /** Makes each command's help list its own options first. */
    private static void shorten(CommandLine line) {
        line.getCommandSpec().usageMessage().sortOptions(false).abbreviateSynopsis(true);
        line.getSubcommands().values().forEach(CommandTable::shorten);
    }

    @Override
    public int run(BatonCommand baton, String... words) {
        try {
            String[] translated = withHelpOption(withOptions(words));
            return parser(baton, translated).execute(translated);
        } catch (OutOfMemoryError e) {
            // Picocli passes only exceptions to the handler.
            return report(baton, e);
        } finally {
            baton.output().endProgress();
        }
    }

    /** Translates {@code help COMMAND} to {@code COMMAND --help}. */
    private static String[] withHelpOption(String[] words) {
        return words.length > 0 && words[0].equals("help")
                ? Stream.concat(Stream.of(words).skip(1), Stream.of("--help")).toArray(String[]::new)
                : words;
    }

    /**
     * Translates the legacy syntax of ZooKeeper's shell, in which a last argument stands for an option: {@code get PATH
     * watch}, {@code delete PATH VERSION} and {@code set PATH DATA VERSION}.
     */
    private static String[] withOptions(String[] words) {
        int path = 1;
        while (path < words.length && words[path].matches("-[sRbx]")) {
            path++;
        }
        int argumentsAfterPath = words.length - path - 1;
        if (argumentsAfterPath < 1 || !words[path].startsWith("/") || words[path + 1].matches("-\\D.*")) {
            return words;
        }
        String last = words[words.length - 1];
        boolean isVersion = last.matches("-1|\\d+");
        String option = switch (words[0]) {
            case "get", "ls", "stat" -> argumentsAfterPath == 1 && last.matches("watch|true|1") ? "-w" : null;
            case "delete" -> argumentsAfterPath == 1 && isVersion ? "-v=" + last : null;
            case "set", "setAcl" -> argumentsAfterPath == 2 && isVersion ? "-v=" + last : null;
            default -> null;
        };
        if (option == null) {
            return words;
        }
        String[] translated = words.clone();
        translated[words.length - 1] = option;
        return translated;
    }
}
