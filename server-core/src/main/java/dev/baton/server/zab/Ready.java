package dev.baton.server.zab;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The storage and network work produced by one turn of the event loop. The caller processes the three lists in order
 * and then calls {@link #clear()}. Snapshot requests and closed connections are for the server instead, which polls them
 * after each event.
 *
 * <p>LEADERINFO, ACKEPOCH and the ACK of NEWLEADER promise an epoch, so each is held back until a given storage
 * operation is durable. The ACK of a proposal is not held here, since a follower creates it only after the fsync. Other
 * messages can overtake a held message. That is harmless, because the ZAB state machine never holds back only the first
 * of two messages whose order matters.
 */
public abstract class Ready {
    /** A message that is held back until all storage operations up to a token are durable. */
    private record Held(long token, PeerCommand.Send send) {}

    private final List<StorageOp> storageOps = new ArrayList<>();
    private final List<EnsembleConfigChange> ensembleChanges = new ArrayList<>();
    private final List<PeerCommand> peerCommands = new ArrayList<>();
    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private final ArrayDeque<Long> snapshotRequests = new ArrayDeque<>();
    private final ArrayDeque<PeerCommand.Disconnect> disconnects = new ArrayDeque<>();
    private long durableToken;

    /** Returns the storage operations, in the order in which they must be submitted. */
    public List<StorageOp> storageOps() {
        return Collections.unmodifiableList(storageOps);
    }

    /**
     * Returns the ensemble configuration changes, in order. They must be applied before {@link #peerCommands()}, since
     * commands may name members that only the new configuration has.
     */
    public List<EnsembleConfigChange> ensembleChanges() {
        return Collections.unmodifiableList(ensembleChanges);
    }

    /** Returns the commands for connections to other members, in order. */
    public List<PeerCommand> peerCommands() {
        return Collections.unmodifiableList(peerCommands);
    }

    /**
     * Polls for a learner that needs a snapshot of the tree. {@link ZabMachine#transferEnded} must follow, unless the
     * learner disconnects.
     */
    public @Nullable Long pollSnapshotRequest() {
        return snapshotRequests.poll();
    }

    /** Polls for a quorum connection that this member has closed. */
    public PeerCommand.@Nullable Disconnect pollDisconnect() {
        return disconnects.poll();
    }

    /** Returns whether there is no work to carry out. */
    public boolean isEmpty() {
        return storageOps.isEmpty() && ensembleChanges.isEmpty() && peerCommands.isEmpty();
    }

    /** Clears the work that has been carried out. Messages that are waiting for the disk are kept. */
    public void clear() {
        storageOps.clear();
        ensembleChanges.clear();
        peerCommands.clear();
    }

    /** Queues a storage operation. */
    public void add(StorageOp op) {
        storageOps.add(op);
    }

    /** Queues a command for a peer connection. */
    public void add(PeerCommand command) {
        peerCommands.add(command);
    }

    void add(EnsembleConfigChange change) {
        ensembleChanges.add(change);
    }

    void requestSnapshot(long learner) {
        snapshotRequests.add(learner);
    }

    /** Closes a quorum connection, and lets the server know. */
    void disconnect(PeerCommand.Disconnect command) {
        forget(command.peer());
        add(command);
        disconnects.add(command);
    }

    /** Queues a message to be sent once all storage operations up to {@code token} are durable. */
    void addAfter(long token, PeerCommand.Send send) {
        if (token <= durableToken) {
            peerCommands.add(send);
        } else {
            held.add(new Held(token, send));
        }
    }

    /** Releases, in order, the held messages that were waiting for {@code token}. */
    void persisted(long token) {
        durableToken = Math.max(durableToken, token);
        for (Iterator<Held> each = held.iterator(); each.hasNext(); ) {
            Held message = each.next();
            if (message.token() <= durableToken) {
                each.remove();
                peerCommands.add(message.send());
            }
        }
    }

    /** Drops the held messages for a closed quorum connection, so that none of them is sent on the next connection. */
    void forget(long peer) {
        held.removeIf(message -> message.send().peer() == peer);
    }

    // ---- reports for the operator; nothing depends on them ----

    /** Reports a new role or phase of this member. */
    protected abstract void reportRole(RoleChange change);

    /** Reports something unusual in the quorum protocol. */
    protected abstract void reportProblem(Severity severity, String text);

    /**
     * Reports the outcome of a leadership transfer from this leader.
     *
     * @param problem why the other member did not take over, or null if it did
     */
    protected abstract void reportLeaderMove(long to, @Nullable String problem);
}
