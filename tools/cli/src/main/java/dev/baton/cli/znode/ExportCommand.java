package dev.baton.cli.znode;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.client.BatonClient;
import dev.baton.data.Acl;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints a subtree in the format of {@link ExportFile}. */
@Command(
        name = "export",
        description = {
            "Exports a subtree as JSON for 'baton import'.",
            "Prints one JSON object per line, with the znode's data and ACL.",
            "Omits ephemeral znodes and /zookeeper. The export is not atomic, so it may include only some concurrent writes.",
            "Containers and TTL znodes are exported as persistent. 'baton at' preserves their types."
        },
        footer = {"", "Example:", "  baton export /config > config.ndjson"})
public final class ExportCommand extends ZnodeCommand {
    @Parameters(paramLabel = "PATH")
    private String path = "";

    @Option(
            names = "--no-acl",
            description = "Omit the ACLs. Importing the file then creates znodes that are open to everyone.")
    private boolean noAcl;

    public ExportCommand(BatonCommand baton) {
        super(baton);
    }

    @Override
    void run(BatonClient client) throws InterruptedException, IOException {
        Subtree.requireZnode(client, path);
        ExportFile.Writer file =
                new ExportFile.Writer(baton, !noAcl, !baton.access().chroot().isEmpty());
        Subtree subtree = new Subtree(client, path, true);
        if (!baton.printer().isTerminal()) {
            subtree.show(baton.output().progress(), "Exporting");
        }
        subtree.walk(Subtree.ALL_LEVELS, (node, depth) -> {
            if (!noAcl && node.owner() == 0 && node.acl().stream().anyMatch(ExportCommand::isMasked)) {
                throw new CommandException(
                        ExitCode.NO_RIGHT,
                        "The server hides the hashes in the ACL of " + node.path()
                                + ". Use --auth with credentials that have the admin permission on it,"
                                + " or add --no-acl.");
            }
            file.add(node);
        });
        subtree.requireComplete();
        file.end();
    }

    /**
     * Returns whether the server has masked the entry's hash. No client could access a znode imported with this entry.
     */
    private static boolean isMasked(Acl entry) {
        return entry.id().scheme().equals("digest") && entry.id().id().endsWith(":x");
    }
}
