package dev.baton.server.admin;

import dev.baton.data.Acl;
import dev.baton.data.Stat;
import dev.baton.server.admin.contract.Locks;
import dev.baton.server.admin.contract.Locks.Participant;
import dev.baton.server.admin.contract.TextFormat;
import dev.baton.server.admin.contract.ZnodeView;
import dev.baton.server.admin.contract.ZnodeView.Child;
import dev.baton.server.statemachine.OperatorTree;
import dev.baton.server.tree.Znode;
import dev.baton.server.tree.ZnodeLifetime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The {@code znode} and {@code locks} commands, which show znodes. The ACLs determine what the operator may see. */
final class ZnodeCommands {
    /** The maximum total data size of all lock participants. Further participants are listed without their data. */
    private static final long LOCK_DATA_BYTES_MAX = 4 << 20;

    private ZnodeCommands() {}

    /** Reads a znode. Sorting and encoding are left to the supplier, which runs off the event loop. */
    static Supplier<ZnodeView> znode(AdminContext context) {
        context.requireServing();
        OperatorTree tree = context.tree();
        String path = pathOf(context);
        Znode node = tree.find(path);
        if (node == null) {
            throw AdminException.notFound("There is no znode " + path + ".");
        }
        if (!tree.mayRead(node)) {
            throw AdminException.forbidden("The ACL of " + path + " does not allow you to read it.");
        }
        int skipped = skippedOf(context.parameter("skip"));
        List<Child> children = "false".equals(context.parameter("children")) ? null : childrenOf(node, skipped);
        int left = children == null ? 0 : Math.max(0, node.childCount() - skipped - children.size());
        byte[] data = "false".equals(context.parameter("data")) ? null : node.data();
        String found = node.path();
        Stat stat = node.stat();
        List<Acl> acl = tree.aclOf(node);
        return () -> ZnodeView.of(found, stat, data, acl, children, left);
    }

    private static int skippedOf(@Nullable String text) {
        if (text != null && !text.matches("\\d{1,9}")) {
            throw AdminException.badRequest(
                    "Parameter skip: '" + text + "' is invalid. Expected the number of children to skip.");
        }
        return text == null ? 0 : Integer.parseInt(text);
    }

    /** Returns the request's {@code path} parameter. */
    static String pathOf(AdminContext context) {
        String path = context.parameter("path");
        if (path == null || !path.startsWith("/")) {
            throw AdminException.badRequest(
                    "Parameter path is missing or invalid. Expected a znode path, for example /config.");
        }
        return path;
    }

    /** Returns one page of the children. Reading each child is slow, because they are scattered across the heap. */
    private static List<Child> childrenOf(Znode node, int skipped) {
        List<Znode> all = new ArrayList<>(node.childCount());
        node.forEachChild(all::add);
        List<Znode> shown =
                all.stream().skip(skipped).limit(AdminContext.ENTRIES_MAX).toList();
        AdminContext.requireSmall(
                shown.stream().mapToLong(child -> child.name().length()).sum(), "names of the children");
        return shown.stream()
                .map(child -> new Child(child.name(), child.childCount(), child.lifetime() == ZnodeLifetime.EPHEMERAL))
                .toList();
    }

    /** Reads all ephemeral sequential znodes whose parents the operator may read. The supplier sorts them. */
    static Supplier<Locks> locks(AdminContext context) {
        context.requireServing();
        context.requireFew(context.view().serverStats().ephemeralCount(), "ephemeral znodes");
        AdminContext.requireSmall(context.view().ephemeralPathBytes(), "paths of the ephemeral znodes");
        OperatorTree tree = context.tree();
        List<Znode> ephemerals = new ArrayList<>();
        tree.forEachEphemeral(ephemerals::add);
        Map<String, List<Participant>> byParent = new HashMap<>();
        Map<String, String> childrenZxids = new HashMap<>();
        long dataBytes = 0;
        int hidden = 0;
        for (Znode node : ephemerals) {
            Znode parent = node.parent();
            if (parent == null || !Locks.isSequential(node.name())) {
                continue;
            }
            if (!tree.mayRead(parent)) {
                hidden++;
            } else {
                dataBytes += node.dataLength();
                boolean shown = dataBytes <= LOCK_DATA_BYTES_MAX && tree.mayRead(node);
                String path = parent.path();
                childrenZxids.computeIfAbsent(
                        path, key -> TextFormat.hex(parent.stat().pzxid()));
                byParent.computeIfAbsent(path, key -> new ArrayList<>())
                        .add(Participant.of(node.name(), node.stat(), shown ? node.data() : null));
            }
        }
        int left = hidden;
        return () -> Locks.of(byParent, childrenZxids, left);
    }
}
