package dev.baton.server.admin;

import dev.baton.data.Acl;
import dev.baton.data.Stat;
import dev.baton.server.statemachine.OperatorTree;
import dev.baton.server.tree.Znode;
import dev.baton.server.tree.ZnodeLifetime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The {@code znode} and {@code locks} commands, which show znodes. The ACLs determine what the operator may see. */
final class ZnodeCommands {
    /** The number of digits that the server appends to the name of a sequential znode. */
    private static final int SEQUENCE_DIGITS = 10;

    /** The maximum total data size of all lock participants. Further participants are listed without their data. */
    private static final long LOCK_DATA_BYTES_MAX = 4 << 20;

    private static final Comparator<Child> BY_NAME = Comparator.comparing(Child::name);

    private ZnodeCommands() {}

    /**
     * A znode as shown to an operator.
     *
     * @param lastZxid the last transaction that this server has applied
     * @param data the znode's data, or null if it has none or the data was not requested
     * @param children one page of children, or null if they were not requested
     * @param skipped the number of children that precede this page
     */
    record View(
            String path,
            long lastZxid,
            Stat stat,
            byte @Nullable [] data,
            List<Acl> acl,
            @Nullable List<Child> children,
            int skipped) {}

    /** An entry in a znode's list of children. */
    private record Child(String name, int childCount, boolean ephemeral) {}

    /**
     * A participant in a queue of ephemeral sequential znodes.
     *
     * @param data the znode's data, or null if the operator may not read it, or if there is too much data
     * @param childrenZxid the last transaction that added or removed a child of the parent
     */
    record Participant(String parent, long childrenZxid, String name, Stat stat, byte @Nullable [] data) {
        private String sequence() {
            return name.substring(name.length() - SEQUENCE_DIGITS);
        }
    }

    static View znode(AdminContext context) {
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
        boolean children = !"false".equals(context.parameter("children"));
        int skipped = skippedOf(context.parameter("skip"));
        return new View(
                node.path(),
                tree.lastZxid(),
                node.stat(),
                "false".equals(context.parameter("data")) ? null : node.data(),
                tree.aclOf(node),
                children ? childrenOf(node, skipped) : null,
                skipped);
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

    static JsonObject json(View view) {
        List<Child> children = view.children();
        return new JsonObject()
                .with("path", view.path())
                .with("last_zxid", TextFormat.hex(view.lastZxid()))
                .withAll(statJson(view.stat()))
                .with("data", text(view.data()))
                .with("acl", view.acl().stream().map(ZnodeCommands::aclJson).toList())
                .with(
                        "children",
                        children == null
                                ? null
                                : children.stream()
                                        .sorted(BY_NAME)
                                        .map(ZnodeCommands::childJson)
                                        .toList())
                .with(
                        "children_left",
                        children == null
                                ? null
                                : Math.max(0, view.stat().numChildren() - view.skipped() - children.size()));
    }

    private static JsonObject statJson(Stat stat) {
        return new JsonObject()
                .with("created_zxid", TextFormat.hex(stat.czxid()))
                .with("modified_zxid", TextFormat.hex(stat.mzxid()))
                .with("children_zxid", TextFormat.hex(stat.pzxid()))
                .with("created", stat.ctime())
                .with("modified", stat.mtime())
                .with("version", stat.version())
                .with("children_version", stat.cversion())
                .with("acl_version", stat.aversion())
                .with("session_id", stat.ephemeralOwner() == 0 ? null : TextFormat.hex(stat.ephemeralOwner()))
                .with("data_length", stat.dataLength())
                .with("child_count", stat.numChildren());
    }

    static JsonObject aclJson(Acl acl) {
        return new JsonObject()
                .with("scheme", acl.id().scheme())
                .with("id", acl.id().id())
                .with("perms", acl.perms());
    }

    private static JsonObject childJson(Child child) {
        return new JsonObject()
                .with("name", child.name())
                .with("child_count", child.childCount())
                .with("ephemeral", child.ephemeral());
    }

    /** Returns the data encoded in Base64, or null if there is none. */
    static @Nullable String text(byte @Nullable [] data) {
        return data == null ? null : Base64.getEncoder().encodeToString(data);
    }

    /** @param hidden the number of participants whose parents the operator may not read */
    record Participants(List<Participant> shown, int hidden) {}

    /** Returns all ephemeral sequential znodes whose parents the operator may read. */
    static Participants participants(AdminContext context) {
        context.requireServing();
        context.requireFew(context.view().serverStats().ephemeralCount(), "ephemeral znodes");
        AdminContext.requireSmall(context.view().ephemeralPathBytes(), "paths of the ephemeral znodes");
        OperatorTree tree = context.tree();
        List<Znode> ephemerals = new ArrayList<>();
        tree.forEachEphemeral(ephemerals::add);
        List<Participant> participants = new ArrayList<>();
        long dataBytes = 0;
        int hidden = 0;
        for (Znode node : ephemerals) {
            Znode parent = node.parent();
            if (parent == null || !isSequential(node.name())) {
                continue;
            }
            if (!tree.mayRead(parent)) {
                hidden++;
            } else {
                dataBytes += node.dataLength();
                boolean shown = dataBytes <= LOCK_DATA_BYTES_MAX && tree.mayRead(node);
                participants.add(new Participant(
                        parent.path(), parent.stat().pzxid(), node.name(), node.stat(), shown ? node.data() : null));
            }
        }
        return new Participants(participants, hidden);
    }

    private static boolean isSequential(String name) {
        int start = name.length() - SEQUENCE_DIGITS;
        return start >= 0 && name.chars().skip(start).allMatch(c -> c >= '0' && c <= '9');
    }

    /** Returns the participants grouped by parent znode, and ordered by sequence number. */
    static JsonObject locksJson(Participants participants) {
        Map<String, List<Participant>> byParent = new TreeMap<>();
        participants
                .shown()
                .forEach(one -> byParent.computeIfAbsent(one.parent(), key -> new ArrayList<>())
                        .add(one));
        List<JsonObject> locks = new ArrayList<>();
        byParent.forEach((parent, queue) -> {
            queue.sort(Comparator.comparing(Participant::sequence));
            locks.add(new JsonObject()
                    .with("path", parent)
                    .with("children_zxid", TextFormat.hex(queue.get(0).childrenZxid()))
                    .with(
                            "participants",
                            queue.stream().map(ZnodeCommands::participantJson).toList()));
        });
        return new JsonObject().with("locks", locks).with("participants_left", participants.hidden());
    }

    private static JsonObject participantJson(Participant one) {
        return new JsonObject()
                .with("name", one.name())
                .with("session_id", TextFormat.hex(one.stat().ephemeralOwner()))
                .with("fencing_token", TextFormat.hex(one.stat().czxid()))
                .with("created", one.stat().ctime())
                .with("data", text(one.data()));
    }
}
