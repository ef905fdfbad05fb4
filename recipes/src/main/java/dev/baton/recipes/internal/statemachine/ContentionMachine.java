package dev.baton.recipes.internal.statemachine;

import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.statemachine.AdmissionRule.Decision;
import dev.baton.recipes.internal.statemachine.ContentionCommands.NotAdmittedReason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One participation among the children of a node. The machine creates an own node, lists the children, and waits for
 * the participant before it. Then it holds, and at the end deletes the own node. The machine always knows whether its
 * node can exist. It does not finish before that node is deleted or certain to end with its session.
 *
 * <pre>
 *   CREATING --created--> RANKING --first--> HOLDING --down, lease ends--> SUSPENDED --seen again--> HOLDING
 *    |  ^  \                ^  \                 \                            \
 *    |  |   outcome         |   others before    release                      gone, replaced, session lost --> DONE
 *    |  |   unknown         |   v                  v
 *    |  |    v              +- WAITING          REMOVING --removed, or session lost--> DONE
 *    |  |   RESOLVING_CREATE --own node found--> VERIFYING_NODE --own session--> RANKING
 *    |  +-- not there                            other session --> CREATING
 *    parent missing --> CREATING_PARENTS --> CREATING
 * </pre>
 *
 * <ul>
 *   <li><b>Creation with an unknown outcome.</b> The name begins with an id that is used once. After a sync the machine
 *       lists the children. The leader answers the sync after all earlier requests of the session, so a node that the
 *       list does not contain will not appear later.
 *   <li><b>Session.</b> A node counts only if the current session owns it. If a waiting participant loses its session
 *       or its node, it creates a new node with a new id, at the end of the queue. A holder loses its admission.
 *   <li><b>Reconnection.</b> The machine ignores earlier watches, and reads its own node and the one before it again. A
 *       holder stays suspended until it has read its node after a sync, with the same creation zxid and owner.
 *   <li><b>Admission without a list.</b> The machine also watches the second predecessor. When that one is deleted,
 *       the machine lists the children in advance. So it knows that it is next when its predecessor ends.
 *   <li><b>The watch on the own node.</b> The machine watches its own node only from
 *       {@link #ownWatchDue} on, so that short participations need no such watch. Before that, the node
 *       can disappear with its session, or because another client deletes it. The machine notices the latter when it
 *       sets the watch.
 *   <li><b>Servers that are behind.</b> Such a server shows participants that have left. But if it shows the own node,
 *       it also shows all participants before it. So it can delay an admission, but not cause a wrong one.
 *   <li><b>An existing node</b> of the session begins in VERIFYING_NODE. If it does not exist or has another zxid, the
 *       participation ends without a new node.
 *   <li><b>Abandonment.</b> The machine reports it at once, and then ensures that no node stays behind. If a creation
 *       has no reply yet, it first waits for its outcome.
 * </ul>
 *
 * <p>Replies and watch events carry the ticket of their request. The machine ignores tickets that it has given up, so
 * late and repeated events do no harm. Not thread-safe; the driver calls one method at a time.
 */
public final class ContentionMachine implements SessionEvents {
    /** The ticket of a request that does not exist. */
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
    private boolean up;
    private long session;
    private int failures;
    private OwnNode own;

    /** The request of the current phase waits for the session or for the end of a pause. */
    private boolean stalled;

    /** The recipe no longer needs the node, but the outcome of its creation is not known yet. */
    private boolean abandoned;

    /** The participation lasts long or has lost its connection, so the machine watches its own node. */
    private boolean watchesOwnNode;

    /** The server has confirmed the watch of {@link #ownTicket}. */
    private boolean ownWatchConfirmed;

    /** The list that has arrived before the reply of the creation. */
    private @Nullable List<String> earlyNames;

    /** The decision that makes the participant wait. */
    private @Nullable Decision awaited;

    /**
     * The predecessor has the same session. The end of the session deletes both nodes at once, and the events can come
     * in any order.
     */
    private boolean predecessorInSameSession;

    private boolean revocationRequested;
    private boolean revocationReported;

    // The requests whose reply or event the machine waits for. It ignores all other tickets.
    private int createTicket;
    private int listTicket;
    private int ownTicket;
    private int predecessorTicket;
    private int secondPredecessorTicket;
    private int parentsOrDeleteTicket;
    private int pauseTicket;
    private int lastTicket;

    /**
     * Creates a participation.
     *
     * @param own the node to create, or an existing node of the session
     * @param rule decides when the participant is admitted
     * @param waits false to end with {@link NotAdmittedReason#BUSY} instead of waiting
     */
    public ContentionMachine(ContentionCommands commands, OwnNode own, AdmissionRule rule, boolean waits) {
        this.commands = commands;
        this.own = own;
        this.rule = rule;
        this.waits = waits;
    }

    // ---- events of the recipe and of the clock

    /** Begins the participation. Events of the session can come before or after this call. */
    public void start() {
        if (phase == Phase.IDLE) {
            enter(own.isTakenOver() ? Phase.VERIFYING_NODE : Phase.CREATING);
        }
    }

    /**
     * Ends the participation, because the recipe no longer needs the admission. If the participant holds its node, it
     * releases it, and the reason has no meaning.
     */
    public void abandon(NotAdmittedReason reason) {
        if (abandoned) {
            return;
        }
        switch (phase) {
            case IDLE, CREATING_PARENTS -> giveUpAndFinish(reason);
            case CREATING, RESOLVING_CREATE -> {
                if (phase == Phase.CREATING && createTicket == NONE) {
                    giveUpAndFinish(reason);
                } else {
                    abandoned = true;
                    commands.gaveUp(reason);
                }
            }
            case VERIFYING_NODE, RANKING, WAITING -> giveUpAndRemove(reason);
            case HOLDING, SUSPENDED -> enter(Phase.REMOVING);
            case REMOVING, DONE -> {
                // the participation ends already
            }
        }
    }

    /** Reports that the admission rule has changed. */
    public void ruleChanged() {
        if (phase == Phase.WAITING && !stalled) {
            dropPredecessors();
            enter(Phase.RANKING);
        }
    }

    /** Reports that the session lease is about to end, so that a holder must confirm its node. */
    public void leaseExpiring() {
        if (phase == Phase.HOLDING) {
            suspend();
            proceed();
        }
    }

    /** Reports that the participation lasts longer than most. The driver calls this for each such participant. */
    public void ownWatchDue() {
        watchesOwnNode = true;
        if ((phase == Phase.WAITING || phase == Phase.HOLDING) && !stalled) {
            proceed();
        }
    }

    /** Reports the end of a pause. */
    public void pauseOver(int ticket) {
        if (ticket == pauseTicket && stalled) {
            proceed();
        }
    }

    // ---- events of the session

    @Override
    public void sessionUp(long sessionId) {
        if (session != 0 && session != sessionId) {
            sessionLost(session);
        }
        session = sessionId;
        up = true;
        failures = 0;
        if (stalled) {
            proceed();
        }
    }

    @Override
    public void sessionDown() {
        up = false;
        switch (phase) {
            case IDLE, CREATING, CREATING_PARENTS, RESOLVING_CREATE, VERIFYING_NODE, REMOVING, DONE -> {
                // the reply still arrives, and contains the outcome of the request
            }
            case RANKING -> ownTicket = NONE;
            case WAITING, SUSPENDED -> {
                dropWatches();
                stalled = true;
                watchesOwnNode = true; // the own node may have been deleted meanwhile
            }
            case HOLDING -> suspend();
        }
    }

    @Override
    public void sessionLost(long sessionId) {
        if (session != 0 && session != sessionId) {
            return;
        }
        session = 0;
        up = false;
        switch (phase) {
            case IDLE, CREATING_PARENTS, DONE -> {
                // there is no own node
            }
            case CREATING -> {
                // wait for the reply of the creation, which can belong to the next session
            }
            case RESOLVING_CREATE, VERIFYING_NODE, RANKING, WAITING -> restart();
            case HOLDING, SUSPENDED -> lose(LostReason.SESSION_LOST);
            case REMOVING -> finish();
        }
    }

    @Override
    public void clientClosed() {
        if (isAdmitted()) {
            lose(LostReason.CLIENT_CLOSED);
        } else if (phase == Phase.REMOVING) {
            finish();
        } else if (phase != Phase.DONE) {
            giveUpAndFinish(NotAdmittedReason.CLOSED);
        }
    }

    // ---- replies and watch events

    /** Reports that the server has created the own node, with this name and creation zxid, for this session. */
    public void created(int ticket, String name, long czxid, long owner) {
        if (ticket != createTicket) {
            return;
        }
        createTicket = NONE;
        failures = 0;
        if (session == 0 || owner != session) {
            // the reply arrives after the end of its session, which deletes the node
            restart();
            return;
        }
        own = own.found(name).seen(czxid, owner);
        if (abandoned) {
            enter(Phase.REMOVING);
            return;
        }
        List<String> names = earlyNames;
        earlyNames = null;
        if (names != null && names.contains(name)) {
            phase = Phase.RANKING;
            rank(names);
        } else if (listTicket != NONE) {
            phase = Phase.RANKING;
        } else {
            // there is no list, or it is older than a repeated creation
            enter(Phase.RANKING);
        }
    }

    /** Reports that the client has created the parent, or deleted the own node. */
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
            // the server watches the children from now on
            failures = 0;
            rank(names);
        } else if (ticket == listTicket) {
            listTicket = NONE;
            failures = 0;
            switch (phase) {
                case CREATING -> earlyNames = names;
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
            enter(abandoned ? Phase.REMOVING : Phase.VERIFYING_NODE);
        }
    }

    private void rank(List<String> names) {
        QueuePosition position = QueuePosition.of(own.knownName(), names);
        if (!position.present()) {
            restart();
            return;
        }
        Decision decision = rule.decide(position);
        if (decision instanceof Decision.Admit) {
            dropPredecessors();
            hold();
        } else if (waits) {
            if (awaited instanceof Decision.Await before
                    && decision instanceof Decision.Await now
                    && !before.name().equals(now.name())) {
                dropPredecessors();
            }
            awaited = decision;
            enter(Phase.WAITING);
        } else {
            giveUpAndRemove(NotAdmittedReason.BUSY);
        }
    }

    /**
     * Reports that a node exists, and that the server watches it.
     *
     * @param revoked whether its data ask its owner to release it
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
            if (own.canBe(czxid, owner, session)) {
                own = own.seen(czxid, owner);
                enter(Phase.RANKING);
            } else {
                restart();
            }
        } else if (czxid != own.czxid() || owner != own.owner()) {
            ownGone(LostReason.NODE_REPLACED);
        } else {
            revocationRequested |= revoked;
            if (phase == Phase.SUSPENDED) {
                phase = Phase.HOLDING;
                commands.resumed();
            }
            reportRevocation();
        }
    }

    /** Reports that a node does not exist, or that the watched node was deleted. There is no watch any more. */
    public void nodeGone(int ticket) {
        if (ticket == ownTicket) {
            ownTicket = NONE;
            ownGone(LostReason.NODE_DELETED);
        } else if (ticket == predecessorTicket) {
            dropPredecessors();
            if (up && isAdmittedWithoutList()) {
                hold();
            } else if (phase == Phase.WAITING && !stalled && listTicket != NONE) {
                // the list was requested before this event, and its reply comes after it
                phase = Phase.RANKING;
            } else {
                enter(Phase.RANKING);
            }
        } else if (ticket == secondPredecessorTicket) {
            secondPredecessorTicket = NONE;
            if (phase == Phase.WAITING && !stalled) {
                listTicket = ++lastTicket;
                commands.listLocally(listTicket);
            }
        }
    }

    /**
     * Returns whether the end of the predecessor admits the participant without another list. A participant that has
     * waited long must know by a watch that its own node exists.
     */
    private boolean isAdmittedWithoutList() {
        boolean isNext = awaited instanceof Decision.Await await && await.last();
        boolean ownWatched = ownTicket != NONE && ownWatchConfirmed;
        return isNext && !predecessorInSameSession && (!watchesOwnNode || ownWatched);
    }

    /** Reports that the watched node or the watched children have changed. The watch has ended. */
    public void changed(int ticket) {
        if (ticket == ownTicket) {
            ownTicket = NONE;
        } else if (ticket == predecessorTicket) {
            dropPredecessors();
        } else {
            secondPredecessorTicket = ticket == secondPredecessorTicket ? NONE : secondPredecessorTicket;
            return;
        }
        if (phase != Phase.RANKING) {
            proceed();
        }
    }

    /**
     * Reports that a request has failed. A conflict means that the node is missing; for a creation or a list, its
     * parent.
     */
    public void failed(int ticket, NodeFailure failure) {
        if (ticket == createTicket) {
            createTicket = NONE;
            createFailed(failure);
        } else if (ticket == listTicket) {
            listTicket = NONE;
            if (phase != Phase.CREATING) { // otherwise the reply of the creation decides
                readFailed(failure, this::restart); // the own node was deleted with its parent
            }
        } else if (ticket == ownTicket) {
            ownTicket = NONE;
            readFailed(failure, () -> ownGone(LostReason.NODE_DELETED));
        } else if (ticket == predecessorTicket) {
            dropPredecessors();
            readFailed(failure, () -> enter(Phase.RANKING));
        } else if (ticket == secondPredecessorTicket) {
            secondPredecessorTicket = NONE; // this watch is optional
        } else if (ticket == parentsOrDeleteTicket) {
            parentsOrDeleteTicket = NONE;
            if (phase == Phase.REMOVING && (failure == NodeFailure.CONFLICT || failure == NodeFailure.REFUSED)) {
                finish();
            } else if (failure == NodeFailure.REFUSED) {
                giveUpAndFinish(NotAdmittedReason.REFUSED);
            } else {
                retryLater(); // also if other clients delete the parents as fast as this one creates them
            }
        }
    }

    private void createFailed(NodeFailure failure) {
        listTicket = NONE;
        earlyNames = null;
        if (failure == NodeFailure.OUTCOME_UNKNOWN) {
            enter(Phase.RESOLVING_CREATE);
        } else if (abandoned) {
            finish();
        } else if (failure == NodeFailure.TRANSIENT) {
            retryLater();
        } else if (failure == NodeFailure.REFUSED) {
            giveUpAndFinish(NotAdmittedReason.REFUSED);
        } else if (own.replaced() != null) {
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
            commands.lost(LostReason.UNVERIFIABLE);
            enter(Phase.REMOVING);
        } else if (own.name() == null) {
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
        if (next == Phase.REMOVING && own.isUnproven()) {
            finish();
            return;
        }
        if (next == Phase.REMOVING) {
            dropWatches();
            listTicket = NONE;
        }
        proceed();
    }

    /** Sends the requests of the current phase, now or when the session is connected. */
    private void proceed() {
        pauseTicket = NONE;
        stalled = !up;
        if (stalled) {
            return;
        }
        switch (phase) {
            case CREATING -> {
                createTicket = ++lastTicket;
                commands.create(createTicket, own.prefix(), own.replaced());
                list(false); // the server answers in order, so the list contains the new node
            }
            case CREATING_PARENTS -> {
                parentsOrDeleteTicket = ++lastTicket;
                commands.createParents(parentsOrDeleteTicket);
            }
            case RESOLVING_CREATE -> list(true);
            case VERIFYING_NODE -> watchOwn(false);
            case RANKING -> list(false);
            case WAITING, HOLDING -> {
                // the own node first: the event of its end must come before that of the predecessor
                if (watchesOwnNode) {
                    watchOwn(false);
                }
                if (phase == Phase.WAITING) {
                    watchPredecessors();
                }
            }
            case SUSPENDED -> watchOwn(true);
            case REMOVING -> {
                parentsOrDeleteTicket = ++lastTicket;
                commands.delete(parentsOrDeleteTicket, own.knownName());
            }
            case IDLE, DONE -> throw new IllegalStateException(toString());
        }
    }

    private void list(boolean sync) {
        listTicket = ++lastTicket;
        commands.list(listTicket, sync);
    }

    /** Watches the own node, unless the machine has asked for that. */
    private void watchOwn(boolean sync) {
        if (ownTicket == NONE) {
            ownTicket = ++lastTicket;
            ownWatchConfirmed = false;
            commands.watchNode(ownTicket, own.knownName(), sync);
        }
    }

    /** Sets the missing watches for what the participant waits for. */
    private void watchPredecessors() {
        Decision.Await await = awaited instanceof Decision.Await one ? one : null;
        if (predecessorTicket == NONE) {
            predecessorTicket = ++lastTicket;
            predecessorInSameSession = false;
            if (await == null) {
                commands.watchChildren(predecessorTicket);
            } else {
                commands.watchNode(predecessorTicket, await.name(), false);
            }
        }
        String second = await == null ? null : await.secondPredecessor();
        if (second != null && secondPredecessorTicket == NONE) {
            secondPredecessorTicket = ++lastTicket;
            commands.watchNode(secondPredecessorTicket, second, false);
        }
    }

    private void retryLater() {
        stalled = true;
        if (up) {
            pauseTicket = ++lastTicket;
            commands.pause(pauseTicket, ++failures);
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

    // ---- changes of the phase

    private boolean isAdmitted() {
        return phase == Phase.HOLDING || phase == Phase.SUSPENDED;
    }

    private void hold() {
        phase = Phase.HOLDING;
        listTicket = NONE;
        commands.admitted(own.knownName(), own.czxid(), own.owner());
        if (up) {
            proceed();
            reportRevocation();
        } else {
            suspend();
        }
    }

    /** Reports a request for revocation once, while the participant holds its node. */
    private void reportRevocation() {
        if (revocationRequested && !revocationReported && phase == Phase.HOLDING) {
            revocationReported = true;
            commands.revocationRequested();
        }
    }

    private void suspend() {
        phase = Phase.SUSPENDED;
        dropWatches();
        stalled = true;
        commands.suspended();
    }

    private void ownGone(LostReason reason) {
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

    /** Starts again with a new id, so that the machine never takes a remaining old node for the new one. */
    private void restart() {
        if (abandoned || own.isTakenOver()) {
            giveUpAndFinish(NotAdmittedReason.NOT_OURS);
            return;
        }
        own = own.next();
        earlyNames = null;
        awaited = null;
        revocationRequested = false;
        listTicket = NONE;
        dropWatches();
        enter(Phase.CREATING);
    }

    /** Sends the removal first. Otherwise the next attempt of the caller could meet this node. */
    private void giveUpAndRemove(NotAdmittedReason reason) {
        if (own.isUnproven()) {
            giveUpAndFinish(reason);
            return;
        }
        enter(Phase.REMOVING);
        commands.gaveUp(reason);
    }

    private void giveUpAndFinish(NotAdmittedReason reason) {
        if (!abandoned) {
            commands.gaveUp(reason);
        }
        finish();
    }

    /** Drops all tickets, so that later events do nothing. */
    private void finish() {
        phase = Phase.DONE;
        stalled = false;
        createTicket = NONE;
        listTicket = NONE;
        parentsOrDeleteTicket = NONE;
        dropWatches();
        commands.finished();
    }

    /** Returns the state in one line, for traces. */
    @Override
    public String toString() {
        String flags = (stalled ? " stalled" : "")
                + (up ? " up" : " down")
                + (abandoned ? " abandoned" : "")
                + (watchesOwnNode ? " watchesOwnNode" : "")
                + (revocationRequested ? " revoked" : "");
        List<Integer> tickets = List.of(
                createTicket,
                listTicket,
                ownTicket,
                predecessorTicket,
                secondPredecessorTicket,
                parentsOrDeleteTicket,
                pauseTicket);
        return phase + flags + " session=0x" + Long.toHexString(session) + " own=" + own + " awaited=" + awaited
                + " early=" + earlyNames + " tickets=" + tickets + " failures=" + failures;
    }
}
