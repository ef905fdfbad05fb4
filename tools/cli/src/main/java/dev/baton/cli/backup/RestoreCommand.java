package dev.baton.cli.backup;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.server.backup.History;
import dev.baton.server.backup.PastTree;
import dev.baton.server.backup.Restore;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the data directories of a new ensemble. */
@Command(
        name = "restore",
        description = {
            "Writes the data directories of a new ensemble from a backup, or from the dataDir of a member.",
            "The running ensemble does not change. Servers of Baton and of Apache ZooKeeper start on the directories.",
            "The epoch is higher than before, so fencing tokens keep growing."
        },
        footer = {
            "",
            "Example:",
            "  baton restore /backups/baton-20261220-130000.zip --at 2026-12-20T12:30Z \\",
            "      --servers 1=zk1:2888:3888,2=zk2:2888:3888,3=zk3:2888:3888 --to /restored"
        })
public final class RestoreCommand implements Callable<Integer> {
    private final BatonCommand baton;

    @Parameters(paramLabel = "FILE|DIR", description = "A backup, or the dataDir of a member.")
    private @Nullable Path from;

    @Option(names = "--from-logs", paramLabel = "DIR", description = "The dataLogDir, if it is another directory.")
    private @Nullable Path logs;

    @Option(names = "--at", paramLabel = "TIME", description = "The last moment to restore. Default: the end.")
    private @Nullable String at;

    @Option(names = "--zxid", paramLabel = "ZXID", description = "The last transaction to restore, instead of --at.")
    private @Nullable String zxid;

    @Option(
            names = "--servers",
            paramLabel = "SERVERS",
            description = "All members, as 1=host:2888:3888,2=... Without this option: one standalone server.")
    private @Nullable String servers;

    @Option(names = "--to", paramLabel = "DIR", required = true, description = "A new directory.")
    private @Nullable Path to;

    public RestoreCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws IOException {
        if (from == null || to == null) {
            throw new CommandException(ExitCode.USAGE, "The command needs a backup and option --to.");
        }
        if (at != null && zxid != null) {
            throw new CommandException(ExitCode.USAGE, "Options --at and --zxid exclude each other.");
        }
        try (History history = History.open(from, logs, baton.progress())) {
            long last = history.range().lastZxid();
            long wanted =
                    zxid != null ? Source.parseZxid(zxid) : at != null ? history.zxidAt(Source.parseTime(at)) : last;
            String gap = at == null ? null : Source.gapBefore(history, at);
            if (gap != null) {
                baton.printNote("Warning: " + gap + " Compare with the files of another member.");
            }
            PastTree tree = history.at(wanted);
            long epoch = Restore.epochAfter(last, Instant.now());
            Map<String, Object> object = new LinkedHashMap<>();
            object.put("zxid", BackupCommand.hex(wanted));
            object.put("znodes", tree.size());
            object.put("directory", to.toString());
            String done = "Restored " + tree.size() + " znodes at " + BackupCommand.hex(wanted) + " to " + to + ".";
            File directory = to.toFile();
            int copies = servers == null ? 1 : servers.split(",").length;
            baton.progress().begin("Writing", copies * tree.snapshotBytes(), () -> bytesIn(directory));
            if (servers == null) {
                Restore.standalone(tree, to, epoch);
                baton.printer().print(done, object);
                return ExitCode.OK;
            }
            List<String> lines = Restore.ensemble(tree, servers, to, epoch);
            object.put("servers", lines);
            baton.printer().print(done, object);
            baton.printNote(
                    "\nCopy each subdirectory to the member with this number, as its dataDir. Start no member without its"
                            + "\ndirectory: members without data can form a quorum without the restored ones. Configure all with:\n\n"
                            + String.join("\n", lines));
            return ExitCode.OK;
        }
    }

    /** Returns the length of a file, or of all files below a directory. */
    private static long bytesIn(File file) {
        File[] entries = file.listFiles();
        return entries == null
                ? file.length()
                : Stream.of(entries).mapToLong(RestoreCommand::bytesIn).sum();
    }
}
