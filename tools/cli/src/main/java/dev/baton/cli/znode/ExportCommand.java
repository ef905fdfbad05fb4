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
            "Prints a znode and all below it for baton import: one JSON object in each line, with data and ACL.",
            "Leaves out ephemeral znodes and /zookeeper. Clients can change znodes meanwhile.",
            "Servers show containers and znodes with a time to live as persistent. 'baton at' exports their kinds, too."
        },
        footer = {"", "Example:", "  baton export /config > config.ndjson"})
public final class ExportCommand extends ZnodeCommand {
    @Parameters(paramLabel = "PATH")
    private String path = "";

    @Option(names = "--no-acl", description = "Leave out the ACLs. An import then creates znodes that are open to all.")
    private boolean noAcl;

    public ExportCommand(BatonCommand baton) {
        super(baton);
    }

    @Override
    void run(BatonClient client) throws InterruptedException, IOException {
        Subtree.requireZnode(client, path);
        ExportFile.Writer file =
                new ExportFile.Writer(baton, !noAcl, !baton.chroot().isEmpty());
        Subtree subtree = new Subtree(client, path, true);
        if (!baton.printer().isTerminal()) {
            subtree.show(baton.progress(), "Exporting");
        }
        subtree.walk(Subtree.ALL_LEVELS, (node, depth) -> {
            if (!noAcl && node.owner() == 0 && node.acl().stream().anyMatch(ExportCommand::isMasked)) {
                throw new CommandException(
                        ExitCode.NO_RIGHT,
                        "The server hides the hashes in the ACL of " + node.path()
                                + ". Give an identity that may change this ACL with --auth, or add --no-acl.");
            }
            file.add(node);
        });
        subtree.requireComplete();
        file.end();
    }

    /** Returns whether the server has replaced a hash. No client could use an imported znode with this entry. */
    private static boolean isMasked(Acl entry) {
        return entry.id().scheme().equals("digest") && entry.id().id().endsWith(":x");
    }
}
