package dev.baton.cli.console;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DeleteOptions;
import dev.baton.client.NodeData;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.data.Acl;
import dev.baton.data.Stat;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and changes znodes and locks with a client. Reads are answered in the format of the admin commands. */
final class ZnodeAnswers {
    private static final int SEQUENCE_DIGITS = 10;
    private static final Pattern SEQUENTIAL = Pattern.compile(".*[0-9]{" + SEQUENCE_DIGITS + "}");
    private static final int PARTICIPANTS_MAX = 1_000;

    /** The maximum number of children whose stats are read, at one request each. The rest are listed by name only. */
    private static final int CHILD_STATS_MAX = 20_000;

    /** The number of stat requests that are in flight at a time. */
    private static final int BATCH_SIZE = 200;

    private ZnodeAnswers() {}

    static Map<String, @Nullable Object> znode(BatonClient client, ConsoleRequest request) throws InterruptedException {
        Map<String, String> parameters = request.parameters();
        String path = parameters.getOrDefault("path", "/");
        NodeData node = client.getData(path);
        Stat stat = node.stat();
        Map<String, @Nullable Object> answer = new LinkedHashMap<>();
        answer.put("path", path);
        answer.put("created_zxid", hex(stat.czxid()));
        answer.put("modified_zxid", hex(stat.mzxid()));
        answer.put("children_zxid", hex(stat.pzxid()));
        answer.put("created", stat.ctime());
        answer.put("modified", stat.mtime());
        answer.put("version", stat.version());
        answer.put("session_id", stat.ephemeralOwner() == 0 ? null : hex(stat.ephemeralOwner()));
        answer.put("data_length", stat.dataLength());
        answer.put("child_count", stat.numChildren());
        answer.put("data", "false".equals(parameters.get("data")) ? null : encoded(node.data()));
        answer.put(
                "acl",
                client.getAcl(path).acl().stream().map(ZnodeAnswers::aclOf).toList());
        answer.put("children", "false".equals(parameters.get("children")) ? null : childrenOf(client, path));
        answer.put("children_left", 0);
        return answer;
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
        if (!hex(stat.map(Stat::mzxid).orElse(0L)).equals(request.parameter("modified_zxid"))) {
            throw new CommandException(
                    ExitCode.FAILED, "Another client has changed " + path + " in the meantime. Nothing was changed.");
        }
        return stat;
    }

    private static List<Map<String, @Nullable Object>> childrenOf(BatonClient client, String path)
            throws InterruptedException {
        List<String> names = client.getChildren(path).names().stream().sorted().toList();
        Map<String, Stat> stats = statsOf(client, path, names.subList(0, Math.min(names.size(), CHILD_STATS_MAX)));
        List<Map<String, @Nullable Object>> children = new ArrayList<>();
        for (String name : names) {
            Stat stat = stats.get(name);
            Map<String, @Nullable Object> child = new LinkedHashMap<>();
            child.put("name", name);
            child.put("child_count", stat == null ? null : (Integer) stat.numChildren());
            child.put("ephemeral", stat != null && stat.ephemeralOwner() != 0);
            children.add(child);
        }
        return children;
    }

    /**
     * Returns the children's stats by name. Omits children that no longer exist, or whose stat the server does not
     * reveal.
     */
    private static Map<String, Stat> statsOf(BatonClient client, String parent, List<String> names)
            throws InterruptedException {
        Map<String, Stat> stats = new LinkedHashMap<>();
        for (int start = 0; start < names.size(); start += BATCH_SIZE) {
            List<String> batch = names.subList(start, Math.min(names.size(), start + BATCH_SIZE));
            List<CompletableFuture<Optional<Stat>>> replies = batch.stream()
                    .map(name -> client.existsAsync(ZnodePath.child(parent, name)))
                    .toList();
            for (int i = 0; i < batch.size(); i++) {
                String name = batch.get(i);
                try {
                    replies.get(i).get().ifPresent(stat -> stats.put(name, stat));
                } catch (ExecutionException e) {
                    // Since version 3.9.2, Apache ZooKeeper requires the read permission even for a stat.
                    if (!(e.getCause() instanceof NoAuthException)) {
                        throw new CommandException(ExitCode.FAILED, String.valueOf(e.getMessage()));
                    }
                }
            }
        }
        return stats;
    }

    /**
     * Forcibly releases a lock by deleting its holders' znodes. Only those whose fencing tokens the operator has seen
     * are deleted, so a client that has acquired the lock since then keeps it.
     */
    static Map<String, Object> release(BatonClient client, ConsoleRequest request) throws InterruptedException {
        String path = request.parameter("path");
        List<String> tokens = List.of(request.parameter("holders").split(",", -1));
        client.sync(path); // The leader has listed the holders, and this client's server may not know them yet.
        List<String> queue = client.getChildren(path).names().stream()
                .filter(name -> SEQUENTIAL.matcher(name).matches())
                .toList();
        int released = 0;
        for (Map.Entry<String, Stat> child : statsOf(client, path, queue).entrySet()) {
            Stat stat = child.getValue();
            if (stat.ephemeralOwner() != 0 && tokens.contains(hex(stat.czxid()))) {
                try {
                    client.delete(ZnodePath.child(path, child.getKey()));
                    released++;
                } catch (NoNodeException e) {
                    // The holder has just released the lock itself.
                }
            }
        }
        return Map.of("released", released);
    }

    private static Map<String, Object> aclOf(Acl acl) {
        return Map.of("scheme", acl.id().scheme(), "id", acl.id().id(), "perms", acl.perms());
    }

    private static String hex(long value) {
        return "0x" + Long.toHexString(value);
    }

    private static @Nullable String encoded(byte @Nullable [] data) {
        return data == null ? null : Base64.getEncoder().encodeToString(data);
    }

    /**
     * Returns the participants of each lock: the ephemeral sequential znodes, grouped by parent.
     *
     * @param ephemerals the paths of all ephemeral znodes
     */
    static Map<String, @Nullable Object> locks(BatonClient client, Stream<String> ephemerals) {
        List<String> paths = new ArrayList<>(
                ephemerals.filter(path -> SEQUENTIAL.matcher(path).matches()).toList());
        paths.sort(Comparator.comparing(path -> path.substring(path.length() - SEQUENCE_DIGITS)));
        Map<String, List<Object>> byParent = new TreeMap<>();
        int left = Math.max(0, paths.size() - PARTICIPANTS_MAX);
        for (String path : paths.subList(0, paths.size() - left)) {
            try {
                byParent.computeIfAbsent(ZnodePath.parent(path), key -> new ArrayList<>())
                        .add(participant(client, path));
            } catch (NoNodeException e) {
                // The participant has left since the leader listed it.
            } catch (NoAuthException e) {
                left++;
            }
        }
        List<Map<String, Object>> locks = new ArrayList<>();
        byParent.forEach((parent, participants) -> {
            if (!participants.isEmpty()) {
                locks.add(Map.of("path", parent, "participants", participants));
            }
        });
        return new LinkedHashMap<>(Map.of("locks", locks, "participants_left", left));
    }

    private static Map<String, @Nullable Object> participant(BatonClient client, String path) {
        NodeData node = client.getData(path);
        Map<String, @Nullable Object> participant = new LinkedHashMap<>();
        participant.put("name", ZnodePath.name(path));
        participant.put("session_id", hex(node.stat().ephemeralOwner()));
        participant.put("fencing_token", hex(node.stat().czxid()));
        participant.put("created", node.stat().ctime());
        participant.put("data", encoded(node.data()));
        return participant;
    }
}
