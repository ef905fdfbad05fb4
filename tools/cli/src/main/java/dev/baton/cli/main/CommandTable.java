package dev.baton.cli.main;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.Commands;
import dev.baton.cli.ExitCode;
import dev.baton.cli.backup.AtCommand;
import dev.baton.cli.backup.BackupCommand;
import dev.baton.cli.backup.LogCommand;
import dev.baton.cli.backup.RestoreCommand;
import dev.baton.cli.backup.UndoCommand;
import dev.baton.cli.console.ConsoleCommand;
import dev.baton.cli.doctor.DoctorCommand;
import dev.baton.cli.lock.LockCommand;
import dev.baton.cli.lock.LocksCommand;
import dev.baton.cli.member.LeaderCommand;
import dev.baton.cli.member.MemberCommand;
import dev.baton.cli.member.RestartCommand;
import dev.baton.cli.session.KickCommand;
import dev.baton.cli.session.SessionsCommand;
import dev.baton.cli.shell.CompletionCommand;
import dev.baton.cli.shell.ShellCommand;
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
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.UnmatchedArgumentException;

/** The table of all commands, in the order of the help. */
final class CommandTable implements Commands {
    private final Map<String, Function<BatonCommand, Object>> all = new LinkedHashMap<>();
    private final PrintWriter out;
    private final PrintWriter err;

    CommandTable(PrintWriter out, PrintWriter err) {
        this.out = out;
        this.err = err;
        all.put("status", StatusCommand::new);
        all.put("shell", baton -> new ShellCommand(baton, this));
        all.put("locks", LocksCommand::new);
        all.put("lock", LockCommand::new);
        all.put("sessions", SessionsCommand::new);
        all.put("kick", KickCommand::new);
        all.put("leader", LeaderCommand::new);
        all.put("restart", RestartCommand::new);
        all.put("member", MemberCommand::new);
        all.put("doctor", DoctorCommand::new);
        all.put("digest", DigestCommand::new);
        all.put("backup", BackupCommand::new);
        all.put("restore", RestoreCommand::new);
        all.put("log", LogCommand::new);
        all.put("at", AtCommand::new);
        all.put("undo", UndoCommand::new);
        all.put("console", ConsoleCommand::new);
        all.put("completion", CompletionCommand::new);
        all.put("complete", baton -> new CompletionCommand.Complete(baton, this));
        all.put("find", FindCommand::new);
        all.put("du", DiskUsageCommand::new);
        all.put("export", ExportCommand::new);
        all.put("import", ImportCommand::new);
        all.put("ls", Reads.Ls::new);
        all.put("get", Reads.Get::new);
        all.put("stat", Reads.StatOf::new);
        all.put("create", Writes.Create::new);
        all.put("set", Writes.SetData::new);
        all.put("delete", Writes.Delete::new);
        all.put("deleteall", Writes.DeleteAll::new);
        all.put("getAcl", Reads.GetAcl::new);
        all.put("setAcl", Writes.SetAcl::new);
        all.put("getEphemerals", Reads.GetEphemerals::new);
        all.put("getAllChildrenNumber", Reads.GetAllChildrenNumber::new);
        all.put("sync", Reads.Sync::new);
        all.put("addWatch", Watches.AddWatch::new);
        all.put("removewatches", Watches.RemoveWatches::new);
        all.put("setquota", Quotas.SetQuota::new);
        all.put("listquota", Quotas.ListQuota::new);
        all.put("delquota", Quotas.DelQuota::new);
        all.put("config", Ensemble.Config::new);
        all.put("reconfig", Ensemble.Reconfig::new);
        all.put("whoami", Ensemble.WhoAmI::new);
        all.put("version", Ensemble.ShowVersion::new);
        all.put("addauth", Ensemble.AddAuth::new);
    }

    /**
     * {@inheritDoc}
     *
     * <p>If a word names a command, the parser knows only this one. To read the annotations of all commands takes
     * longer than most commands.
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
        line.setOut(out);
        line.setErr(err);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setParameterExceptionHandler((failure, wrong) -> {
            CommandLine command = failure.getCommandLine();
            String message = command == line
                            && failure instanceof UnmatchedArgumentException unmatched
                            && !unmatched.isUnknownOption()
                    ? "Unknown command '" + unmatched.getUnmatched().get(0) + "'."
                    : failure.getMessage();
            command.getErr().println(message);
            UnmatchedArgumentException.printSuggestions(failure, command.getErr());
            command.getErr()
                    .print(command.getHelp().synopsisHeading()
                            + command.getHelp().synopsis(0));
            if (command == line) {
                command.getErr().println("The option --help lists all commands.");
            }
            command.getErr().flush();
            return ExitCode.USAGE;
        });
        line.setExecutionExceptionHandler((failure, command, parsed) -> {
            baton.endProgress();
            command.getErr().println(Failures.messageOf(failure));
            return Failures.exitCode(failure);
        });
        return line;
    }

    /** Lets the help of each command begin with its own options. */
    private static void shorten(CommandLine line) {
        line.getCommandSpec().usageMessage().sortOptions(false).abbreviateSynopsis(true);
        line.getSubcommands().values().forEach(CommandTable::shorten);
    }

    @Override
    public int run(BatonCommand baton, String... words) {
        try {
            return parser(baton, words).execute(withOptions(words));
        } finally {
            baton.endProgress();
        }
    }

    /** Translates the old forms of ZooKeeper's shell: {@code get PATH watch} and {@code delete PATH VERSION}. */
    private static String[] withOptions(String[] words) {
        if (words.length != 3 || !words[1].startsWith("/")) {
            return words;
        }
        return switch (words[0]) {
            case "get", "ls", "stat" ->
                words[2].matches("watch|true") ? new String[] {words[0], "-w", words[1]} : words;
            case "delete" -> words[2].matches("\\d+") ? new String[] {words[0], "-v", words[2], words[1]} : words;
            default -> words;
        };
    }
}
