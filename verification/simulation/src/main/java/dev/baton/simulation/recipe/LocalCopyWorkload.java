package dev.baton.simulation.recipe;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.cache.NearCache;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.group.GroupView;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.node.NodeValue;
import dev.baton.server.tree.Znode;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.check.ZnodeHistory;
import dev.baton.simulation.client.Program;
import dev.baton.simulation.client.RestoreWorkload;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.instrument.SimulatedJdk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Client programs that write, delete and recreate a few znodes, and track them with caches and views. Once writes stop,
 * each copy must equal the committed data. A counter may return only values that a committed increment produced.
 */
public final class LocalCopyWorkload implements RestoreWorkload {
    private static final String ROOT = ZnodeHistory.RECIPES + "copies";
    private static final String COUNTER = ZnodeHistory.RECIPES + "count";
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final String FIRST = ROOT + "/a";
    private static final int NO_LIMIT = 1;

    /** The gap between the initial values of recreated counters, so that their ranges never overlap. */
    private static final long COUNTER_RANGE = 1_000_000;

    private static final CreateOptions PUT = CreateOptions.DEFAULT.withParents().withOverwrite();
    private static final DataCodec<Integer> NUMBER = DataCodec.of(LocalCopyWorkload::bytes, LocalCopyWorkload::number);

    private final SimContext context;
    private final long paceNanos;
    private final Map<Integer, Follower> programs = new TreeMap<>();
    /** The values that committed increments have produced. */
    private final Set<Long> successors = new HashSet<>();

    private @Nullable HistoryChecker history;
    private @Nullable ViolationError violation;
    private long count;
    private int lastNumber = NO_LIMIT;
    private boolean writing;

    /** @param paceNanos the mean time that a simulated client waits between operations */
    public LocalCopyWorkload(SimContext context, long paceNanos) {
        this.context = context;
        this.paceNanos = paceNanos;
    }

    @Override
    public Program join(SimClient client, SeededRandom random) {
        return new Follower(client, random);
    }

    @Override
    public void follow(HistoryChecker next) {
        history = next;
        count = committedCount();
        next.watch(zxid -> {
            long before = count;
            count = committedCount();
            // Concurrent increments can share one write, so record every value in between. A large jump means that the
            // counter was recreated.
            if (count - before < COUNTER_RANGE / 2) {
                LongStream.rangeClosed(before + 1, count).forEach(successors::add);
            }
        });
    }

    @Override
    public void setWriting(boolean nowWriting) {
        writing = nowWriting;
    }

    @Override
    public void check() {
        if (violation != null) {
            throw violation;
        }
    }

    @Override
    public List<String> staleCopies() {
        Map<String, Integer> committed = new TreeMap<>();
        for (String name : NAMES) {
            byte[] data = committed(ROOT + "/" + name);
            if (data != null) {
                committed.put(name, number(data));
            }
        }
        List<String> stale = new ArrayList<>();
        for (Follower program : programs.values()) {
            SimulatedJdk.as(program.process, () -> program.compare(committed, stale));
        }
        return stale;
    }

    private byte @Nullable [] committed(String path) {
        Znode node = Objects.requireNonNull(history).tree().find(path);
        return node == null ? null : node.data();
    }

    private long committedCount() {
        byte[] data = committed(COUNTER);
        return data == null ? 0 : ByteBuffer.wrap(data).getLong();
    }

    private static byte[] bytes(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static int number(byte @Nullable [] data) {
        return ByteBuffer.wrap(Objects.requireNonNull(data)).getInt();
    }

    /** The recipe objects of one process. */
    private record Copies(
            TreeCache tree,
            NearCache near,
            NodeValue<Integer> value,
            GroupView group,
            DistributedSemaphore semaphore) {}

    private final class Follower implements Program {
        private final SimClient process;
        private final SeededRandom random;
        private @Nullable Copies copies;

        Follower(SimClient process, SeededRandom random) {
            this.process = process;
            this.random = random;
        }

        @Override
        public void begin() {
            programs.put(process.address(), this);
            SimulatedJdk.as(process, () -> {
                BatonClient client = BatonClient.connect(ClientOptions.of("sim:2181"));
                copies = new Copies(
                        TreeCache.on(client, ROOT).start(),
                        NearCache.on(client, ROOT).start(),
                        NodeValue.on(client, FIRST, NUMBER).start(),
                        ProcessGroup.on(client, ROOT).view(),
                        DistributedSemaphore.on(client, ROOT + "-permits", FIRST, NO_LIMIT));
                act(client, DistributedCounter.on(client, COUNTER));
            });
        }

        @Override
        public void onState(ConnectionStateChange change) {
            // Nothing to do, since the client notifies its own listeners of connection state changes.
        }

        private void act(BatonClient client, DistributedCounter counter) {
            if (client.state().isFinal()) {
                return;
            }
            if (writing && client.state().isConnected()) {
                String path = ROOT + "/" + random.of(NAMES);
                var unused = switch (random.nextInt(8)) {
                    case 0, 1 -> client.createAsync(path, bytes(++lastNumber), PUT);
                    case 2 -> client.deleteAsync(path);
                    case 3 -> recreate(client, path, bytes(++lastNumber));
                    case 4 ->
                        recreate(
                                client,
                                COUNTER,
                                ByteBuffer.allocate(Long.BYTES)
                                        .putLong(++lastNumber * COUNTER_RANGE)
                                        .array());
                    default -> counter.incrementAndGetAsync().thenAccept(this::counted);
                };
            }
            var unused = SimulatedJdk.afterNanos(1 + random.exponential(paceNanos), () -> act(client, counter));
        }

        private CompletableFuture<Void> recreate(BatonClient client, String path, byte[] data) {
            return client.transaction()
                    .delete(path)
                    .create(path, data)
                    .commitAsync()
                    .thenRun(() -> context.reached(CoveragePoint.FAULT_RECREATED_ZNODE));
        }

        private void counted(long number) {
            if (!successors.contains(number) && violation == null) {
                violation = new ViolationError(
                        "FRESH",
                        process + " read the counter value " + number
                                + ", but no committed increment produced that value");
            }
        }

        void compare(Map<String, Integer> committed, List<String> stale) {
            Copies now = Objects.requireNonNull(copies);
            Map<String, Integer> tree = new TreeMap<>();
            Map<String, Integer> near = new TreeMap<>();
            Map<String, Integer> group = new TreeMap<>();
            for (String name : NAMES) {
                now.tree().get(ROOT + "/" + name).ifPresent(node -> tree.put(name, number(node.data())));
                // Do not wait for a cache miss. It loads the entry in the background, and the next comparison finds it.
                var cached = now.near().getAsync(ROOT + "/" + name);
                if (cached.isDone() && !cached.isCompletedExceptionally()) {
                    cached.join().ifPresent(node -> near.put(name, number(node.data())));
                }
            }
            now.group().snapshot().members().forEach(member -> group.put(member.id(), number(member.data())));
            compare("TreeCache", tree, committed, stale);
            compare("NearCache", near, committed, stale);
            compare("GroupView", group, committed, stale);
            int first = committed.getOrDefault("a", NO_LIMIT);
            compare("NodeValue", now.value().cached().orElse(NO_LIMIT), first, stale);
            compare("semaphore limit", now.semaphore().maxPermits(), first, stale);
        }

        private void compare(String copy, Object shown, Object committed, List<String> stale) {
            if (!shown.equals(committed)) {
                stale.add(process + ": " + copy + " shows " + shown + " instead of " + committed);
            }
        }
    }
}
