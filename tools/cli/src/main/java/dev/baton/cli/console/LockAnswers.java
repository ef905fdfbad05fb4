package dev.baton.cli.console;

import dev.baton.cli.Pipeline;
import dev.baton.cli.lock.LockSearch;
import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.error.NoNodeException;
import dev.baton.recipes.lock.LockParticipant;
import dev.baton.server.admin.contract.Fields;
import dev.baton.server.admin.contract.Locks;
import dev.baton.server.admin.contract.Locks.Participant;
import dev.baton.server.admin.contract.TextFormat;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists and releases locks with a client. */
final class LockAnswers {
    private static final int PARTICIPANTS_MAX = 1_000;

    private LockAnswers() {}

    /** Searches below {@code root} as {@code baton locks} does, for a console that reaches no admin port. */
    static Map<String, @Nullable Object> search(BatonClient client, ConsoleRequest request)
            throws InterruptedException {
        String root = request.parameters().getOrDefault("root", LockSearch.DEFAULT_ROOT);
        LockSearch search = LockSearch.below(client, root);
        Stream<String> paths = search.locks().stream()
                .flatMap(lock -> Stream.concat(lock.holders().stream(), lock.waiters().stream()))
                .map(LockParticipant::participantPath);
        Map<String, @Nullable Object> answer = Fields.of(read(client, paths));
        answer.put("roots", List.of(root));
        answer.put("refused", search.refused());
        return answer;
    }

    /** Reads the sequential ones among some ephemeral znodes. If there are too many, the first of each lock go first. */
    static Locks read(BatonClient client, Stream<String> ephemerals) throws InterruptedException {
        List<String> paths =
                ephemerals.filter(Locks::isSequential).sorted(Locks.BY_SEQUENCE).toList();
        Map<String, Integer> lengths = new HashMap<>();
        Map<String, Integer> positions = new HashMap<>();
        paths.forEach(path -> positions.put(path, lengths.merge(ZnodePath.parent(path), 1, Integer::sum)));
        List<String> shown = paths.stream()
                .sorted(Comparator.comparing(path -> positions.getOrDefault(path, 0)))
                .limit(PARTICIPANTS_MAX)
                .toList();
        BulkReads<NodeData> reads = BulkReads.of(shown, client::getDataAsync);
        Map<String, List<Participant>> byParent = new HashMap<>();
        reads.found()
                .forEach((path, node) -> byParent.computeIfAbsent(ZnodePath.parent(path), key -> new ArrayList<>())
                        .add(Participant.of(ZnodePath.name(path), node.stat(), node.data())));
        return Locks.of(byParent, Map.of(), paths.size() - shown.size() + reads.refused());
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
                .filter(Locks::isSequential)
                .map(name -> ZnodePath.child(path, name))
                .toList();
        List<String> holders = new ArrayList<>();
        BulkReads.of(queue, client::existsAsync)
                .found()
                .forEach((child, found) -> found.filter(
                                stat -> stat.ephemeralOwner() != 0 && tokens.contains(TextFormat.hex(stat.czxid())))
                        .ifPresent(stat -> holders.add(child)));
        AtomicInteger released = new AtomicInteger();
        Pipeline.forEach(holders, client::deleteAsync, (holder, reply) -> {
            try {
                reply.get();
                released.incrementAndGet();
            } catch (NoNodeException e) {
                // The holder has just released the lock itself.
            }
        });
        return Map.of("released", released.get());
    }
}
