package dev.baton.recipes.internal.contention;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.CreateResult;
import dev.baton.client.NodeData;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.event.Watcher;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.CreateMode;
import dev.baton.data.Stat;
import dev.baton.data.WatchEventType;
import dev.baton.data.WatcherType;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.RejectedDeletion;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.node.SequenceExhaustedException;
import dev.baton.recipes.internal.node.SessionBudget;
import dev.baton.recipes.internal.node.SessionFullException;
import dev.baton.recipes.internal.node.Sessions;
import dev.baton.recipes.internal.node.Waits;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.recipes.internal.statemachine.ContentionCommands;
import dev.baton.recipes.internal.statemachine.ContentionCommands.NotAdmittedReason;
import dev.baton.recipes.internal.statemachine.ContentionMachine;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.recipes.internal.statemachine.OwnNode;
import dev.baton.recipes.internal.statemachine.QueuePosition;
import dev.baton.recipes.internal.statemachine.SessionEvents;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Drives one {@link ContentionMachine}: sends its requests, and feeds it replies, watch events, session changes and
 * timer events.
 *
 * <p>Confined to the event loop, except for {@link #abandon}. Each event runs as a separate task, so the state machine
 * is never re-entered from one of its own commands.
 */
public final class ContentionDriver {
    /**
     * The callback of the recipe that is waiting for admission. The driver calls exactly one of these methods, once.
     * They must be fast and must not run user code.
     */
    public interface Listener {
        /**
         * Called when the participant has been admitted with a sufficient session lease. Returns false if the recipe no
         * longer wants the lock, permit or leadership.
         */
        boolean admitted(HeldNode held);

        /**
         * Called when the participant gives up without being admitted.
         *
         * @param cause the server's rejection or the error that closed the client; null for other reasons
         */
        void gaveUp(NotAdmittedReason reason, @Nullable Throwable cause);

        /** Called when the participant lost its znode while only the session lease delayed its admission. */
        void lost(LostReason reason);
    }

    private static final SafeLogger LOG = SafeLogger.of(ContentionDriver.class);

    /** The delay before a participant watches its own znode, so that short acquisitions need no such watch. */
    private static final long OWN_WATCH_DELAY_NANOS = 250_000_000;

    private static final int SEQUENCE_DIGITS = 10;

    private static final CreateOptions SEQUENTIAL = CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL);
    private static final CreateOptions FIXED_NAME = CreateOptions.of(CreateMode.EPHEMERAL);

    private final RecipeContext context;
    private final BatonClient client;
    private final LocalParticipants participants;
    private final SharedListings listings;
    private final ParentPath parents;
    private final SessionMonitor monitor;
    private final ContentionSpec spec;
    private final String parent;
    private final long startNanos = System.nanoTime();
    private final Listener listener;

    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    /** This participant's watches, at most one for each znode. */
    private final List<Watch> watches = new ArrayList<>();

    private final ContentionMachine machine;
    private @Nullable String ownName;
    private @Nullable Object thread;

    /** The participants that this one saw when it was first ranked, or at least the first of them. */
    private List<String> firstSeen = List.of();

    private long firstSeenNanos;

    /** The time at which a watched predecessor last left the queue. */
    private long lastDepartureNanos = startNanos;

    /** The most recent error with which the server permanently rejected a request; null if there is none. */
    private @Nullable Throwable rejection;

    /** The znodes that this participant is waiting for and that belong to other participants of the same client. */
    private final Set<String> followed = new HashSet<>();

    private @Nullable HeldNode hold;
    private boolean waiting = true;
    private long deadlineNanos;

    private boolean watchesOwnNode;
    private boolean deleteSent;

    /** What the participant's znode has added to the {@link SessionBudget}. */
    private int budgetedBytes;

    private ContentionDriver(RecipeContext context, ContentionSpec spec, Listener listener) {
        this.client = context.client();
        this.monitor = SessionMonitor.of(context);
        this.context = context;
        this.participants = LocalParticipants.join(context, spec.parent(), this);
        this.listings = participants.listings();
        this.parents = new ParentPath(context, spec.parent(), spec.persistentParent());
        this.spec = spec;
        this.parent = spec.parent();
        this.deadlineNanos = startNanos + RecipeContext.nanos(spec.timeout());
        this.listener = listener;
        ContentionSpec.ReplacedNode replaced = spec.replaced();
        OwnNode own = OwnNode.first(
                ParticipantLayout.newParticipantId(), spec.label(), replaced == null ? null : replaced.name());
        this.machine = new ContentionMachine(new Commands(), own, spec.rule(), spec.waits());
    }

    /** Returns whether this participant needs exclusive access, as a mutex or a writer does. */
    boolean isExclusive() {
        return spec.rule() == AdmissionRule.MUTEX || spec.rule() == AdmissionRule.WRITER;
    }

    /** Starts a new participant. The listener is called asynchronously, in a later task. */
    public static ContentionDriver start(RecipeContext context, ContentionSpec spec, Listener listener) {
        ContentionDriver driver = new ContentionDriver(context, spec, listener);
        driver.monitor.add(driver);
        // The monitor may still deliver older session changes afterwards, but the state machine recognizes those by
        // their session id.
        driver.enqueue(context.isClosing() ? SessionEvents::clientClosed : Sessions.firstEventOf(driver.client));
        driver.enqueue(ContentionMachine::start);
        driver.monitor.tickBy(driver.startNanos + Math.min(RecipeContext.nanos(spec.timeout()), OWN_WATCH_DELAY_NANOS));
        return driver;
    }

    /** Returns whether the listener is still waiting for its result. */
    boolean isWaiting() {
        return waiting;
    }

    /**
     * Returns a future that completes when the participant's znode is deleted or is certain to disappear with its
     * session.
     */
    public CompletableFuture<Void> finished() {
        return finished.copy();
    }

    /**
     * Withdraws the participant, which either stops waiting or releases what it holds. May be called from any thread.
     */
    public void abandon() {
        if (context.isClosing()) {
            // While the client is closing, let the znode be deleted with the session. Deleting it now, as a multi-lock
            // would when it releases its other parts, could admit the next holder while tasks are still running under
            // the lock.
            enqueue(ContentionMachine::clientClosed);
            return;
        }
        enqueue(participant -> participant.abandon(NotAdmittedReason.CANCELLED));
    }

    /** Delivers the timer events that are due, and returns the nanoseconds until the next one. */
    long tick(long now) {
        long untilTimeout = waiting ? deadlineNanos - now : Long.MAX_VALUE;
        if (untilTimeout <= 0) {
            untilTimeout = Long.MAX_VALUE;
            timeOut();
        }
        long untilOwnWatch = startNanos + OWN_WATCH_DELAY_NANOS - now;
        if (untilOwnWatch <= 0 && !watchesOwnNode) {
            watchesOwnNode = true;
            enqueue(ContentionMachine::ownWatchDue);
        }
        return watchesOwnNode ? untilTimeout : Math.min(untilTimeout, untilOwnWatch);
    }

    /**
     * Withdraws the participant on timeout, unless its listener already has a result. If the timeout is very short,
     * waits for the replies in flight first, so that a free lock is still acquired; see {@link Waits#replyTimeout}.
     */
    private void timeOut() {
        enqueue(participant -> {
            if (!waiting) {
                return;
            }
            long replyDeadline = startNanos + Waits.replyTimeout(client).toNanos();
            if (replyDeadline - System.nanoTime() > 0) {
                // Stop waiting for other participants, but give the requests in flight more time, so that even a tiny
                // timeout acquires a free lock.
                deadlineNanos = replyDeadline;
                monitor.tickBy(replyDeadline);
                participant.stopWaiting();
            } else {
                participant.abandon(NotAdmittedReason.TIMEOUT);
            }
        });
    }

    /** Tells the state machine that its admission rule has changed. */
    public void ruleChanged() {
        enqueue(ContentionMachine::ruleChanged);
    }

    /** Queues an event for the state machine, behind any pending events. */
    void enqueue(Consumer<? super ContentionMachine> event) {
        context.execute(() -> {
            try {
                event.accept(machine);
                LOG.trace("path={} {}", parent, machine);
            } catch (Throwable e) {
                // keep going: later events, such as the timeout, must still reach the state machine
                LOG.error("internal error in a lock or election participant {}", this, e);
            }
        });
    }

    // ---- for timeout messages

    /** Returns the name of the participant's znode, or null if it has none. */
    public @Nullable String ownName() {
        return ownName;
    }

    /** Records the requesting thread, for {@link LocalParticipants#heldByThread}. */
    public void requestedBy(@Nullable Object caller) {
        thread = caller;
    }

    boolean isHeldBy(@Nullable Object caller) {
        return caller != null && thread == caller && hold != null && hold.state() != LockState.RELEASED;
    }

    /**
     * Returns how long the given holder has held the lock while this participant was watching, or null if that is
     * unknown.
     *
     * @param holdersOf selects the holders from a list of participants in queue order
     * @param directlyAhead whether the holder is directly ahead of this participant, which therefore saw the previous
     *     holder leave
     */
    public @Nullable Duration seenHolding(String holder, UnaryOperator<List<String>> holdersOf, boolean directlyAhead) {
        if (foundHolding(holder, holdersOf)) {
            return Duration.ofNanos(System.nanoTime() - firstSeenNanos);
        }
        return directlyAhead && lastDepartureNanos != startNanos
                ? Duration.ofNanos(System.nanoTime() - lastDepartureNanos)
                : null;
    }

    /** Returns whether the given holder already held the lock when this participant joined the queue. */
    public boolean foundHolding(String holder, UnaryOperator<List<String>> holdersOf) {
        return holdersOf.apply(QueuePosition.inOrder(firstSeen)).contains(holder);
    }

    /** Returns whether the participant found others in the queue. */
    public boolean hasSeenOthersThan(String own) {
        return firstSeen.stream().anyMatch(name -> !name.equals(own));
    }

    @Override
    public String toString() {
        return "ContentionDriver[" + parent + ", " + machine + "]";
    }

    /** Executes the commands of the state machine, on the event loop. */
    private final class Commands implements ContentionCommands, LocalParticipants.Follower {
        @Override
        public void create(int ticket, String prefix, @Nullable String replaced) {
            leaveOwnNode();
            String path = ZnodePath.child(parent, prefix);
            if (!addToBudget(path)) {
                var full = new SessionFullException(
                        Failures.context("join", parent, client),
                        SessionBudget.of(context).bytesMax());
                enqueue(participant -> failed(ticket, full));
                return;
            }
            if (replaced == null) {
                parents.createAhead();
            } else if (!listings.downgrades(replaced)) {
                // The writer is lost, or belongs to another client, whose participants would overlook the reader.
                enqueue(participant -> participant.failed(ticket, NodeFailure.CONFLICT));
                return;
            }
            // futureOf also catches exceptions from the recipe's supplier of the znode's data
            CompletableFuture<CreateResult> request = Futures.futureOf(() -> replaced == null
                    ? client.createAsync(path, spec.data().get(), SEQUENTIAL)
                    : client.transaction()
                            .check(ZnodePath.child(parent, replaced))
                            .create(path, spec.data().get(), FIXED_NAME)
                            .commitAsync()
                            .thenApply(results -> results.created(1)));
            onReply(ticket, request, created -> {
                Stat stat = created.stat();
                machine.created(ticket, ZnodePath.name(created.path()), stat.czxid(), stat.ephemeralOwner());
            });
        }

        /** Returns whether the session has room. A participant that tries again, or downgrades its lock, always fits. */
        private boolean addToBudget(String prefix) {
            if (budgetedBytes == 0) {
                SessionBudget budget = SessionBudget.of(context);
                int bytes = Integer.BYTES + context.serverPath(prefix).getBytes(UTF_8).length + SEQUENCE_DIGITS;
                if (bytes > budget.bytesLeft() && spec.replaced() == null) {
                    return false;
                }
                budget.add(bytes);
                budgetedBytes = bytes;
            }
            return true;
        }

        @Override
        public void joined(String name) {
            participants.warnOfOverflow(parent, name);
            ownName = name;
            participants.appeared(name);
        }

        /**
         * Tells this client's other participants that are waiting for our znode to watch it on the server, because we
         * will no longer notify them. Does nothing if we have already deleted the znode.
         */
        private void leaveOwnNode() {
            if (ownName != null) {
                participants.abandoned(ownName);
                ownName = null;
            }
        }

        @Override
        public void createParents(int ticket) {
            onReply(ticket, parents.repair(), nothing -> machine.done(ticket));
        }

        @Override
        public boolean isCrowded() {
            return listings.isCrowded();
        }

        @Override
        public void list(int ticket, boolean sync) {
            onReply(ticket, listings.list(client, spec, ownName, sync), answer -> {
                saw(answer.front());
                machine.listed(ticket, answer.names());
            });
        }

        private void saw(List<String> names) {
            if (firstSeen.isEmpty()) {
                firstSeen = names;
                firstSeenNanos = System.nanoTime();
            }
        }

        @Override
        public void watchChildren(int ticket) {
            Watch watch = watchOn(parent, WatcherType.CHILDREN);
            var request = watch.setBy(ticket, client.getChildrenAsync(parent, watch));
            onReply(ticket, request, children -> {
                List<String> names = AdmissionRule.participants(children.names());
                saw(names);
                machine.listed(ticket, names);
            });
        }

        @Override
        public void watchNode(int ticket, String name, boolean sync) {
            // If another participant of this client owns the znode, it notifies us directly, and no watch is needed.
            if (!name.equals(ownName) && participants.follow(name, ticket, this)) {
                followed.add(name);
                return;
            }
            String path = ZnodePath.child(parent, name);
            if (sync) {
                HoldConfirmations.of(context).request(parent, synced -> {
                    if (!finished.isDone()) { // skip the read if already finished, or its watch would leak
                        CompletableFuture<NodeData> read = readAndWatch(ticket, path);
                        onNodeRead(ticket, name, synced.thenCompose(done -> read));
                    }
                });
            } else {
                onNodeRead(ticket, name, readAndWatch(ticket, path));
            }
        }

        private CompletableFuture<NodeData> readAndWatch(int ticket, String path) {
            Watch watch = watchOn(path, WatcherType.DATA);
            // Use getData rather than exists, which would leave a watch on a missing znode.
            return watch.setBy(ticket, client.getDataAsync(path, watch));
        }

        private void onNodeRead(int ticket, String name, CompletableFuture<NodeData> request) {
            request.whenComplete((node, error) -> enqueue(participant -> {
                if (error == null) {
                    boolean revoked = ParticipantInspector.isRevocationRequested(node.data());
                    participant.nodeSeen(
                            ticket, node.stat().czxid(), node.stat().ephemeralOwner(), revoked);
                } else if (CallbackFuture.unwrapped(error) instanceof NoNodeException) {
                    listings.gone(name);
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
            String path = ZnodePath.child(parent, name);
            deleteSent = true;
            client.deleteAsync(path)
                    .whenComplete((nothing, error) -> enqueue(participant -> {
                        if (error == null || error instanceof NoNodeException) {
                            participants.removed(name);
                            participant.done(ticket);
                            return;
                        }
                        if (Failures.failureOf(error) == NodeFailure.REFUSED && !Failures.isFinal(error)) {
                            // The name is unique to this participant, so no version is needed.
                            RejectedDeletion.retry(
                                    client,
                                    client.sessionId(),
                                    "a participant's znode",
                                    path,
                                    error,
                                    () -> client.deleteAsync(path));
                        }
                        failed(ticket, error);
                    }));
        }

        private <T> void onReply(int ticket, CompletableFuture<T> request, Consumer<T> success) {
            request.whenComplete((value, error) -> enqueue(participant -> {
                if (error == null) {
                    success.accept(value);
                } else {
                    failed(ticket, error);
                }
            }));
        }

        private void failed(int ticket, Throwable wrapped) {
            Throwable error = CallbackFuture.unwrapped(wrapped);
            if (Failures.isFinal(error)) {
                rejection = error;
                machine.clientClosed();
                return;
            }
            // The state machine interprets CONFLICT as a missing znode, so report any other kind of conflict as a
            // rejection.
            NodeFailure failure = Failures.failureOf(error);
            if (failure == NodeFailure.REFUSED
                    || (failure == NodeFailure.CONFLICT && !(error instanceof NoNodeException))) {
                rejection = error;
                failure = NodeFailure.REFUSED;
            }
            machine.failed(ticket, failure);
        }

        @Override
        public void pause(int ticket, int attempt) {
            context.scheduleNanos(
                    Requests.backoffNanos(attempt), () -> enqueue(participant -> participant.backoffElapsed(ticket)));
        }

        @Override
        public boolean hasSufficientLease(long session) {
            return new SessionLease(context, session).isSufficient();
        }

        @Override
        public void admitted(String name, long czxid, long owner) {
            String path = ZnodePath.child(parent, name);
            ContentionSpec.ReplacedNode replaced = spec.replaced();
            // A downgraded lock keeps the write lock's fencing token, because the czxid of its new znode is larger than
            // the tokens of the participants already waiting behind it.
            long token = replaced == null ? czxid : replaced.fencingToken();
            HeldNode held = new HeldNode(ContentionDriver.this, context, LeaseWatchdog.of(context), path, token, owner);
            hold = held;
            waiting = false;
            held.checkLease();
            LOG.debug("admitted {}", held);
            if (!listener.admitted(held)) {
                held.release();
            }
        }

        private HeldNode held() {
            return Objects.requireNonNull(hold, "the participant is not a holder yet");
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
        }

        @Override
        public void revocationRequested() {
            LOG.debug("revocation requested {}", hold);
            held().revocationRequested();
        }

        @Override
        public void lost(LostReason reason) {
            if (hold != null) {
                LOG.debug("lost reason={} {}", reason, hold);
                held().lose(reason);
            } else {
                waiting = false;
                listener.lost(reason);
            }
        }

        @Override
        public void gaveUp(NotAdmittedReason reason) {
            if (reason == NotAdmittedReason.REFUSED && machine.isSequenceExhausted()) {
                rejection = new SequenceExhaustedException(Failures.context("join", parent, client));
            }
            waiting = false;
            listener.gaveUp(reason, rejection);
        }

        /**
         * Removes all watches. This needs no request if they have all fired, as is usual after an admission and a
         * release.
         */
        @Override
        public void finished() {
            monitor.remove(ContentionDriver.this);
            SessionBudget.of(context).add(-budgetedBytes);
            budgetedBytes = 0;
            watches.forEach(watch -> watch.remove(client));
            watches.clear();
            followed.forEach(name -> participants.unfollow(name, this));
            parents.leave(context.isClosing() && ownName != null && !deleteSent);
            leaveOwnNode();
            participants.leave(ContentionDriver.this);
            finished.complete(null);
        }
    }

    private void watchEnded(int ticket, boolean deleted) {
        enqueue(participant -> {
            if (deleted) {
                lastDepartureNanos = System.nanoTime();
                participant.nodeGone(ticket);
            } else {
                participant.changed(ticket);
            }
        });
    }

    /**
     * Returns the watcher for a read. The client restores watches after a reconnection, and registers a watcher only
     * once, so reusing it keeps repeated reads from piling up watchers.
     */
    private Watch watchOn(String path, WatcherType type) {
        watches.removeIf(watch -> !watch.mayFire(client));
        for (Watch watch : watches) {
            if (watch.path.equals(path) && watch.type == type) {
                return watch;
            }
        }
        Watch watch = new Watch(this, path, type);
        watches.add(watch);
        return watch;
    }

    /** A one-shot watch that is removed if the participant finishes before it fires. */
    private static final class Watch implements Watcher {
        private final String path;
        private final WatcherType type;

        /** Cleared when the participant finishes, so that a lingering watch does not keep it in memory. */
        private @Nullable ContentionDriver driver;

        /** The session in which the watch was set, or 0 if it has not been set yet or has fired. */
        private long session;

        /** The newest ticket among the reads that have set the watch. The state machine has dropped the older ones. */
        private int ticket;

        private int readsInFlight;

        Watch(ContentionDriver driver, String path, WatcherType type) {
            this.driver = driver;
            this.path = path;
            this.type = type;
        }

        /** Tracks a read that sets this watch, and returns its result. */
        <T> CompletableFuture<T> setBy(int readTicket, CompletableFuture<T> read) {
            readsInFlight++;
            return read.whenComplete((value, error) -> {
                readsInFlight--;
                ContentionDriver owner = driver;
                if (owner != null && error == null) {
                    session = owner.client.sessionId();
                    // Take over the ticket only now, because an event ahead of the reply belongs to an earlier read.
                    ticket = Math.max(ticket, readTicket);
                }
            });
        }

        boolean mayFire(BatonClient client) {
            // A watch from an earlier session has disappeared with that session.
            return readsInFlight > 0 || (session != 0 && session == client.sessionId());
        }

        @Override
        public void onEvent(WatchedEvent event) {
            ContentionDriver owner = driver;
            if (owner != null) {
                session = 0;
                boolean deleted = type == WatcherType.DATA && event.type() == WatchEventType.NODE_DELETED;
                if (deleted) {
                    owner.listings.gone(ZnodePath.name(path));
                }
                owner.watchEnded(ticket, deleted);
            }
        }

        /**
         * Removes the watch from the client. The server removes it too, unless another watcher in this client still
         * needs it.
         */
        void remove(BatonClient client) {
            driver = null;
            if (mayFire(client)) {
                Requests.unwatch(client, path, type, this);
            }
        }
    }
}
