package dev.baton.recipes.internal.statemachine;

import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.statemachine.AdmissionRule.Decision;
import dev.baton.recipes.internal.statemachine.ContentionCommands.NotAdmittedReason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The protocol of one participant in a lock, semaphore or election. The state machine creates an ephemeral sequential
 * znode, lists its siblings, and waits for its predecessor. Once admitted, it holds the znode, and finally deletes it.
 * It always knows whether its znode may exist, and does not finish until the znode is deleted or is certain to
 * disappear with its session.
 *
 * <pre>
 *   CREATING --created--> RANKING --first--> HOLDING ----lease ends-----> SUSPENDED --seen again--> HOLDING
 *    |  ^  \                ^  \                 \                            \
 *    |  |   outcome         |   others before    release                      gone, replaced, session lost --> DONE
 *    |  |   unknown         |   v                  v
 *    |  |    v              +- WAITING          REMOVING --removed, or session lost--> DONE
 *    |  |   RESOLVING_CREATE --own node found--> VERIFYING_NODE --own session--> RANKING
 *    |  +-- not there                            other session --> CREATING
 *    parent missing --> CREATING_PARENTS --> CREATING
 *   RANKING --first, but the lease is short--> SUSPENDED
 * </pre>
 *
 * <ul>
 *   <li><b>Create with an unknown outcome.</b> The name begins with an id that is never reused, so the machine can sync
 *       and look for it among the children. The leader answers the sync after all earlier requests of the session, so a
 *       znode that is not in the listing will not appear later.
 *   <li><b>Session.</b> A znode counts only if the current session owns it. A waiter that loses its session or its
 *       znode creates a new znode, with a new id, at the back of the queue. A holder loses its admission.
 *   <li><b>Reconnection.</b> The machine ignores its earlier watches, and re-reads its znode and its predecessor. A
 *       holder keeps holding meanwhile, because its lease does not depend on the connection.
 *   <li><b>Suspension.</b> A holder whose lease is about to run out is suspended, until a read after a sync shows its
 *       znode with the same creation zxid and owner, and the lease is sufficient again. A participant whose turn comes
 *       while the lease is short starts out suspended, and the recipe learns of its admission only afterwards.
 *   <li><b>Admission without a listing.</b> The machine also watches its second predecessor. When that is deleted, it
 *       lists the children in advance, so it already knows that it is next when its predecessor leaves.
 *   <li><b>Watching its own znode.</b> The machine sets this watch only after {@link #ownWatchDue}, so short
 *       acquisitions need none. If another client deletes the znode before then, the machine notices when it sets the
 *       watch.
 *   <li><b>Lagging servers.</b> Such a server can show participants that have already left. But if it shows this
 *       participant's znode, it also shows all those ahead of it, so it can delay an admission but never cause a wrong
 *       one.
 *   <li><b>Giving up.</b> The machine reports this immediately, and then makes sure that no znode is left behind. If a
 *       create is still in flight, it first waits for the outcome.
 * </ul>
 *
 * <p>Replies and watch events carry the ticket of their request. The machine ignores tickets that it is no longer
 * waiting for, so late and duplicate events are harmless. Not thread-safe; the driver calls one method at a time.
 */
public final class ContentionMachine implements SessionEvents {
    /** The value of a ticket field when no such request is pending. Tickets match replies to their requests. */
    private static final int NONE = 0;

    private enum Phase {
        IDLE,
        CREATING,
        CREATING_PARENTS,
        RESOLVING_CREATE,
        VERIFYING_NODE,
        RANKING,
        WAITING,
        HOLDING,
        SUSPENDED,
        REMOVING,
        DONE
    }

    private final ContentionCommands commands;
    private final AdmissionRule rule;
    private final boolean waits;

    private Phase phase = Phase.IDLE;
    private boolean connected;
    private long session;
    private int failures;
    private OwnNode own;

    /** Whether the current phase's request is held back until the session is connected or a backoff has elapsed. */
    private boolean stalled;

    /** Whether the recipe has given up while the outcome of the create is still unknown. */
    private boolean abandoned;

    /** Whether the recipe has been told of the admission. */
    private boolean handedOver;

    /** Whether the timeout has expired, so that the participant is admitted only if it need not wait. */
    private boolean timedOut;

    /** Whether to watch our own znode, because the attempt has taken a while or the connection was lost. */
    private boolean watchesOwnNode;

    /** Whether the server has confirmed the watch requested with {@link #ownTicket}. */
    private boolean ownWatchConfirmed;

    /** A listing that arrived before the reply to the create. */
    private @Nullable List<String> earlyListing;

    /** The admission decision that the participant is currently waiting on. */
    private @Nullable Decision waitDecision;

    /**
     * Whether the predecessor's znode belongs to our session. If so, its deletion may mean that the session has expired
     * and that our znode is gone too, because the events for the two deletions can arrive in either order.
     */
    private boolean predecessorInSameSession;

    private boolean revocationRequested;
    private boolean revocationReported;

    // Each request gets a ticket that its reply or watch event carries. These fields hold the tickets that are still
    // pending; all other tickets are ignored.
    private int createTicket;
    private int listTicket;
    private int ownTicket;
    private int predecessorTicket;
    private int secondPredecessorTicket;
    private int parentsOrDeleteTicket;
    private int backoffTicket;
    private int lastTicket; // not a pending ticket, but the counter from which new ones are issued

    /**
     * Creates the state machine for one participant.
     *
     * @param own the node to create
     * @param rule decides when the participant is admitted
     * @param waits false to give up with {@link NotAdmittedReason#BUSY} instead of waiting
     */
    public ContentionMachine(ContentionCommands commands, OwnNode own, AdmissionRule rule, boolean waits) {
        this.commands = commands;
        this.own = own;
        this.rule = rule;
        this.waits = waits;
    }

    // ---- events from the recipe and the clock

    /** Starts the participant. Session events can arrive before or after this call. */
    public void start() {
        if (phase == Phase.IDLE) {
            enter(Phase.CREATING);
        }
    }

    /**
     * Withdraws the participant because the recipe no longer needs it. If the recipe knows of the admission, this
     * releases the znode, and the reason is ignored.
     */
    public void abandon(NotAdmittedReason reason) {
        if (abandoned) {
            return;
        }
        switch (phase) {
            case IDLE, CREATING_PARENTS -> giveUpAndFinish(reason);
            case CREATING, RESOLVING_CREATE -> {
                // If no create is in flight, we have no znode to delete. Otherwise we must wait for the outcome of the
                // create, because we cannot delete a znode whose name we do not know.
                if (phase == Phase.CREATING && createTicket == NONE) {
                    giveUpAndFinish(reason);
                } else {
                    abandoned = true;
                    commands.gaveUp(reason);
                }
            }
            case VERIFYING_NODE, RANKING, WAITING -> giveUpAndRemove(reason);
            case HOLDING, SUSPENDED -> {
                if (handedOver) {
                    enter(Phase.REMOVING);
                } else {
                    giveUpAndRemove(reason);
                }
            }
            case REMOVING, DONE -> {
                // already finishing
            }
        }
    }

    /** Reports that the timeout for waiting has expired. Requests that are in flight can still lead to an admission. */
    public void stopWaiting() {
        timedOut = true;
        if (phase == Phase.WAITING) {
            giveUpAndRemove(NotAdmittedReason.TIMEOUT);
        }
    }

    /** Reports that the admission rule has changed. */
    public void ruleChanged() {
        if (phase == Phase.WAITING && !stalled) {
            dropPredecessors();
            enter(Phase.RANKING);
        }
    }

    /** Reports that the session lease is about to expire, so that a holder must confirm its znode. */
    public void leaseExpiring() {
        if (phase == Phase.HOLDING) {
            commands.suspended();
            suspend();
        }
    }

    /**
     * Reports that the participant has existed long enough to start watching its own znode. Short-lived ones save that
     * watch.
     */
    public void ownWatchDue() {
        watchesOwnNode = true;
        if ((phase == Phase.WAITING || phase == Phase.HOLDING) && !stalled) {
            proceed();
        }
    }

    /** Reports that a backoff has elapsed. */
    public void backoffElapsed(int ticket) {
        if (ticket == backoffTicket && stalled) {
            proceed();
        }
    }

    // ---- session events

    @Override
    public void sessionUp(long sessionId) {
        // A different id means that the previous session has expired, even though we have not been told yet.
        if (session != 0 && session != sessionId) {
            sessionLost(session);
        }
        session = sessionId;
        connected = true;
        failures = 0;
        if (stalled) {
            proceed();
        }
    }

    @Override
    public void sessionDown() {
        connected = false;
        switch (phase) {
            case IDLE, CREATING, CREATING_PARENTS, RESOLVING_CREATE, VERIFYING_NODE, REMOVING, DONE -> {
                // Nothing to do: the pending request will still complete and report its outcome.
            }
            case RANKING -> {
                ownTicket = NONE;
                watchesOwnNode = true;
            }
            case WAITING, HOLDING, SUSPENDED -> {
                dropWatches();
                stalled = true;
                watchesOwnNode = true; // another client may delete our znode while we are disconnected
            }
        }
    }

    @Override
    public void sessionLost(long sessionId) {
        // Ignore a late report about an earlier session.
        if (session != 0 && session != sessionId) {
            return;
        }
        session = 0;
        connected = false;
        switch (phase) {
            case IDLE, CREATING_PARENTS, DONE -> {
                // There is no znode yet, or none anymore, so nothing was lost with the session.
            }
            case CREATING -> {
                // wait for the reply to the create, which may be executed in the next session
            }
            case RESOLVING_CREATE, VERIFYING_NODE, RANKING, WAITING -> restart();
            case HOLDING, SUSPENDED -> lose(LostReason.SESSION_LOST);
            case REMOVING -> finish();
        }
    }

    @Override
    public void clientClosed() {
        if (isAdmitted() && handedOver) {
            lose(LostReason.CLIENT_CLOSED);
        } else if (phase == Phase.REMOVING) {
            finish();
        } else if (phase != Phase.DONE) {
            giveUpAndFinish(NotAdmittedReason.CLOSED);
        }
    }

    // ---- replies and watch events

    /** Reports that the server has created our znode, with the given name, creation zxid and owning session. */
    public void created(int ticket, String name, long czxid, long owner) {
        if (ticket != createTicket) {
            return;
        }
        createTicket = NONE;
        failures = 0;
        if (session == 0 || owner != session) {
            // The session that owns the znode has expired since, which deletes the znode.
            restart();
            return;
        }
        own = own.found(name).seen(czxid, owner);
        commands.joined(name);
        if (abandoned) {
            enter(Phase.REMOVING);
            return;
        }
        List<String> names = earlyListing;
        earlyListing = null;
        // A listing that was pipelined behind the create has either arrived already or is still in flight.
        if (names != null && names.contains(name)) {
            phase = Phase.RANKING;
            rank(names);
        } else if (listTicket != NONE) {
            phase = Phase.RANKING;
        } else {
            // The listing was not sent, has failed, or was executed before the create and so lacks our znode.
            enter(Phase.RANKING);
        }
    }

    /** Reports that the client has created the parent, or deleted our znode. */
    public void done(int ticket) {
        if (ticket == parentsOrDeleteTicket && phase == Phase.CREATING_PARENTS) {
            parentsOrDeleteTicket = NONE;
            enter(Phase.CREATING);
        } else if (ticket == parentsOrDeleteTicket && phase == Phase.REMOVING) {
            finish();
        }
    }

    /** Reports the participants among the children of the parent. */
    public void listed(int ticket, List<String> names) {
        if (ticket == predecessorTicket) {
            // This is the reply to watchChildren. Keep the request's ticket, because the watch event will carry it too.
            failures = 0;
            rank(names);
        } else if (ticket == listTicket) {
            listTicket = NONE;
            failures = 0;
            switch (phase) {
                case CREATING -> earlyListing = names;
                case RESOLVING_CREATE -> resolveCreate(names);
                default -> rank(names);
            }
        }
    }

    private void resolveCreate(List<String> names) {
        String name = own.among(names);
        if (name == null) {
            restart();
        } else {
            own = own.found(name);
            commands.joined(name);
            // The znode exists, but a listing does not show its owner or czxid, so read it before relying on it.
            enter(abandoned ? Phase.REMOVING : Phase.VERIFYING_NODE);
        }
    }

    private void rank(List<String> names) {
        // Exhausted sequence numbers are not unique, so they define no order and could admit two holders.
        if (isSequenceExhausted()) {
            giveUpAndRemove(NotAdmittedReason.REFUSED);
            return;
        }
        QueuePosition position = QueuePosition.of(own.knownName(), names);
        // Our znode is gone, for example because another client deleted it. Rejoin at the back.
        if (!position.present()) {
            restart();
            return;
        }
        Decision decision = rule.decide(position);
        if (decision instanceof Decision.Admit) {
            dropPredecessors();
            hold();
        } else if (waits && !timedOut) {
            // The predecessor has changed, so the existing watches are on the wrong znodes.
            if (waitDecision instanceof Decision.Await before
                    && decision instanceof Decision.Await now
                    && !before.name().equals(now.name())) {
                dropPredecessors();
            }
            waitDecision = decision;
            enter(Phase.WAITING);
        } else {
            giveUpAndRemove(waits ? NotAdmittedReason.TIMEOUT : NotAdmittedReason.BUSY);
        }
    }

    /**
     * Reports that a znode exists and is now being watched.
     *
     * @param revoked whether its data contains a revocation request
     */
    public void nodeSeen(int ticket, long czxid, long owner, boolean revoked) {
        failures = 0;
        if (ticket == predecessorTicket) {
            predecessorInSameSession = owner == session;
        }
        if (ticket != ownTicket) {
            return;
        }
        ownWatchConfirmed = true;
        if (phase == Phase.VERIFYING_NODE) {
            if (owner == session) {
                own = own.seen(czxid, owner);
                enter(Phase.RANKING);
            } else {
                // The znode belongs to an earlier session and will disappear with it.
                restart();
            }
        } else if (czxid != own.czxid() || owner != own.owner()) {
            onOwnNodeGone(LostReason.NODE_REPLACED);
        } else {
            revocationRequested |= revoked;
            if (phase == Phase.SUSPENDED) {
                hold();
            }
            reportRevocation();
        }
    }

    /** Reports that a znode does not exist, or that a watched znode was deleted. The watch is no longer set. */
    public void nodeGone(int ticket) {
        if (ticket == ownTicket) {
            ownTicket = NONE;
            onOwnNodeGone(LostReason.NODE_DELETED);
        } else if (ticket == predecessorTicket) {
            dropPredecessors();
            if (connected && isAdmittedWithoutList()) {
                hold();
            } else if (phase == Phase.WAITING && !stalled && listTicket != NONE) {
                // A child listing is already in flight. Its reply comes after this event and so reflects the
                // predecessor's deletion, so there is no need to list again.
                phase = Phase.RANKING;
            } else {
                enter(Phase.RANKING);
            }
        } else if (ticket == secondPredecessorTicket) {
            secondPredecessorTicket = NONE;
            // The participant ahead of our predecessor has left, so we may be next. List the children now, so that the
            // predecessor's deletion can admit us without another round trip.
            if (phase == Phase.WAITING && !stalled) {
                list();
            }
        }
    }

    /**
     * Returns whether the predecessor's deletion admits this participant without listing the children again. This
     * requires that nobody else is ahead, and that our own znode still exists. We cannot assume the latter if the
     * predecessor shared our session, which may have expired, or if we should be watching our znode by now but the
     * watch is not confirmed yet.
     */
    private boolean isAdmittedWithoutList() {
        boolean isNext = waitDecision instanceof Decision.Await await && await.last();
        boolean ownWatched = ownTicket != NONE && ownWatchConfirmed;
        return isNext && !predecessorInSameSession && (!watchesOwnNode || ownWatched);
    }

    /** Reports that a watched znode or list of children has changed. The watch is no longer set. */
    public void changed(int ticket) {
        if (ticket == ownTicket) {
            ownTicket = NONE;
        } else if (ticket == predecessorTicket) {
            dropPredecessors();
        } else {
            secondPredecessorTicket = ticket == secondPredecessorTicket ? NONE : secondPredecessorTicket;
            return;
        }
        // Watches fire only once, so set the watch again. If a child listing is in flight, wait for its reply first.
        if (phase != Phase.RANKING) {
            proceed();
        }
    }

    /**
     * Reports that a request has failed. A conflict means that the znode is missing or, for a create or a listing, that
     * its parent is.
     */
    public void failed(int ticket, NodeFailure failure) {
        if (ticket == createTicket) {
            createTicket = NONE;
            createFailed(failure);
        } else if (ticket == listTicket) {
            listTicket = NONE;
            // Ignore a failed listing while the create is in flight. The reply to the create determines the next step.
            if (phase != Phase.CREATING) {
                readFailed(failure, this::restart); // a missing parent means our znode is gone too
            }
        } else if (ticket == ownTicket) {
            ownTicket = NONE;
            readFailed(failure, () -> onOwnNodeGone(LostReason.NODE_DELETED));
        } else if (ticket == predecessorTicket) {
            dropPredecessors();
            readFailed(failure, () -> enter(Phase.RANKING));
        } else if (ticket == secondPredecessorTicket) {
            // the watch on the second predecessor is only an optimization, so do not retry it
            secondPredecessorTicket = NONE;
        } else if (ticket == parentsOrDeleteTicket) {
            parentsOrDeleteTicket = NONE;
            // Finish if the znode is already gone. Also finish if the server rejects the delete, because the driver
            // then retries it in the background.
            if (phase == Phase.REMOVING && (failure == NodeFailure.CONFLICT || failure == NodeFailure.REFUSED)) {
                finish();
            } else if (failure == NodeFailure.REFUSED) {
                giveUpAndFinish(NotAdmittedReason.REFUSED);
            } else {
                // Back off, which also avoids a busy loop if other clients keep deleting the parents that we create.
                retryLater();
            }
        }
    }

    private void createFailed(NodeFailure failure) {
        listTicket = NONE;
        earlyListing = null;
        if (failure == NodeFailure.OUTCOME_UNKNOWN) {
            // Never simply retry the create. If it did succeed, its znode would block the queue, including us.
            enter(Phase.RESOLVING_CREATE);
        } else if (abandoned) {
            finish();
        } else if (failure == NodeFailure.TRANSIENT) {
            retryLater();
        } else if (failure == NodeFailure.REFUSED) {
            giveUpAndFinish(NotAdmittedReason.REFUSED);
        } else if (own.replaced() != null) {
            // A znode is missing. For a downgrade, that is the writer's znode, so the write lock is lost.
            giveUpAndFinish(NotAdmittedReason.REPLACED_NODE_GONE);
        } else {
            enter(Phase.CREATING_PARENTS);
        }
    }

    private void readFailed(NodeFailure failure, Runnable ifMissing) {
        if (failure == NodeFailure.CONFLICT) {
            ifMissing.run();
        } else if (failure != NodeFailure.REFUSED) {
            retryLater();
        } else if (isAdmitted()) {
            // A holder that may not read its znode cannot prove that it holds it.
            commands.lost(LostReason.UNVERIFIABLE);
            enter(Phase.REMOVING);
        } else if (own.name() == null) {
            // Without the name of our znode we cannot delete it, so give up and leave it to expire with the session.
            giveUpAndFinish(NotAdmittedReason.REFUSED);
        } else {
            if (!abandoned) {
                commands.gaveUp(NotAdmittedReason.REFUSED);
            }
            enter(Phase.REMOVING);
        }
    }

    // ---- requests

    private void enter(Phase next) {
        phase = next;
        if (next == Phase.REMOVING) {
            dropWatches();
            listTicket = NONE;
        }
        proceed();
    }

    /** Sends the requests of the current phase, or defers them until the session is connected. */
    private void proceed() {
        backoffTicket = NONE;
        stalled = !connected;
        if (stalled) {
            return;
        }
        switch (phase) {
            case CREATING -> {
                createTicket = ++lastTicket;
                commands.create(createTicket, own.prefix(), own.replaced());
                // In a crowd, the reply will probably show that we are behind other participants of this client, which
                // saves the request for a listing.
                if (!commands.isCrowded()) {
                    list(); // the server replies in order, so the listing includes the new znode
                }
            }
            case CREATING_PARENTS -> {
                parentsOrDeleteTicket = ++lastTicket;
                commands.createParents(parentsOrDeleteTicket);
            }
            case RESOLVING_CREATE -> listAfterSync();
            case VERIFYING_NODE -> watchOwn();
            case RANKING -> list();
            case WAITING, HOLDING -> {
                // Watch our own znode before the predecessor's. If both are deleted, we must learn of our own deletion
                // first, or we would wrongly consider ourselves admitted.
                if (watchesOwnNode) {
                    watchOwn();
                }
                if (phase == Phase.WAITING) {
                    watchPredecessors();
                }
            }
            case SUSPENDED -> watchOwnAfterSync();
            case REMOVING -> {
                parentsOrDeleteTicket = ++lastTicket;
                commands.delete(parentsOrDeleteTicket, own.knownName());
            }
            case IDLE, DONE -> throw new IllegalStateException(toString());
        }
    }

    private void list() {
        listTicket = ++lastTicket;
        commands.list(listTicket, /* sync= */ false);
    }

    /** Lists the children once the server has caught up with the leader, so that no earlier create is missing. */
    private void listAfterSync() {
        listTicket = ++lastTicket;
        commands.list(listTicket, /* sync= */ true);
    }

    /** Watches our own znode, unless that watch is already set or requested. */
    private void watchOwn() {
        if (ownTicket == NONE) {
            commands.watchNode(newOwnTicket(), own.knownName(), /* sync= */ false);
        }
    }

    /** Like {@link #watchOwn}, but syncs first, because a lagging server could still show a deleted znode. */
    private void watchOwnAfterSync() {
        if (ownTicket == NONE) {
            commands.watchNode(newOwnTicket(), own.knownName(), /* sync= */ true);
        }
    }

    private int newOwnTicket() {
        ownTicket = ++lastTicket;
        ownWatchConfirmed = false;
        return ownTicket;
    }

    /** Sets any missing watches on what the participant is waiting for. */
    private void watchPredecessors() {
        Decision.Await await = waitDecision instanceof Decision.Await one ? one : null;
        if (predecessorTicket == NONE) {
            predecessorTicket = ++lastTicket;
            predecessorInSameSession = false;
            if (await == null) {
                commands.watchChildren(predecessorTicket);
            } else {
                commands.watchNode(predecessorTicket, await.name(), /* sync= */ false);
            }
        }
        String second = await == null ? null : await.secondPredecessor();
        if (second != null && secondPredecessorTicket == NONE) {
            secondPredecessorTicket = ++lastTicket;
            commands.watchNode(secondPredecessorTicket, second, /* sync= */ false);
        }
    }

    private void retryLater() {
        stalled = true;
        // While disconnected, no backoff timer is needed, because sessionUp() retries the request after the
        // reconnection.
        if (connected) {
            backoffTicket = ++lastTicket;
            commands.pause(backoffTicket, ++failures);
        }
    }

    private void dropWatches() {
        ownTicket = NONE;
        dropPredecessors();
    }

    private void dropPredecessors() {
        predecessorTicket = NONE;
        secondPredecessorTicket = NONE;
    }

    // ---- phase transitions

    private boolean isAdmitted() {
        return phase == Phase.HOLDING || phase == Phase.SUSPENDED;
    }

    /** Lets the recipe start or resume its work, unless too little of the session lease remains for that. */
    private void hold() {
        listTicket = NONE;
        if (!commands.hasSufficientLease(own.owner())) {
            suspend();
            return;
        }
        phase = Phase.HOLDING;
        if (handedOver) {
            commands.resumed();
        } else {
            handedOver = true;
            commands.admitted(own.knownName(), own.czxid(), own.owner());
        }
        proceed();
        reportRevocation();
    }

    /** Re-reads our znode after a sync, which also renews the lease. */
    private void suspend() {
        dropWatches();
        enter(Phase.SUSPENDED);
    }

    /** Reports a revocation request once, and only while the participant holds its znode. */
    private void reportRevocation() {
        if (revocationRequested && !revocationReported && phase == Phase.HOLDING) {
            revocationReported = true;
            commands.revocationRequested();
        }
    }

    private void onOwnNodeGone(LostReason reason) {
        if (isAdmitted()) {
            lose(reason);
        } else {
            restart();
        }
    }

    private void lose(LostReason reason) {
        commands.lost(reason);
        finish();
    }

    /** Starts over with a new id, so that a leftover znode from this attempt is never mistaken for the new one. */
    private void restart() {
        if (abandoned) {
            finish();
            return;
        }
        own = own.next();
        earlyListing = null;
        waitDecision = null;
        revocationRequested = false;
        listTicket = NONE;
        dropWatches();
        enter(Phase.CREATING);
    }

    /**
     * Gives up, and sends the delete for our znode before reporting that. Otherwise the caller's next attempt could be
     * blocked by this znode.
     */
    private void giveUpAndRemove(NotAdmittedReason reason) {
        enter(Phase.REMOVING);
        commands.gaveUp(reason);
    }

    private void giveUpAndFinish(NotAdmittedReason reason) {
        if (!abandoned) {
            commands.gaveUp(reason);
        }
        finish();
    }

    /** Finishes, and forgets all pending requests so that later events are ignored. */
    private void finish() {
        phase = Phase.DONE;
        stalled = false;
        createTicket = NONE;
        listTicket = NONE;
        parentsOrDeleteTicket = NONE;
        dropWatches();
        commands.finished();
    }

    /** Returns whether the parent has run out of sequence numbers, so that this participant can never be admitted. */
    public boolean isSequenceExhausted() {
        String name = own.name();
        return name != null && QueuePosition.isExhausted(name);
    }

    /** Returns a one-line summary of the state, for logging. */
    @Override
    public String toString() {
        String flags = (stalled ? " stalled" : "")
                + (connected ? " up" : " down")
                + (abandoned ? " abandoned" : "")
                + (timedOut ? " overdue" : "")
                + (watchesOwnNode ? " watchesOwnNode" : "")
                + (revocationRequested ? " revoked" : "");
        List<Integer> tickets = List.of(
                createTicket,
                listTicket,
                ownTicket,
                predecessorTicket,
                secondPredecessorTicket,
                parentsOrDeleteTicket,
                backoffTicket);
        return phase + flags + " session=0x" + Long.toHexString(session) + " own=" + own + " awaited=" + waitDecision
                + " early=" + earlyListing + " tickets=" + tickets + " failures=" + failures;
    }
}
