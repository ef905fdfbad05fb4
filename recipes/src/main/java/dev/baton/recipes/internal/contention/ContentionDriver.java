package dev.baton.recipes.internal.contention;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.CreateResult;
import dev.baton.client.NodeChildren;
import dev.baton.client.NodeData;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.event.Watcher;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.SafeLogger;
import dev.baton.data.CreateMode;
import dev.baton.data.WatchEventType;
import dev.baton.data.WatcherType;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.node.SerialExecutor;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.recipes.internal.statemachine.ContentionCommands;
import dev.baton.recipes.internal.statemachine.ContentionCommands.NotAdmittedReason;
import dev.baton.recipes.internal.statemachine.ContentionMachine;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.recipes.internal.statemachine.OwnNode;
import dev.baton.recipes.internal.statemachine.QueuePosition;
import dev.baton.wire.path.ZnodePath;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Drives one {@link ContentionMachine}: sends its requests, and passes on replies, watch events, session changes and
 * time.
 *
 * <p>Events come from any thread; those of the client come from its event loop. One thread at a time takes them from
 * the queue and calls the machine, so no state needs a lock. That thread is often the event loop, so it must never run
 * code of the user.
 */
public final class ContentionDriver {
    /**
     * The recipe that wants to be admitted. The driver calls one of the methods, once. They must be fast and run no code
     * of the user.
     */
    public interface Listener {
        /**
         * The participant was admitted, with a sufficient session lease. Returns false if the recipe no longer needs
         * the admission.
         */
        boolean admitted(HeldNode held);

        /**
         * The participation ended without an admission.
         *
         * @param cause the rejection, or the end of the client; null if there is another reason
         */
        void gaveUp(NotAdmittedReason reason, @Nullable Throwable cause);

        /** The participant was admitted, but lost its node before the recipe received it. */
        void lost(LostReason reason);
    }

    private static final Logger LOG = SafeLogger.of(ContentionDriver.class);
    private static final long LINGER_NANOS = 250_000_000;
    private static final CreateOptions IN_LINE = CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL);
    private static final CreateOptions IN_PLACE = CreateOptions.of(CreateMode.EPHEMERAL);

    /** The parents with a warning about their sequence numbers. Each one has had more than 1.7 billion participants. */
    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

    private final BatonClient client;
    private final SessionMonitor monitor;
    private final ContentionSpec spec;
    private final String parent;
    private final long startNanos = System.nanoTime();
    private final long deadlineNanos;
    private final Listener listener;
    private final SerialExecutor serial = new SerialExecutor();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    /** The watches whose events have not arrived. */
    private final List<Watch> watches = new CopyOnWriteArrayList<>();

    // only tasks of serial use these
    private final ContentionMachine machine;
    private @Nullable String ownName;

    /** The last permanent rejection; null if there is none. */
    private @Nullable Throwable refusal;

    /** The nodes of local participants whose end this one waits for. */
    private final Set<String> followed = new HashSet<>();

    // only tasks of serial write these
    private volatile @Nullable HeldNode hold;
    private volatile boolean answered;

    private volatile boolean watchesOwnNode;

    private ContentionDriver(SessionMonitor monitor, ContentionSpec spec, Listener listener) {
        this.client = monitor.client();
        this.monitor = monitor;
        this.spec = spec;
        this.parent = spec.parent();
        this.deadlineNanos = startNanos + RecipeTimer.boundedNanos(spec.timeout());
        this.listener = listener;
        ContentionSpec.ExistingNode existing = spec.existing();
        OwnNode own = existing == null
                ? OwnNode.first(UUID.randomUUID(), spec.label(), spec.replaced())
                : OwnNode.takenOver(existing.name(), existing.czxid());
        this.ownName = own.name();
        this.machine = new ContentionMachine(new Commands(), own, spec.rule(), spec.waits());
    }

    /** Starts a participation. The listener can be called before this method returns. */
    public static ContentionDriver start(SessionMonitor monitor, ContentionSpec spec, Listener listener) {
        ContentionDriver driver = new ContentionDriver(monitor, spec, listener);
        monitor.start(driver);
        return driver;
    }

    /** Returns when the timeout ends, on the scale of {@link System#nanoTime()}. */
    long deadlineNanos() {
        return deadlineNanos;
    }

    /** Returns when the participant starts to watch its own node. */
    long ownWatchDueNanos() {
        return startNanos + LINGER_NANOS;
    }

    /** Returns when {@link #checkClock} or {@link #timeOut} has something to do. */
    long nextTickNanos(long now) {
        long wait = Long.MAX_VALUE / 2;
        HeldNode held = hold;
        if (held != null) {
            wait = Math.min(wait, Math.max(0, held.nanosUntilExpiring()));
        }
        if (!watchesOwnNode) {
            wait = Math.min(wait, Math.max(0, ownWatchDueNanos() - now));
        }
        if (!answered && deadlineNanos - now > 0) {
            wait = Math.min(wait, deadlineNanos - now);
        }
        return now + wait;
    }

    /** Returns whether the listener has received a result. */
    boolean answered() {
        return answered;
    }

    /** Returns a future that completes when the participant's node is deleted or certain to end with its session. */
    public CompletableFuture<Void> finished() {
        return finished.copy();
    }

    /** Ends the participation: the recipe no longer needs it, or releases what it holds. */
    public void abandon() {
        tell(participant -> abandon(NotAdmittedReason.CANCELLED));
    }

    /** Ends the participation because of its timeout, unless the listener has received a result. */
    void timeOut() {
        tell(participant -> {
            if (!answered) {
                abandon(NotAdmittedReason.TIMEOUT);
            }
        });
    }

    private void abandon(NotAdmittedReason reason) {
        machine.abandon(reason);
        if (hold != null && !answered) {
            // admitted, but abandoned before the session lease was sufficient
            reportGaveUp(reason);
        }
    }

    /** Tells the machine that its admission rule has changed. */
    public void ruleChanged() {
        tell(ContentionMachine::ruleChanged);
    }

    /** Tells the machine what depends on time: the lease that is about to end, and the watch on the own node. */
    void checkClock() {
        if (!watchesOwnNode && ownWatchDueNanos() - System.nanoTime() <= 0) {
            watchesOwnNode = true;
            tell(ContentionMachine::ownWatchDue);
        }
        HeldNode held = hold;
        if (held != null && held.isSuspended()) {
            tell(ContentionMachine::leaseExpiring);
        }
    }

    private void tell(Consumer<? super ContentionMachine> event) {
        enqueue(event);
        drain();
    }

    /** Adds an event for a caller that holds a lock. The caller must call {@link #drain()} without the lock. */
    void enqueue(Consumer<? super ContentionMachine> event) {
        serial.enqueue(() -> {
            try {
                event.accept(machine);
                LOG.trace("path={} {}", parent, machine);
            } catch (Throwable e) {
                // later events must still reach the machine, such as the one that ends the wait
                LOG.error("participant failed {}", this, e);
            }
        });
    }

    /** Passes the events in the queue to the machine, unless another thread is doing so. */
    void drain() {
        serial.drain();
    }

    private void reportGaveUp(NotAdmittedReason reason) {
        answered = true;
        listener.gaveUp(reason, refusal);
    }

    /**
     * Logs a warning when the sequence numbers below a node approach their overflow, once for each node.
     *
     * @return whether this call has logged the warning
     */
    static boolean warnOfOverflow(String parent, String name) {
        if (!QueuePosition.isLateInRange(name) || !WARNED.add(parent)) {
            return false;
        }
        LOG.warn(
                "sequence numbers have used 80 % of their range path={} node={}; Baton's clients keep the order after"
                        + " the overflow, others do not. To restart at 0, delete the path while it has no participants",
                parent, name);
        return true;
    }

    @Override
    public String toString() {
        return "ContentionDriver[" + parent + ", " + machine + "]";
    }

    /** Executes the commands of the machine, which calls it in tasks of {@link #serial}. */
    private final class Commands implements ContentionCommands, LocalParticipants.Follower {
        @Override
        public void create(int ticket, String prefix, @Nullable String replaced) {
            leaveOwnNode();
            String path = ZnodePath.child(parent, prefix);
            // the recipe computes the data of the node, which can throw
            CompletableFuture<CreateResult> request = RecipeUtils.futureOf(() -> replaced == null
                    ? client.createAsync(path, spec.data().get(), IN_LINE)
                    : client.transaction()
                            .check(ZnodePath.child(parent, replaced))
                            .create(path, spec.data().get(), IN_PLACE)
                            .commitAsync()
                            .thenApply(results -> results.created(1)));
            onReply(ticket, request, created -> {
                String name = ZnodePath.name(created.path());
                warnOfOverflow(parent, name);
                if (!finished.isDone()) {
                    ownName = name;
                    monitor.participants().appeared(name);
                }
                machine.created(
                        ticket, name, created.stat().czxid(), created.stat().ephemeralOwner());
            });
        }

        /**
         * Tells the local participants behind the own node to check it themselves, unless this client has deleted it.
         */
        private void leaveOwnNode() {
            if (ownName != null) {
                monitor.participants().abandoned(ownName);
                ownName = null;
            }
        }

        @Override
        public void createParents(int ticket) {
            CompletableFuture<Void> request = spec.persistentParent()
                    ? RecipeUtils.ensureExists(client, parent, new byte[0], CreateOptions.DEFAULT.withParents())
                    : RecipeUtils.ensureContainer(client, parent);
            onReply(ticket, request, nothing -> machine.done(ticket));
        }

        @Override
        public void list(int ticket, boolean sync) {
            var request = RecipeUtils.afterSync(sync, client, parent, () -> client.getChildrenAsync(parent));
            onReply(ticket, request, children -> listed(ticket, children));
        }

        private void listed(int ticket, NodeChildren children) {
            List<String> names = AdmissionRule.participants(children.names());
            monitor.participants().listed(names);
            machine.listed(ticket, names);
        }

        @Override
        public void listLocally(int ticket) {
            List<String> known = ownName == null ? null : monitor.participants().exactListingFor(ownName);
            if (known == null) {
                list(ticket, false);
            } else {
                tell(participant -> participant.listed(ticket, known));
            }
        }

        @Override
        public void watchChildren(int ticket) {
            Watch watch = new Watch(ContentionDriver.this, ticket, parent, WatcherType.CHILDREN);
            var request = watch.setBy(client.getChildrenAsync(parent, watch));
            onReply(ticket, request, children -> listed(ticket, children));
        }

        @Override
        public void watchNode(int ticket, String name, boolean sync) {
            if (!name.equals(ownName) && monitor.participants().follow(name, ticket, this)) {
                followed.add(name);
                return;
            }
            String path = ZnodePath.child(parent, name);
            Watch watch = new Watch(ContentionDriver.this, ticket, path, WatcherType.DATA);
            // getData instead of exists, which would leave a watch on a missing node
            CompletableFuture<NodeData> request =
                    RecipeUtils.afterSync(sync, client, parent, () -> watch.setBy(client.getDataAsync(path, watch)));
            request.whenComplete((node, error) -> tell(participant -> {
                if (error == null) {
                    boolean revoked = ParticipantInspector.isAsked(node.data());
                    participant.nodeSeen(
                            ticket, node.stat().czxid(), node.stat().ephemeralOwner(), revoked);
                } else if (CallbackFuture.unwrapped(error) instanceof NoNodeException) {
                    participant.nodeGone(ticket);
                } else {
                    failed(ticket, error);
                }
            }));
        }

        @Override
        public void localNodeEnded(int ticket, boolean deleted) {
            watchEnded(ticket, deleted);
        }

        @Override
        public void delete(int ticket, String name) {
            client.deleteAsync(ZnodePath.child(parent, name))
                    .whenComplete((nothing, error) -> tell(participant -> {
                        if (error == null || error instanceof NoNodeException) {
                            monitor.participants().removed(name);
                            participant.done(ticket);
                            return;
                        }
                        if (RecipeUtils.failureOf(error) == NodeFailure.REFUSED && !RecipeUtils.isFinal(error)) {
                            LOG.warn(
                                    "cannot delete the participant's node, it stays until the session ends path={} node={}",
                                    parent,
                                    name,
                                    error);
                        }
                        failed(ticket, error);
                    }));
        }

        private <T> void onReply(int ticket, CompletableFuture<T> request, Consumer<T> success) {
            request.whenComplete((value, error) -> tell(participant -> {
                if (error == null) {
                    success.accept(value);
                } else {
                    failed(ticket, error);
                }
            }));
        }

        private void failed(int ticket, Throwable wrapped) {
            Throwable error = CallbackFuture.unwrapped(wrapped);
            if (RecipeUtils.isFinal(error)) {
                refusal = error;
                machine.clientClosed();
                return;
            }
            // for the machine, only a missing node is a conflict
            NodeFailure failure = RecipeUtils.failureOf(error);
            if (failure == NodeFailure.REFUSED
                    || (failure == NodeFailure.CONFLICT && !(error instanceof NoNodeException))) {
                refusal = error;
                failure = NodeFailure.REFUSED;
            }
            machine.failed(ticket, failure);
        }

        @Override
        public void pause(int ticket, int attempt) {
            monitor.after(attempt, () -> tell(participant -> participant.pauseOver(ticket)));
        }

        @Override
        public void admitted(String name, long czxid, long owner) {
            String path = ZnodePath.child(parent, name);
            hold = new HeldNode(ContentionDriver.this, client, path, czxid, owner, monitor.callbacks());
            handOver();
        }

        private HeldNode held() {
            return Objects.requireNonNull(hold, "the participant is not admitted");
        }

        /**
         * Passes the admission to the listener if the session lease is sufficient; otherwise the client extends it
         * first.
         */
        private void handOver() {
            HeldNode held = held();
            if (!held.isFresh()) {
                tell(ContentionMachine::leaseExpiring);
                return;
            }
            LOG.debug("admitted {}", held);
            answered = true;
            if (!listener.admitted(held)) {
                held.release();
            }
        }

        @Override
        public void suspended() {
            held().suspend();
            LOG.debug("suspended {}", hold);
        }

        @Override
        public void resumed() {
            held().resume();
            LOG.debug("resumed {}", hold);
            if (!answered) {
                handOver();
            }
        }

        @Override
        public void revocationRequested() {
            LOG.debug("revocation requested {}", hold);
            held().revocationRequested();
        }

        @Override
        public void lost(LostReason reason) {
            if (answered) {
                LOG.debug("lost reason={} {}", reason, hold);
                held().lose(reason);
            } else if (reason == LostReason.CLIENT_CLOSED) {
                reportGaveUp(NotAdmittedReason.CLOSED);
            } else {
                answered = true;
                listener.lost(reason);
            }
        }

        @Override
        public void gaveUp(NotAdmittedReason reason) {
            reportGaveUp(reason);
        }

        /**
         * Ends all watches. This needs no request if all events have arrived, as after an admission and its release.
         */
        @Override
        public void finished() {
            monitor.end(ContentionDriver.this);
            watches.forEach(watch -> watch.remove(client));
            watches.clear();
            followed.forEach(name -> monitor.participants().unfollow(name, this));
            leaveOwnNode();
            finished.complete(null);
        }
    }

    private void watchEnded(int ticket, boolean deleted) {
        tell(participant -> {
            if (deleted) {
                participant.nodeGone(ticket);
            } else {
                participant.changed(ticket);
            }
        });
    }

    /** A watch for one event, which the end of the participation can remove before. Thread-safe. */
    private static final class Watch implements Watcher {
        private final int ticket;
        private final String path;
        private final WatcherType type;

        /** Null after the end, so that a client that still has the watch does not keep the participant in memory. */
        private volatile @Nullable ContentionDriver driver;

        /** The session that has the watch; 0 until the read has a reply. */
        private volatile long session;

        Watch(ContentionDriver driver, int ticket, String path, WatcherType type) {
            this.driver = driver;
            this.ticket = ticket;
            this.path = path;
            this.type = type;
            driver.watches.add(this);
        }

        /** Returns the reply of the read that sets this watch. A failed read leaves no watch. */
        <T> CompletableFuture<T> setBy(CompletableFuture<T> read) {
            return read.whenComplete((value, error) -> {
                ContentionDriver owner = driver;
                if (owner != null && error == null) {
                    session = owner.client.sessionId();
                } else if (owner != null) {
                    owner.watches.remove(this);
                }
            });
        }

        @Override
        public void onEvent(WatchedEvent event) {
            ContentionDriver owner = driver;
            if (owner != null) {
                owner.watches.remove(this);
                owner.watchEnded(ticket, type == WatcherType.DATA && event.type() == WatchEventType.NODE_DELETED);
            }
        }

        /** Removes the watch from the client. The server removes it too, unless other code of the client needs it. */
        void remove(BatonClient client) {
            driver = null;
            if (session == 0 || session == client.sessionId()) {
                RecipeUtils.unwatch(client, path, type, this);
            }
        }
    }
}
