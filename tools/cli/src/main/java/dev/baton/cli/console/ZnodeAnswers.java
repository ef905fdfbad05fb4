package dev.baton.cli.console;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DeleteOptions;
import dev.baton.client.NodeData;
import dev.baton.data.Acl;
import dev.baton.data.Stat;
import dev.baton.server.admin.contract.Fields;
import dev.baton.server.admin.contract.TextFormat;
import dev.baton.server.admin.contract.ZnodeView;
import dev.baton.server.admin.contract.ZnodeView.Child;
import dev.baton.wire.path.ZnodePath;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads and changes znodes with a client. */
final class ZnodeAnswers {
    /** The maximum number of children whose stats are read, at one request each. The rest are listed by name only. */
    private static final int CHILD_STATS_MAX = 20_000;

    private ZnodeAnswers() {}

    static Map<String, @Nullable Object> znode(BatonClient client, ConsoleRequest request) throws InterruptedException {
        Map<String, String> parameters = request.parameters();
        String path = parameters.getOrDefault("path", "/");
        NodeData node = client.getData(path);
        byte[] data = "false".equals(parameters.get("data")) ? null : node.data();
        List<Child> children = "false".equals(parameters.get("children")) ? null : childrenOf(client, path);
        return Fields.of(
                ZnodeView.of(path, node.stat(), data, client.getAcl(path).acl(), children, 0));
    }

    /** Creates a znode with the ACL of its parent, or sets its data. */
    static Map<String, Object> write(BatonClient client, ConsoleRequest request) {
        String path = request.parameter("path");
        Optional<Stat> stat = unchanged(client, request);
        if (stat.isPresent()) {
            client.setData(path, request.body(), stat.get().version());
        } else {
            client.create(
                    path, request.body(), CreateOptions.DEFAULT.withAcl(aclToCopy(client, ZnodePath.parent(path))));
        }
        return Map.of("path", path);
    }

    private static List<Acl> aclToCopy(BatonClient client, String path) {
        List<Acl> acl = client.getAcl(path).acl();
        // The server replaces password hashes with an x unless the client has the ADMIN permission.
        if (acl.stream()
                .anyMatch(entry ->
                        entry.id().scheme().equals("digest") && entry.id().id().endsWith(":x"))) {
            throw new CommandException(
                    ExitCode.NO_RIGHT, "Copying the ACL of " + path + " requires the ADMIN permission.");
        }
        return acl;
    }

    static Map<String, Object> delete(BatonClient client, ConsoleRequest request) {
        String path = request.parameter("path");
        Stat stat = unchanged(client, request)
                .orElseThrow(() -> new CommandException(ExitCode.NO_ZNODE, "There is no znode " + path + "."));
        client.delete(path, DeleteOptions.DEFAULT.withVersion(stat.version()));
        return Map.of("path", path);
    }

    /** Returns the stat of the znode at {@code path}, provided that its last change is still {@code modified_zxid}. */
    private static Optional<Stat> unchanged(BatonClient client, ConsoleRequest request) {
        String path = request.parameter("path");
        client.sync(path);
        Optional<Stat> stat = client.exists(path);
        if (!TextFormat.hex(stat.map(Stat::mzxid).orElse(0L)).equals(request.parameter("modified_zxid"))) {
            throw new CommandException(
                    ExitCode.FAILED, "Another client has changed " + path + " in the meantime. Nothing was changed.");
        }
        return stat;
    }

    private static List<Child> childrenOf(BatonClient client, String path) throws InterruptedException {
        List<String> names = client.getChildren(path).names().stream().sorted().toList();
        // Since version 3.9.2, Apache ZooKeeper requires the read permission even for a stat.
        Map<String, Optional<Stat>> stats = BulkReads.of(
                        names.subList(0, Math.min(names.size(), CHILD_STATS_MAX)),
                        name -> client.existsAsync(ZnodePath.child(path, name)))
                .found();
        return names.stream()
                .map(name -> stats.getOrDefault(name, Optional.empty())
                        .map(stat -> new Child(name, stat.numChildren(), stat.ephemeralOwner() != 0))
                        .orElse(new Child(name, null, false)))
                .toList();
    }
}
