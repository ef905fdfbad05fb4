package dev.baton.cli.znode;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.Confirmation;
import dev.baton.cli.ExitCode;
import dev.baton.cli.Interval;
import dev.baton.cli.Pipeline;
import dev.baton.cli.output.OutputFormat;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DeleteOptions;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NotEmptyException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.data.Stat;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that change znodes. */
public final class Writes {
    private Writes() {}

    /** Creates a znode. */
    @Command(
            name = "create",
            description = "Creates a znode.",
            footer = {"", "Example:", "  baton create -p -s /jobs/job- data"})
    public static final class Create extends ZnodeCommand {
        @Option(names = "-s", description = "Sequential: append an increasing number to the name.")
        private boolean sequential;

        @Option(names = "-e", description = "Ephemeral: delete the znode when this session closes or expires.")
        private boolean ephemeral;

        @Option(names = "-c", description = "Container: delete the znode once its last child is deleted.")
        private boolean container;

        @Option(names = "-p", description = "Create missing parents as containers.")
        private boolean parents;

        @Option(
                names = "-t",
                paramLabel = "TTL",
                converter = Interval.Millis.class,
                description =
                        "Delete the znode once it has no children and is unchanged for this long: milliseconds, or a duration such as 5m.")
        private @Nullable Duration ttl;

        @Parameters(paramLabel = "PATH", index = "0")
        private String path = "";

        @Parameters(paramLabel = "DATA", index = "1", arity = "0..1")
        private @Nullable String data;

        @Parameters(paramLabel = "ACL", index = "2", arity = "0..1", description = "For example world:anyone:r.")
        private @Nullable String acl;

        public Create(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) {
            CreateOptions options = CreateOptions.of(mode());
            if (parents) {
                options = options.withParents();
            }
            if (ttl != null) {
                options = options.withTtl(ttl);
            }
            if (acl != null) {
                options = options.withAcl(ZnodeText.parseAcl(acl));
            }
            byte[] bytes = data == null ? null : data.getBytes(StandardCharsets.UTF_8);
            String created = client.create(path, bytes, options).path();
            if (baton.printer().format() == OutputFormat.TABLE) {
                // ZooKeeper's shell prints this to standard error too.
                baton.output().printNote("Created " + created);
            } else {
                print("", "path", created);
            }
        }

        private CreateMode mode() {
            if ((ephemeral ? 1 : 0) + (container ? 1 : 0) + (ttl == null ? 0 : 1) > 1 || container && sequential) {
                throw new CommandException(
                        ExitCode.USAGE,
                        "Options -e, -c and -t are mutually exclusive, and -c cannot be combined with -s.");
            }
            if (container) {
                return CreateMode.CONTAINER;
            }
            if (ttl != null) {
                return sequential ? CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL : CreateMode.PERSISTENT_WITH_TTL;
            }
            if (ephemeral) {
                return sequential ? CreateMode.EPHEMERAL_SEQUENTIAL : CreateMode.EPHEMERAL;
            }
            return sequential ? CreateMode.PERSISTENT_SEQUENTIAL : CreateMode.PERSISTENT;
        }
    }

    /** Replaces the data of a znode. */
    @Command(
            name = "set",
            description = "Replaces the data of a znode.",
            footer = {"", "Example:", "  baton set -v 3 /config/timeout 500"})
    public static final class SetData extends ZnodeCommand {
        @Option(names = "-s", description = "Also print the znode's new stat.")
        private boolean stat;

        @Option(names = "-v", paramLabel = "VERSION", description = "Fail unless the data has this version.")
        private int version = BatonClient.ANY_VERSION;

        @Option(names = "-b", description = "DATA is base64-encoded.")
        private boolean base64;

        @Parameters(paramLabel = "PATH", index = "0")
        private String path = "";

        @Parameters(paramLabel = "DATA", index = "1")
        private String data = "";

        public SetData(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) {
            // Strip whitespace, because the base64 tool wraps long lines. The MIME decoder is not an option, because it
            // silently skips invalid characters too.
            byte[] bytes = base64
                    ? Base64.getDecoder().decode(data.replaceAll("\\s", ""))
                    : data.getBytes(StandardCharsets.UTF_8);
            Stat after = client.setData(path, bytes, version);
            if (stat || baton.printer().format() != OutputFormat.TABLE) {
                print("", "path", path, after);
            }
        }
    }

    /** Deletes a znode without children. */
    @Command(
            name = "delete",
            description = "Deletes a znode that has no children.",
            footer = {"", "Example:", "  baton delete /config/timeout"})
    public static final class Delete extends ZnodeCommand {
        @Option(names = "-v", paramLabel = "VERSION", description = "Fail unless the data has this version.")
        private int version = BatonClient.ANY_VERSION;

        @Option(names = "--dry-run", description = "Check that the znode exists without deleting it.")
        private boolean dryRun;

        @Parameters(paramLabel = "PATH")
        private String path = "";

        public Delete(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) {
            if (dryRun) {
                client.getChildren(path);
                print("Would delete 1 znode.", "count", 1);
            } else {
                client.delete(path, DeleteOptions.DEFAULT.withVersion(version));
            }
        }
    }

    /** Deletes a znode and its descendants. */
    @Command(
            name = "deleteall",
            aliases = "rmr",
            description = "Deletes a znode and all its descendants.",
            footer = {"", "Example:", "  baton deleteall --dry-run /old"})
    public static final class DeleteAll extends ZnodeCommand {
        @Option(names = "-b", paramLabel = "SIZE", description = "Ignored. Accepted for compatibility with zkCli.")
        @SuppressWarnings("UnusedVariable") // ignored, since the client chooses the batch size itself
        private int batchSize;

        @Option(names = "--dry-run", description = "Count the znodes without deleting them.")
        private boolean dryRun;

        @Option(names = "--yes", description = Confirmation.YES_IF_LARGE_HELP)
        private boolean yes;

        @Parameters(paramLabel = "PATH")
        private String path = "";

        public DeleteAll(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) throws InterruptedException, IOException {
            if (dryRun) {
                int count = client.countDescendants(path) + 1;
                print("Would delete " + count + " znodes.", "count", count);
                return;
            }
            // Listing the children also makes the command fail on a missing path, which the operator has probably
            // mistyped.
            List<String> children = client.getChildren(path).names();
            List<String> roots = path.equals(ZnodePath.ROOT)
                    ? children.stream()
                            .filter(child -> !child.equals("zookeeper"))
                            .map(child -> ZnodePath.child(path, child))
                            .toList()
                    : List.of(path);
            // List everything first, so that nothing is deleted before the operator has seen the total.
            Map<String, List<OpRequest>> deletions = new LinkedHashMap<>();
            for (String root : roots) {
                deletions.put(root, list(client, root));
            }
            long count = deletions.values().stream().mapToLong(List::size).sum();
            baton.confirmation().requireIfLarge(yes, count, "Delete " + count + " znodes at and below " + path + "?");
            for (Map.Entry<String, List<OpRequest>> subtree : deletions.entrySet()) {
                delete(client, subtree.getKey(), subtree.getValue());
            }
        }

        private List<OpRequest> list(BatonClient client, String root) throws InterruptedException, IOException {
            Deque<OpRequest> childrenFirst = new ArrayDeque<>();
            Subtree subtree = new Subtree(client, root, false);
            subtree.show(baton.output().progress(), "Listing " + root);
            subtree.walk(
                    Subtree.ALL_LEVELS,
                    (node, depth) -> childrenFirst.push(
                            new dev.baton.wire.op.Delete.Request(node.path(), BatonClient.ANY_VERSION)));
            subtree.requireComplete();
            return List.copyOf(childrenFirst);
        }

        private void delete(BatonClient client, String root, List<OpRequest> childrenFirst)
                throws InterruptedException {
            try {
                BulkWriter.send(client, childrenFirst, baton.output().progress(), "Deleting " + root);
            } catch (NoNodeException | NotEmptyException | OutcomeUnknownException e) {
                // Another client is changing the subtree, or a reply was lost. Fall back to the client, which retries
                // but reports no progress.
                baton.output().progress().begin("Deleting the rest of " + root);
                client.delete(root, DeleteOptions.DEFAULT.withChildren());
            }
        }
    }

    /** Replaces the ACL of a znode. */
    @Command(
            name = "setAcl",
            description = "Replaces the ACL of a znode.",
            footer = {"", "Example:", "  baton setAcl /config world:anyone:r,digest:admin:HASH:cdrwa"})
    public static final class SetAcl extends ZnodeCommand {
        @Option(names = "-s", description = "Also print the znode's new stat.")
        private boolean stat;

        @Option(names = "-v", paramLabel = "VERSION", description = "Fail unless the ACL has this version.")
        private int version = BatonClient.ANY_VERSION;

        @Option(names = "-R", description = "Also apply the ACL to all descendants.")
        private boolean recursive;

        @Option(names = "--yes", description = Confirmation.YES_IF_LARGE_HELP)
        private boolean yes;

        @Parameters(paramLabel = "PATH", index = "0")
        private String path = "";

        @Parameters(paramLabel = "ACL", index = "1")
        private String acl = "";

        public SetAcl(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) throws InterruptedException, IOException {
            if (recursive && !yes) {
                AtomicLong count = new AtomicLong();
                new Subtree(client, path, false).walk(Subtree.ALL_LEVELS, (node, depth) -> count.incrementAndGet());
                baton.confirmation()
                        .requireIfLarge(
                                false,
                                count.get(),
                                "Replace the ACLs of " + count + " znodes at and below " + path + "?");
            }
            List<Acl> entries = ZnodeText.parseAcl(acl);
            if (recursive) {
                changeDescendants(client, entries);
            }
            Stat after = client.setAcl(path, entries, version);
            if (stat || baton.printer().format() != OutputFormat.TABLE) {
                print("", "path", path, after);
            }
        }

        private void changeDescendants(BatonClient client, List<Acl> entries) throws InterruptedException, IOException {
            NavigableMap<Integer, List<String>> levels = new TreeMap<>();
            Subtree subtree = new Subtree(client, path, false);
            subtree.show(baton.output().progress(), "Listing " + path);
            subtree.walk(
                    Subtree.ALL_LEVELS,
                    (node, depth) -> levels.computeIfAbsent(depth, absent -> new ArrayList<>())
                            .add(node.path()));
            subtree.requireComplete();
            baton.output().progress().begin("Changing the ACLs below " + path);
            // Finish the deeper levels first, so that the operator can still list the rest of the tree after a failure.
            for (List<String> level : levels.tailMap(0, false).descendingMap().values()) {
                Pipeline.forEach(level, at -> client.setAclAsync(at, entries, version), (at, reply) -> {
                    try {
                        reply.get();
                    } catch (NoNodeException e) {
                        // Another client has deleted this znode in the meantime.
                    }
                });
            }
        }
    }
}
