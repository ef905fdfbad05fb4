package dev.baton.cli.znode;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.output.Table;
import dev.baton.client.BatonClient;
import dev.baton.data.Stat;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows which subtrees are large. */
@Command(
        name = "du",
        description = {
            "Shows the size of a subtree in znodes and bytes.",
            "Lists the path and each of its children, largest first."
        },
        footer = {"", "Examples:", "  baton du /", "  baton du --depth 2 /jobs"})
public final class DiskUsageCommand extends ZnodeCommand {
    @Parameters(paramLabel = "PATH", arity = "0..1", description = "Default: /.")
    private String path = ZnodePath.ROOT;

    @Option(names = "--depth", paramLabel = "N", description = "How many levels below the path to list. Default: 1.")
    private int depthMax = 1;

    /** The totals of a subtree. */
    private static final class Usage {
        final String path;
        long bytes;
        long znodes;
        long ephemerals;

        Usage(String path) {
            this.path = path;
        }

        void add(Stat stat) {
            bytes += stat.dataLength();
            znodes++;
            ephemerals += stat.ephemeralOwner() == 0 ? 0 : 1;
        }
    }

    public DiskUsageCommand(BatonCommand baton) {
        super(baton);
    }

    @Override
    void run(BatonClient client) throws InterruptedException, IOException {
        Subtree.requireZnode(client, path);
        List<Usage> rows = new ArrayList<>();
        // The rows of the subtrees that contain the current znode, indexed by depth.
        List<Usage> above = new ArrayList<>();
        Subtree subtree = new Subtree(client, path, false);
        subtree.show(baton.output().progress(), "Counting");
        subtree.walk(Subtree.ALL_LEVELS, (node, depth) -> {
            if (depth <= depthMax) {
                above.subList(depth, above.size()).clear();
                above.add(new Usage(node.path()));
                rows.add(above.get(depth));
            }
            above.forEach(usage -> usage.add(node.stat()));
        });
        rows.sort(Comparator.<Usage>comparingLong(usage -> -usage.bytes).thenComparingLong(usage -> -usage.znodes));
        Table<Usage> table = new Table<Usage>()
                .column("BYTES", "bytes", usage -> usage.bytes)
                .column("ZNODES", "znodes", usage -> usage.znodes)
                .column("EPHEMERALS", "ephemerals", usage -> usage.ephemerals)
                .column("PATH", "path", usage -> usage.path);
        baton.printer().print(table, rows);
        subtree.requireComplete();
    }
}
