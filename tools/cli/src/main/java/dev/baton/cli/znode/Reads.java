package dev.baton.cli.znode;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.client.BatonClient;
import dev.baton.client.NodeAcl;
import dev.baton.client.NodeChildren;
import dev.baton.client.NodeData;
import dev.baton.data.Stat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that read znodes. */
public final class Reads {
    private Reads() {}

    /** Prints the children of a znode. */
    @Command(
            name = "ls",
            description = "Lists the children of a znode.",
            footer = {"", "Example:", "  baton ls -R /config"})
    public static final class Ls extends ZnodeCommand {
        @Option(names = "-s", description = "Also print the znode's stat.")
        private boolean stat;

        @Option(names = "-w", description = "Set a one-time watch on the children.")
        private boolean watch;

        @Option(names = "-R", description = "List all descendants with their full paths.")
        private boolean recursive;

        @Parameters(paramLabel = "PATH")
        private String path = "";

        public Ls(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) throws InterruptedException, IOException {
            if (recursive) {
                listRecursively(client);
                return;
            }
            NodeChildren children = client.getChildren(path, watch ? baton.watcher() : null);
            List<String> names = children.names().stream().sorted().toList();
            if (stat) {
                print(names.toString(), "children", names, children.stat());
            } else {
                print(names.toString(), "children", names);
            }
        }

        private void listRecursively(BatonClient client) throws InterruptedException, IOException {
            Subtree subtree = new Subtree(client, path, /* withContent= */ false);
            subtree.show(baton.output().progress(), "Listing " + path);
            List<String> paths = subtree.paths();
            if (paths.isEmpty()) {
                subtree.requireComplete();
                throw new CommandException(ExitCode.NO_ZNODE, "Node does not exist: " + path);
            }
            print(String.join("\n", paths), "paths", paths);
            subtree.requireComplete();
        }
    }

    /** Prints the data of a znode. */
    @Command(
            name = "get",
            description = "Prints the data of a znode.",
            footer = {"", "Example:", "  baton get -s /config/timeout"})
    public static final class Get extends ZnodeCommand {
        @Option(names = "-s", description = "Also print the znode's stat.")
        private boolean stat;

        @Option(names = "-w", description = "Set a one-time watch on the data.")
        private boolean watch;

        @Option(names = "-b", description = "Print the data in base64.")
        private boolean base64;

        @Option(names = "-x", description = "Print the data in hexadecimal.")
        private boolean hex;

        @Parameters(paramLabel = "PATH")
        private String path = "";

        public Get(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) {
            NodeData node = client.getData(path, watch ? baton.watcher() : null);
            String text = text(node.data());
            if (stat) {
                print(text == null ? "null" : text, "data", text, node.stat());
            } else {
                print(text == null ? "null" : text, "data", text);
            }
        }

        private @Nullable String text(byte @Nullable [] data) {
            if (data == null) {
                return null;
            }
            if (base64) {
                return Base64.getEncoder().encodeToString(data);
            }
            return hex ? ZnodeText.hexDump(data) : new String(data, StandardCharsets.UTF_8);
        }
    }

    /** Prints the stat of a znode. */
    @Command(
            name = "stat",
            description = "Prints a znode's versions, timestamps and sizes.",
            footer = {"", "Example:", "  baton stat /config"})
    public static final class StatOf extends ZnodeCommand {
        @Option(names = "-w", description = "Set a one-time watch on the znode.")
        private boolean watch;

        @Parameters(paramLabel = "PATH")
        private String path = "";

        public StatOf(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) {
            Stat stat = client.exists(path, watch ? baton.watcher() : null)
                    .orElseThrow(() -> new CommandException(ExitCode.NO_ZNODE, "Node does not exist: " + path));
            print("", "path", path, stat);
        }
    }

    /** Prints the ACL of a znode. */
    @Command(
            name = "getAcl",
            description = "Prints the ACL of a znode.",
            footer = {"", "Example:", "  baton getAcl /config"})
    public static final class GetAcl extends ZnodeCommand {
        @Option(names = "-s", description = "Also print the znode's stat.")
        private boolean stat;

        @Parameters(paramLabel = "PATH")
        private String path = "";

        public GetAcl(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) {
            NodeAcl node = client.getAcl(path);
            String text = ZnodeText.of(node.acl(), baton.printer());
            if (stat) {
                print(text, "acl", ZnodeText.list(node.acl()), node.stat());
            } else {
                print(text, "acl", ZnodeText.list(node.acl()));
            }
        }
    }

    /** Prints the ephemeral znodes of this session. */
    @Command(
            name = "getEphemerals",
            description = "Lists this session's ephemeral znodes (for the shell).",
            footer = {"", "Example:", "  getEphemerals /services"})
    public static final class GetEphemerals extends ZnodeCommand {
        @Parameters(paramLabel = "PREFIX", arity = "0..1")
        private String prefix = "/";

        public GetEphemerals(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) {
            List<String> paths = client.getEphemerals(prefix).stream().sorted().toList();
            print(paths.toString(), "paths", paths);
        }
    }

    /** Prints the number of a znode's descendants. */
    @Command(
            name = "getAllChildrenNumber",
            description = "Counts the descendants of a znode.",
            footer = {"", "Example:", "  baton getAllChildrenNumber /"})
    public static final class GetAllChildrenNumber extends ZnodeCommand {
        @Parameters(paramLabel = "PATH")
        private String path = "";

        public GetAllChildrenNumber(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) {
            int count = client.countDescendants(path);
            print(Integer.toString(count), "count", count);
        }
    }

    /** Waits until the connected server has caught up with the leader. */
    @Command(
            name = "sync",
            description = "Waits until the server has caught up with the leader.",
            footer = {"", "Example:", "  sync /"})
    public static final class Sync extends ZnodeCommand {
        @Parameters(paramLabel = "PATH")
        private String path = "";

        public Sync(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) {
            client.sync(path);
            print("Sync is OK", "synced", true);
        }
    }
}
