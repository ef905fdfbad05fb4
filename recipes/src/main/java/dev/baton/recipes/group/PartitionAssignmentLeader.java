package dev.baton.recipes.group;

import dev.baton.client.BatonClient;
import dev.baton.client.Transaction;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.node.SerialExecutor;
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
import java.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stands for election, and writes the assignment of partitions while it is the leader. It does so after changes of the
 * group, and after another client has overwritten the assignment. The leadership fences each write.
 */
final class PartitionAssignmentLeader implements LeaderListener {
    private static final Logger LOG = SafeLogger.of(PartitionAssignmentLeader.class);
    private static final long RETRY_NANOS = 200_000_000;

    private final BatonClient client;
    private final String path;
    private final SortedSet<String> partitions;
    private final LeaderLatch latch;
    private final GroupView members;
    private final ListenerRegistration changes;
    private final ListenerRegistration watch;
    private final SerialExecutor serial = new SerialExecutor();

    // The executor guards these.
    private @Nullable Leadership leadership;
    private @Nullable ScheduledFuture<?> timer;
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
        this.client = client;
        this.path = path;
        this.partitions = partitions;
        this.debouncer = new Debouncer(RecipeTimer.boundedNanos(options.quietPeriod()));
        this.latch = LeaderLatch.on(client, root + "/leader", LeaderOptions.of(options.id()));
        this.members = ProcessGroup.on(client, root + "/members").view();
        this.changes = members.addListener(now -> serial.execute(this::divideWhenQuiet));
        this.watch = NodeWatch.start(client, path, snapshot -> serial.execute(() -> onAssignment(snapshot)));
        latch.addListener(this);
        latch.start();
    }

    @Override
    public void onElected(Leadership elected) {
        serial.execute(() -> {
            leadership = elected;
            divideWhenQuiet();
        });
    }

    @Override
    public void onEnded(Leadership ended, EndReason reason) {
        serial.execute(() -> leadership = null);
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
        RecipeUtils.cancel(timer);
        timer = RecipeTimer.afterNanos(nanos, () -> serial.execute(this::divide));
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
                .whenComplete((done, error) -> serial.execute(() -> {
                    busy = false;
                    if (error != null) {
                        LOG.debug("the assignment was not written path={} error={}", path, error.toString());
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
        byte[] json = AssignmentJson.write(after);
        Transaction change = snapshot.exists()
                ? client.transaction().setData(path, json, snapshot.version())
                : client.transaction().create(path, json);
        LOG.info("partitions assigned path={} members={} token={}", path, ids, present.fencingToken());
        return present.fence(change).commitAsync();
    }

    /** Returns null if the znode does not exist or has no valid assignment. */
    private @Nullable SortedMap<String, String> parse(NodeSnapshot snapshot) {
        try {
            return snapshot.exists() ? AssignmentJson.read(snapshot.bytes()) : null;
        } catch (IOException e) {
            LOG.warn(
                    "the znode has no valid assignment, the leader writes it again path={} reason={}",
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

    /** Ends the participation in the election. Completes when its znode is deleted. */
    CompletableFuture<Void> close() {
        serial.execute(() -> {
            closed = true;
            leadership = null;
            RecipeUtils.cancel(timer);
        });
        changes.close();
        watch.close();
        members.close();
        return latch.closeAsync();
    }
}
