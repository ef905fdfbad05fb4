package dev.baton.recipes.group;

import dev.baton.client.BatonClient;
import dev.baton.client.Transaction;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.recipes.leader.EndReason;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderListener;
import dev.baton.recipes.leader.LeaderOptions;
import dev.baton.recipes.leader.Leadership;
import java.io.IOException;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Takes part in the election and, while it is the leader, writes the partition assignment whenever the group changes or
 * another client overwrites it. Each write is fenced by the leadership. Confined to the event loop.
 */
final class PartitionAssignmentLeader implements LeaderListener {
    private static final SafeLogger LOG = SafeLogger.of(PartitionAssignmentLeader.class);
    private static final long RETRY_NANOS = 200_000_000;

    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final SortedSet<String> partitions;
    private final FailureLog failures;
    private final LeaderLatch latch;
    private final GroupView members;
    private final ListenerRegistration changes;
    private final ListenerRegistration watch;

    private @Nullable Leadership leadership;
    private Timer timer = Timer.NONE;
    private final Debouncer debouncer;
    private SortedMap<String, String> last = Collections.emptySortedMap();
    private boolean busy;
    private boolean closed;

    PartitionAssignmentLeader(
            BatonClient client,
            String root,
            String path,
            SortedSet<String> partitions,
            PartitionAssignerOptions options) {
        this.context = RecipeContext.of(client);
        this.client = client;
        this.path = path;
        this.partitions = partitions;
        this.failures = new FailureLog(LOG, path);
        this.debouncer = new Debouncer(RecipeContext.nanos(options.quietPeriod()));
        this.latch = LeaderLatch.on(client, root + "/leader", LeaderOptions.of(options.id()));
        this.members = ProcessGroup.on(client, root + "/members").view();
        this.changes = members.addListener(now -> divideWhenQuiet());
        this.watch = NodeWatch.start(client, path, this::onAssignment);
        latch.addListener(this);
        latch.start();
    }

    @Override
    public void onElected(Leadership elected) {
        leadership = elected;
        divideWhenQuiet();
    }

    @Override
    public void onEnded(Leadership ended, EndReason reason) {
        leadership = null;
    }

    /** Handles an assignment that any client has written or deleted. */
    private void onAssignment(NodeSnapshot snapshot) {
        SortedMap<String, String> read = parse(snapshot);
        if (read != null) {
            last = read;
        }
        GroupSnapshot now = members.snapshot();
        if (read == null || (now.current() && !read.equals(StickyAssignment.divide(read, ids(now), partitions)))) {
            divideWhenQuiet();
        }
    }

    private void divideWhenQuiet() {
        if (leadership != null) {
            schedule(debouncer.onChange(System.nanoTime()));
        }
    }

    private void schedule(long nanos) {
        if (leadership == null || closed) {
            return;
        }
        timer.cancel();
        timer = context.scheduleNanos(nanos, this::divide);
    }

    private void divide() {
        debouncer.reset();
        Leadership present = leadership;
        GroupSnapshot now = members.snapshot();
        if (present == null || closed || !now.current()) {
            return;
        }
        if (busy) {
            schedule(RETRY_NANOS);
            return;
        }
        busy = true;
        SortedMap<String, String> lastKnown = last;
        NodeWatch.readAsync(client, path)
                .thenCompose(snapshot -> write(present, now, snapshot, lastKnown))
                .whenComplete((done, error) -> context.execute(() -> {
                    busy = false;
                    if (error != null) {
                        failures.failed(
                                "cannot write the assignment; no partition moves until a retry succeeds", error);
                        schedule(RETRY_NANOS);
                    }
                }));
    }

    private CompletableFuture<?> write(
            Leadership present, GroupSnapshot now, NodeSnapshot snapshot, SortedMap<String, String> lastKnown) {
        SortedSet<String> ids = ids(now);
        SortedMap<String, String> read = parse(snapshot);
        SortedMap<String, String> after = StickyAssignment.divide(read == null ? lastKnown : read, ids, partitions);
        if (after.equals(read)) {
            return CompletableFuture.completedFuture(null);
        }
        byte[] json = AssignmentJson.write(after, read == null ? new byte[0] : snapshot.bytes());
        Transaction change = snapshot.exists()
                ? client.transaction().setData(path, json, snapshot.version())
                : client.transaction().create(path, json);
        return present.fence(change)
                .commitAsync()
                .thenRun(() ->
                        LOG.info("partitions assigned path={} members={} token={}", path, ids, present.fencingToken()));
    }

    /** Parses the assignment, or returns null if the znode does not exist or its data is invalid. */
    private @Nullable SortedMap<String, String> parse(NodeSnapshot snapshot) {
        try {
            return snapshot.exists() ? AssignmentJson.read(snapshot.bytes()) : null;
        } catch (IOException e) {
            LOG.warn(
                    "the znode contains no valid assignment, rewriting it path={} reason={}",
                    path,
                    String.valueOf(e.getMessage()));
            return null;
        }
    }

    private static SortedSet<String> ids(GroupSnapshot now) {
        SortedSet<String> ids = new TreeSet<>();
        now.members().forEach(member -> ids.add(member.id()));
        return ids;
    }

    /** Leaves the election. */
    void close() {
        closed = true;
        leadership = null;
        timer.cancel();
        changes.close();
        watch.close();
        members.close();
        latch.close();
    }
}
