package dev.baton.cli.backup;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.server.backup.History;
import dev.baton.server.file.NewHistory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the data directories of a new ensemble. */
@Command(
        name = "restore",
        description = {
            "Creates data directories for a new ensemble from a backup.",
            "The running ensemble is not affected. Both Baton and Apache ZooKeeper can start from the new directories.",
            "Sessions and ephemeral znodes are dropped. The new epoch is higher, so fencing tokens keep increasing."
        },
        footer = {
            "",
            "Example:",
            "  baton restore /backups/baton-20261220-130000.zip --at 2026-12-20T12:30Z \\",
            "      --servers 1=zk1:2888:3888,2=zk2:2888:3888,3=zk3:2888:3888 --to /restored"
        })
public final class RestoreCommand implements Callable<Integer> {
    private final BatonCommand baton;

    @Parameters(paramLabel = "FILE|DIR", description = "A backup file, or a member's dataDir.")
    private @Nullable Path from;

    @Option(
            names = "--from-logs",
            paramLabel = "DIR",
            description = "The member's dataLogDir, if it differs from its dataDir.")
    private @Nullable Path logs;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description = "The point in time to restore. Default: the latest. " + Moment.HELP)
    private @Nullable String at;

    @Option(names = "--zxid", paramLabel = "ZXID", description = "The last transaction to restore, instead of --at.")
    private @Nullable String zxid;

    @Mixin
    private Target target = new Target();

    public RestoreCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws IOException {
        if (from == null) {
            throw new CommandException(ExitCode.USAGE, "Specify the backup file or data directory to restore from.");
        }
        if (at != null && zxid != null) {
            throw new CommandException(ExitCode.USAGE, "Options --at and --zxid are mutually exclusive.");
        }
        Moment moment = at == null ? null : Moment.parse(baton, at);
        try (History history = History.open(from, logs, baton.output().progress())) {
            long last = history.range().lastZxid();
            long wanted = zxid != null ? Source.parseZxid(zxid) : moment != null ? moment.zxidIn(history) : last;
            String gap = moment == null ? null : moment.gapIn(history);
            if (gap != null) {
                baton.output().printNote("Warning: " + gap + " Compare with the files of another member.");
            }
            NewHistory next = target.historyAfter(last);
            target.write(baton, Source.treeAt(baton, history, wanted), next, "Restored");
            return ExitCode.OK;
        }
    }
}
