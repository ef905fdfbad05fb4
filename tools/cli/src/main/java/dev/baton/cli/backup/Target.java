package dev.baton.cli.backup;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.server.backup.PastTree;
import dev.baton.server.backup.Restore;
import dev.baton.server.file.NewHistory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Holds the options that describe a new ensemble, and writes its data directories. */
final class Target {
    @Option(
            names = "--servers",
            paramLabel = "SERVERS",
            description = "All members, as 1=host:2888:3888,2=... Default: one standalone server.")
    private @Nullable String servers;

    @Option(
            names = "--above-token",
            paramLabel = "TOKEN",
            description = "The highest fencing token that your resources have seen: decimal, or hexadecimal with 0x.")
    private String aboveToken = "0";

    @Option(names = "--to", paramLabel = "DIR", required = true, description = "The directory to create.")
    private Path to = Path.of("");

    /**
     * Returns the start of a new history whose fencing tokens are greater than both {@code lastZxid} and the token
     * given on the command line.
     */
    NewHistory historyAfter(long lastZxid) {
        try {
            return NewHistory.after(Math.max(lastZxid, token()), Instant.now());
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCode.USAGE, String.valueOf(e.getMessage()));
        }
    }

    private long token() {
        try {
            long token = aboveToken.startsWith("0x") ? Source.parseZxid(aboveToken) : Long.parseLong(aboveToken);
            if (token >= 0) {
                return token;
            }
        } catch (NumberFormatException e) {
            // Fall through to the usage error below.
        }
        throw new CommandException(
                ExitCode.USAGE,
                "Cannot parse the fencing token '" + aboveToken + "': expected a number from 0 to 2^63 - 1, in decimal"
                        + " or in hexadecimal with 0x.");
    }

    /**
     * Writes the directories, and prints the result and the next steps.
     *
     * @param verb describes the result, as in "Restored 5 znodes"
     */
    void write(BatonCommand baton, PastTree tree, NewHistory history, String verb) throws IOException {
        File directory = to.toFile();
        int copies = servers == null ? 1 : servers.split(",").length;
        baton.output().progress().begin("Writing", copies * tree.snapshotBytes(), () -> bytesIn(directory));
        List<String> lines = List.of();
        if (servers == null) {
            Restore.standalone(tree, to, history);
        } else {
            lines = Restore.ensemble(tree, servers, to, history);
        }
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("zxid", BackupCommand.hex(tree.zxid()));
        object.put("znodes", tree.size());
        object.put("directory", to.toString());
        object.put("tokensAbove", Long.toString(history.zxid()));
        if (servers != null) {
            object.put("servers", lines);
        }
        baton.printer()
                .print(
                        verb + " " + tree.size() + " znodes at " + BackupCommand.hex(tree.zxid()) + " to " + to
                                + ".\nOld sessions cannot be resumed, and fencing tokens will be above "
                                + history.zxid()
                                + ".\nIf a server has a separate dataLogDir, move the version-2 directory in it aside"
                                + " before you start it.\nOtherwise it may replay the old log on top of the new data.",
                        object);
        if (servers != null) {
            baton.output()
                    .printNote("\nCopy each subdirectory to the dataDir of the member with that server"
                            + " ID. Do not start a member\nwithout its directory: empty members can"
                            + " form a quorum of their own. Configure all members with:\n\n"
                            + String.join("\n", lines));
        }
    }

    /** Returns the size of a file, or the total size of all files in a directory tree. */
    private static long bytesIn(File file) {
        File[] entries = file.listFiles();
        return entries == null
                ? file.length()
                : Stream.of(entries).mapToLong(Target::bytesIn).sum();
    }
}
