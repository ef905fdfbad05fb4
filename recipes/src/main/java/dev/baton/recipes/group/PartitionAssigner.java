package dev.baton.recipes.group;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.node.SerialExecutor;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.LockOwner;
import dev.baton.recipes.lock.Mutex;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Divides partitions among the members of a group, and moves as few as possible when members join or leave.
 * Thread-safe.
 *
 * <p>The members elect a leader, which writes the assignment. A member works on a partition only while it holds the
 * partition's {@link Mutex}. So a partition moves in two steps. Its old owner ends the work and releases the mutex.
 * Then the new owner starts, with a larger fencing token. If the old owner has died, the new one starts when the
 * session of the old one has ended.
 *
 * <ul>
 *   <li><b>Guarantee:</b> at most one member holds a partition at a time. Each holder has a larger fencing token than
 *       all before it. While there are members, every partition is assigned. The shares differ by at most one
 *       partition.
 *   <li><b>The connection breaks:</b> partitions stay assigned, and {@link Partition#isHeld()} returns false until the
 *       reconnection.
 *   <li><b>The session is lost, or another client deletes a mutex's znode:</b> the assigner calls
 *       {@link PartitionListener#onEnded} with {@code lost}. When the work has ended, the member claims its assigned
 *       partitions again.
 *   <li><b>Another client deletes or overwrites the assignment:</b> members continue with the last valid one, and the
 *       leader writes it again.
 *   <li><b>Close:</b> the member leaves the group, ends its work, and releases one partition after the other.
 *   <li><b>A request has an unknown outcome:</b> {@link Mutex} finds out for claims. The leader writes the assignment
 *       again.
 *   <li><b>The client is closed:</b> the member loses all partitions, and claims none again.
 * </ul>
 *
 * <p>Znodes: {@code <path>/members/<id>}, {@code <path>/leader}, {@code <path>/assignment} and
 * {@code <path>/claims/<partition>}.
 */
public final class PartitionAssigner implements AutoCloseable {
    private static final Logger LOG = SafeLogger.of(PartitionAssigner.class);
    private static final Duration UNLIMITED = Duration.ofDays(10_000);

    private final BatonClient client;
    private final Callbacks callbacks;
    private final String path;
    private final PartitionAssignerOptions options;
    private final SortedSet<String> partitions;
    private final PartitionListener listener;
    private final Membership membership;
    private final PartitionAssignmentLeader leader;
    private final ListenerRegistration watch;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final SerialExecutor serial = new SerialExecutor();

    // The executor guards these.
    private final PartitionMachine machine = new PartitionMachine(new Commands());
    private final Map<Integer, Claim> claims = new TreeMap<>();
    private boolean closed;
    private int failures;

    /** The number of claims whose release has not ended. */
    private int releasing;

    private volatile SortedMap<String, String> assignment = Collections.emptySortedMap();
    private volatile List<Partition> held = List.of();

    private static final class Claim {
        final CompletableFuture<LockHandle> future;

        @Nullable
        Partition partition;

        @Nullable
        LockHandle handle;

        Claim(CompletableFuture<LockHandle> future) {
            this.future = future;
        }
    }

    private PartitionAssigner(
            BatonClient client,
            String path,
            Collection<String> partitions,
            PartitionAssignerOptions options,
            PartitionListener listener) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.path = RecipeUtils.path(path);
        this.options = options;
        this.listener = listener;
        this.partitions = Collections.unmodifiableSortedSet(new TreeSet<>(partitions));
        this.partitions.forEach(partition -> RecipeUtils.name("partition", partition));
        this.membership = ProcessGroup.on(this.client, path + "/members").join(options.id(), new byte[0]);
        this.leader = new PartitionAssignmentLeader(this.client, path, path + "/assignment", this.partitions, options);
        this.watch =
                NodeWatch.start(client, path + "/assignment", snapshot -> serial.execute(() -> onAssignment(snapshot)));
    }

    /**
     * Joins the members at a path until the result is closed. Returns at once; the client joins in the background.
     *
     * @param partitions the names of all partitions, the same for all members; each must be a valid segment of a path
     * @param listener starts and ends the work on the partitions of this member
     */
    @CheckReturnValue
    public static PartitionAssigner join(
            BatonClient client,
            String path,
            Collection<String> partitions,
            PartitionAssignerOptions options,
            PartitionListener listener) {
        return new PartitionAssigner(client, path, partitions, options, listener);
    }

    /** Returns the partitions that this member works on, in the order of their assignment. */
    public List<Partition> held() {
        return held;
    }

    /** Returns the last known assignment: the member id for each partition. Some partitions may not have moved yet. */
    public SortedMap<String, String> assignment() {
        return assignment;
    }

    /** Leaves the group. Completes when all work has ended and all partitions are released. */
    @CheckReturnValue
    public CompletableFuture<Void> closeAsync() {
        serial.execute(() -> {
            if (!closed) {
                closed = true;
                watch.close();
                var unused = leader.close();
                membership.close();
                machine.assign(new TreeSet<>());
                endIfIdle();
            }
        });
        return callbacks.result(ended.copy());
    }

    /** Leaves the group, as {@link #closeAsync()}, and does not wait until the work has ended. */
    @Override
    public void close() {
        var unused = closeAsync();
    }

    private void onAssignment(NodeSnapshot snapshot) {
        if (!snapshot.exists()) {
            return; // the leader will write it
        }
        SortedMap<String, String> next;
        try {
            next = AssignmentJson.read(snapshot.bytes());
        } catch (IOException e) {
            LOG.warn("the znode has no valid assignment, the member keeps the last one path={}", path, e);
            return;
        }
        assignment = Collections.unmodifiableSortedMap(next);
        if (!closed) {
            SortedSet<String> mine = new TreeSet<>(partitions);
            mine.removeIf(partition -> !options.id().equals(next.get(partition)));
            machine.assign(mine);
        }
    }

    /** Passes an event to the machine, after those that wait. */
    private void post(Runnable event) {
        serial.execute(() -> {
            event.run();
            endIfIdle();
        });
    }

    private void endIfIdle() {
        if (closed && machine.isIdle() && releasing == 0) {
            ended.complete(null);
        }
    }

    private void release(LockHandle handle) {
        releasing++;
        handle.releaseAsync().whenComplete((done, error) -> post(() -> releasing--));
    }

    private void granted(String partition, int ticket, LockHandle handle) {
        Claim claim = claims.get(ticket);
        if (claim == null) {
            release(handle); // the member no longer wants the partition
            return;
        }
        failures = 0;
        claim.handle = handle;
        claim.partition = new Partition(partition, handle);
        post(() -> machine.granted(partition, ticket));
        handle.lost().thenRun(() -> post(() -> machine.lost(partition, ticket)));
    }

    private void failed(String partition, int ticket, Throwable error) {
        if (client.state().isFinal()) {
            close();
            post(() -> machine.refused(partition, ticket));
            return;
        }
        LOG.debug("a claim failed path={} partition={} error={}", path, partition, error.toString());
        failures++;
        var unused = RecipeTimer.afterNanos(
                RecipeTimer.pauseNanos(failures), () -> post(() -> machine.refused(partition, ticket)));
    }

    /** Executes the commands of the machine. */
    private final class Commands implements PartitionMachine.Commands {
        @Override
        public void claim(String partition, int ticket) {
            LockOptions owner = LockOptions.DEFAULT.withOwner(LockOwner.of("partitioner", options.id()));
            CompletableFuture<LockHandle> future =
                    Mutex.on(client, path + "/claims/" + partition, owner).acquireAsync(UNLIMITED);
            claims.put(ticket, new Claim(future));
            future.whenComplete((handle, error) -> serial.execute(() -> {
                if (error == null) {
                    granted(partition, ticket, handle);
                } else if (claims.remove(ticket) != null) {
                    failed(partition, ticket, CallbackFuture.unwrapped(error));
                }
            }));
        }

        @Override
        public void drop(String partition, int ticket) {
            Claim claim = claims.remove(ticket);
            if (claim != null && claim.handle != null) {
                release(claim.handle);
            } else if (claim != null) {
                claim.future.cancel(false);
            }
        }

        @Override
        public void begin(String name, int ticket) {
            Partition partition = partitionOf(ticket);
            List<Partition> more = new ArrayList<>(held);
            more.add(partition);
            held = List.copyOf(more);
            LOG.debug("work starts {}", partition);
            callbacks.execute(() -> listener.onAssigned(partition));
        }

        @Override
        public void end(String name, int ticket, boolean lost) {
            Partition partition = partitionOf(ticket);
            held = held.stream().filter(other -> other != partition).toList();
            LOG.debug("work ends lost={} {}", lost, partition);
            callbacks.execute(() ->
                    endWork(partition, lost).whenComplete((done, error) -> post(() -> machine.ended(name, ticket))));
        }
    }

    private Partition partitionOf(int ticket) {
        Claim claim = claims.get(ticket);
        if (claim == null || claim.partition == null) {
            throw new IllegalStateException("no claim " + ticket);
        }
        return claim.partition;
    }

    private CompletionStage<Void> endWork(Partition partition, boolean lost) {
        try {
            return Objects.requireNonNull(listener.onEnded(partition, lost));
        } catch (Throwable e) {
            LOG.warn("a partition listener failed {}", partition, e);
            return CompletableFuture.completedFuture(null);
        }
    }

    @Override
    public String toString() {
        return "PartitionAssigner[" + path + ", " + options.id() + ", " + held.size() + " held]";
    }
}
