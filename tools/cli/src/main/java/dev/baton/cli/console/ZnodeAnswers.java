package dev.baton.cli.console;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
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
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads znodes with a client, in the form of the admin commands {@code znode} and {@code locks}. */
final class ZnodeAnswers {
    private static final int SEQUENCE_DIGITS = 10;
    private static final Pattern SEQUENTIAL = Pattern.compile(".*[0-9]{" + SEQUENCE_DIGITS + "}");
    private static final int PARTICIPANTS_MAX = 1_000;

    private ZnodeAnswers() {}

    static Map<String, @Nullable Object> znode(BatonClient client, String path, boolean withChildren)
            throws InterruptedException {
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
        answer.put("data", encoded(node.data()));
        answer.put(
                "acl",
                client.getAcl(path).acl().stream().map(ZnodeAnswers::aclOf).toList());
        answer.put("children", withChildren ? childrenOf(client, path) : null);
        return answer;
    }

    /** Returns the names. The client would need one more request for each child to learn more. */
    private static List<Map<String, Object>> childrenOf(BatonClient client, String path) throws InterruptedException {
        return client.getChildren(path).names().stream()
                .sorted()
                .map(name -> Map.<String, Object>of("name", name, "child_count", 0, "ephemeral", false))
                .toList();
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
     * Returns the queues of ephemeral sequential znodes. The answer says that the servers have no command to release them.
     *
     * @param ephemerals the paths of all ephemeral znodes
     */
    static Map<String, @Nullable Object> locks(BatonClient client, Stream<String> ephemerals)
            throws InterruptedException {
        List<String> paths = new ArrayList<>(
                ephemerals.filter(path -> SEQUENTIAL.matcher(path).matches()).toList());
        paths.sort(Comparator.comparing(path -> path.substring(path.length() - SEQUENCE_DIGITS)));
        Map<String, List<Object>> byParent = new TreeMap<>();
        for (String path : paths.subList(0, Math.min(paths.size(), PARTICIPANTS_MAX))) {
            try {
                byParent.computeIfAbsent(ZnodePath.parent(path), key -> new ArrayList<>())
                        .add(participant(path, client.getData(path)));
            } catch (NoNodeException e) {
                // The participant has left since the leader listed it.
            }
        }
        List<Map<String, Object>> locks = new ArrayList<>();
        byParent.forEach((parent, participants) -> {
            if (!participants.isEmpty()) {
                locks.add(Map.of("path", parent, "participants", participants));
            }
        });
        return new LinkedHashMap<>(Map.of("locks", locks, "read_only", true));
    }

    private static Map<String, @Nullable Object> participant(String path, NodeData node) {
        Map<String, @Nullable Object> participant = new LinkedHashMap<>();
        participant.put("name", ZnodePath.name(path));
        participant.put("session_id", hex(node.stat().ephemeralOwner()));
        participant.put("fencing_token", hex(node.stat().czxid()));
        participant.put("created", node.stat().ctime());
        participant.put("data", encoded(node.data()));
        return participant;
    }
}
