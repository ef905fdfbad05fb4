package dev.baton.cli.backup;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.output.Printer;
import dev.baton.server.backup.History;
import dev.baton.server.backup.PastTree;
import dev.baton.server.backup.ProgressListener;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select the files to read. */
final class Source {
    private static final int HEX = 16;

    @Option(
            names = "--from",
            paramLabel = "PATH",
            required = true,
            description = "A backup file, or a member's dataDir. The member can keep running.")
    private @Nullable Path from;

    @Option(
            names = "--from-logs",
            paramLabel = "DIR",
            description = "The member's dataLogDir, if it differs from its dataDir.")
    private @Nullable Path logs;

    History open(ProgressListener progress) throws IOException {
        if (from == null) {
            throw new CommandException(ExitCode.USAGE, "Option --from is missing.");
        }
        return History.open(from, logs, progress);
    }

    /** Returns the tree as of the given transaction, and warns if the files show that it is damaged. */
    static PastTree treeAt(BatonCommand baton, History history, long zxid) throws IOException {
        PastTree tree = history.at(zxid);
        if (tree.digestMismatches() > 0) {
            baton.output()
                    .printNote("Warning: the data differs from the digests in the log after " + tree.digestMismatches()
                            + " transactions, so it may be damaged. Compare with the files of another member.");
        }
        return tree;
    }

    /** Returns the options that name the same files in another command, quoted for a shell. */
    String options() {
        return "--from " + Printer.quoted(String.valueOf(from))
                + (logs == null ? "" : " --from-logs " + Printer.quoted(logs.toString()));
    }

    static long parseZxid(String text) {
        try {
            return Long.parseUnsignedLong(text.startsWith("0x") ? text.substring(2) : text, HEX);
        } catch (NumberFormatException e) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "Cannot parse zxid '" + text + "': expected a hexadecimal number such as 0x100000002.");
        }
    }
}
