package dev.baton.recipes.group;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.LockState;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.LockOwner;
import dev.baton.recipes.lock.Mutex;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Distributes partitions among the members of a group, and rebalances with as few moves as possible when members join
 * or leave. Thread-safe.
 *
 * <p>The members elect a leader, which writes the assignment. A member works on a partition only while it holds that
 * partition's {@link Mutex}, so a partition moves in two steps: the old owner stops its work and releases the mutex,
 * and then the new owner starts, with a larger fencing token. If the old owner has crashed, the new one starts when the
 * old owner's session expires.
 *
 * <ul>
 *   <li><b>Guarantee:</b> at most one member holds a partition at a time, and each holder has a larger fencing token
 *       than all previous ones. As long as there are members, every partition is assigned, and their shares differ by
 *       at most one partition.
 *   <li><b>If the connection is lost</b>, partitions stay assigned, and {@link Partition#isHeld()} returns true as
 *       long as the session lease lasts.
 *   <li><b>If the session expires, or another client deletes a mutex's znode</b>, the assigner calls
 *       {@link PartitionListener#onEnded} with {@code lost} set to true. Once the work has stopped, the member reclaims
 *       its assigned partitions.
 *   <li><b>If another client deletes or overwrites the assignment</b>, members continue with the last valid one, and
 *       the leader rewrites it.
 *   <li><b>On close</b>, the member leaves the group, stops its work, and releases its partitions one by one.
 *   <li><b>If the outcome of a request is unknown</b>, {@link Mutex} resolves it for claims, and the leader rewrites
 *       the assignment.
 *   <li><b>If the client is closed</b>, the member loses all its partitions and does not reclaim them.
 * </ul>
 *
 * <p>The recipe uses the znodes {@code <path>/members/<id>}, {@code <path>/leader}, {@code <path>/assignment} and
 * {@code <path>/claims/<partition>}.
 */
public final class PartitionAssigner implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(PartitionAssigner.class);
    private static final Duration UNLIMITED = Duration.ofDays(10_000);

    private final RecipeContext context;
    private final Executor callbacks;
    private final BatonClient client;
    private final String path;
    private final PartitionAssignerOptions options;
    private final SortedSet<String> partitions;
    private final PartitionListener listener;
    private final FailureLog claimFailures;

    /** The shutdown action that leaves the group and the election, and closes the assignment watch. */
    private Runnable leave = () -> {};

    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private final PartitionMachine machine = new PartitionMachine(new Commands());
    private final Map<Integer, Claim> claims = new TreeMap<>();
    private boolean closed;
    private boolean heldIsOutdated;
    private int failures;

    /** The number of partition locks that are still being released. */
    private int releasing;

    /** The partitions that this member is working on. {@link #held} is a snapshot of this set. */
    private final Set<Partition> working = new LinkedHashSet<>();

    private volatile SortedMap<String, String> assignment = Collections.emptySortedMap();
    private volatile List<Partition> held = List.of();

    private static final class Claim {
        final CompletableFuture<LockHandle> future;
        final CompletableFuture<@Nullable Void> workEnded = new CompletableFuture<>();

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
        this.context = RecipeContext.of(client);
        this.callbacks = context.newHolderQueue();
        this.client = context.client();
        this.path = Arguments.path(path);
        this.options = options;
        this.listener = listener;
        this.claimFailures = new FailureLog(LOG, path);
        this.partitions = Collections.unmodifiableSortedSet(new TreeSet<>(partitions));
        this.partitions.forEach(partition -> Arguments.name("partition", partition));
    }

    private void start() {
        GroupMembership membership = ProcessGroup.on(client, path + "/members").join(options.id(), new byte[0]);
        var leader = new PartitionAssignmentLeader(client, path, path + "/assignment", partitions, options);
        ListenerRegistration watch = NodeWatch.start(client, path + "/assignment", this::onAssignment);
        leave = () -> {
            watch.close();
            leader.close();
            membership.close();
        };
    }

    /**
     * Joins the group at a path until the returned assigner is closed. Returns immediately and joins in the background.
     *
     * @param partitions the names of all partitions, which must be the same for all members; each must be a valid path
     *     segment
     * @param listener starts and stops the work on this member's partitions
     * @throws IllegalArgumentException if the path or the name of a partition is invalid
     */
    @CheckReturnValue
    public static PartitionAssigner join(
            BatonClient client,
            String path,
            Collection<String> partitions,
            PartitionAssignerOptions options,
            PartitionListener listener) {
        Objects.requireNonNull(options, "options");
        Objects.requireNonNull(listener, "listener");
        PartitionAssigner assigner = new PartitionAssigner(client, path, partitions, options, listener);
        assigner.context.execute(assigner::start);
        return assigner;
    }

    /** Returns the partitions that this member is working on, in the order in which they were assigned. */
    public List<Partition> held() {
        return held;
    }

    /** Returns the last known assignment: the member id for each partition. Some partitions may not have moved yet. */
    public SortedMap<String, String> assignment() {
        return assignment;
    }

    /**
     * Leaves the group. The future completes when all work has stopped and all partitions are released, so the
     * listener must not wait for it.
     */
    @CheckReturnValue
    public CompletableFuture<Void> closeAsync() {
        context.execute(() -> {
            if (!closed) {
                closed = true;
                leave.run();
                machine.assign(new TreeSet<>());
                endIfIdle();
            }
        });
        return context.observe(ended, callbacks);
    }

    /** Leaves the group like {@link #closeAsync()}, without waiting for the work to stop. */
    @Override
    public void close() {
        var unused = closeAsync();
    }

    private void onAssignment(NodeSnapshot snapshot) {
        if (!snapshot.exists()) {
            return; // no assignment yet: wait for the leader to write one
        }
        SortedMap<String, String> next;
        try {
            next = AssignmentJson.read(snapshot.bytes());
        } catch (IOException e) {
            LOG.warn("the znode contains no valid assignment, keeping the last one path={}", path, e);
            return;
        }
        assignment = Collections.unmodifiableSortedMap(next);
        if (!closed) {
            warnIfPartitionsDiffer(next.keySet());
            SortedSet<String> mine = new TreeSet<>(partitions);
            mine.removeIf(partition -> !options.id().equals(next.get(partition)));
            machine.assign(mine);
        }
    }

    /**
     * Warns if the members disagree about the list of partitions. The leader assigns the partitions in its own list,
     * but a member claims an assigned partition only if it is in the member's list too.
     */
    private void warnIfPartitionsDiffer(Set<String> assigned) {
        // The assignment is empty until the leader has seen a member.
        if (assigned.isEmpty() || assigned.equals(partitions)) {
            return;
        }
        LOG.warn(
                "the assignment and this member have different partition lists, so some partitions may have no"
                        + " owner until all members use the same list path={} member={} unassigned={} unknown={}",
                path,
                options.id(),
                partitions.stream().filter(name -> !assigned.contains(name)).toList(),
                assigned.stream().filter(name -> !partitions.contains(name)).toList());
    }

    /** Queues an event for the state machine, behind any pending events. */
    private void post(Runnable event) {
        context.execute(() -> {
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
        // A suspension counts as a loss. Work that has stopped because isHeld() turned false would otherwise never
        // start again if the session survived.
        var unused = handle.addListener(state -> {
            if (state == LockState.SUSPENDED || state == LockState.LOST) {
                post(() -> machine.lost(partition, ticket));
            }
        });
    }

    private void failed(String partition, int ticket, Throwable error) {
        if (client.state().isFinal() || context.isClosing()) {
            close();
            post(() -> machine.refused(partition, ticket));
            return;
        }
        claimFailures.failed("cannot claim partition " + partition + "; it has no owner until a retry succeeds", error);
        failures++;
        context.scheduleNanos(Requests.backoffNanos(failures), () -> post(() -> machine.refused(partition, ticket)));
    }

    /** Executes the commands of the state machine. */
    private final class Commands implements PartitionMachine.Commands {
        @Override
        public void claim(String partition, int ticket) {
            LockOptions owner = LockOptions.DEFAULT.withOwner(LockOwner.of("partitioner", options.id()));
            CompletableFuture<LockHandle> future =
                    Mutex.on(client, path + "/claims/" + partition, owner).acquireAsync(UNLIMITED);
            claims.put(ticket, new Claim(future));
            future.whenComplete((handle, error) -> context.execute(() -> {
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
            working.add(partition);
            LOG.debug("starting work on a partition {}", partition);
            context.keepSessionUntil(Objects.requireNonNull(claims.get(ticket)).workEnded);
            notifyListener(() -> listener.onAssigned(partition));
        }

        @Override
        public void end(String name, int ticket, boolean lost) {
            Partition partition = partitionOf(ticket);
            working.remove(partition);
            LOG.debug("stopping work on a partition lost={} {}", lost, partition);
            Claim claim = Objects.requireNonNull(claims.get(ticket));
            notifyListener(() -> endWork(partition, lost).whenComplete((done, error) -> {
                claim.workEnded.complete(null);
                if (error != null) {
                    LOG.warn("a partition listener failed {}", partition, error);
                }
                post(() -> machine.ended(name, ticket));
            }));
        }
    }

    /**
     * Updates {@link #held()} and then calls the listener. Both happen in a later task, so that the list of held
     * partitions is copied only once even if a new assignment revokes many partitions.
     */
    private void notifyListener(Runnable call) {
        heldIsOutdated = true;
        context.execute(() -> {
            if (heldIsOutdated) {
                heldIsOutdated = false;
                held = List.copyOf(working);
            }
            callbacks.execute(call);
        });
    }

    private Partition partitionOf(int ticket) {
        Claim claim = claims.get(ticket);
        if (claim == null || claim.partition == null) {
            throw new IllegalStateException("no claim " + ticket);
        }
        return claim.partition;
    }

    private CompletionStage<?> endWork(Partition partition, boolean lost) {
        try {
            return Objects.requireNonNull(listener.onEnded(partition, lost));
        } catch (Throwable e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public String toString() {
        return "PartitionAssigner[" + path + ", " + options.id() + ", " + held.size() + " held]";
    }
}
