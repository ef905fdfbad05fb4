package dev.baton.recipes.internal.statemachine;

import dev.baton.recipes.internal.statemachine.NodeCommands.Absence;
import dev.baton.wire.op.SetData;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Maintains an ephemeral znode with the desired data, across sessions, and deletes it when the caller stops the state
 * machine.
 *
 * <p>The next command is determined by the znode's last known state, the current session and the desired data. Only one
 * such command is in flight at a time.
 *
 * <pre>
 *   missing                          --> create
 *   our session, other data          --> write at its version; the driver decides about edits by others
 *   our session, desired data        --> present
 *   an earlier session of ours       --> delete and create in one transaction, at its version
 *   another client's                 --> the same at startup if takesOver is set; otherwise wait
 * </pre>
 *
 * <ul>
 *   <li><b>If a reply is lost</b>, the machine syncs and reads the znode. Its owner shows whose it is.
 *   <li><b>A znode from an earlier session</b> never counts as present, because it will disappear with that session.
 *   <li><b>Another client's znode</b> is replaced at most once, at startup. The other client does not take it back, so
 *       two processes with the same name do not fight over it forever.
 *   <li><b>Data written by another client</b> is overwritten, unless {@link NodeCommands#edited} accepts it. Accepted
 *       data becomes the desired data, also in later sessions.
 *   <li><b>Data that the server rejects</b> is reported through {@link NodeCommands#declined}, and the znode keeps its
 *       old data. If there is none, the machine retries with increasing backoff.
 *   <li><b>A sequential znode</b> has no name until it is created. After a lost reply, the machine finds it among the
 *       children by its unique prefix. If it is lost or deleted, it is recreated with the same name. A late create from
 *       a lost session can produce a second znode, which disappears with that session.
 *   <li><b>A short-lived znode</b> is watched only after a delay, so one that exists for less than about 250 ms needs no watch and
 *       causes no events for its own creation and deletion. The first read after setting the watch detects any earlier
 *       changes.
 *   <li><b>Final data</b> is written just before the deletion, for watchers to see. The driver pipelines both requests,
 *       so this takes no extra time. Watchers can miss the data if a connection is lost.
 *   <li><b>Stopping</b> waits for the command in flight, so that a late create leaves no znode behind.
 * </ul>
 *
 * <p>The driver calls one method at a time, and none after {@link NodeCommands#finished}. Each command gets exactly one
 * reply, which carries its ticket. A reply that follows {@link #changed} reflects at least that change.
 */
public final class EphemeralNodeMachine implements SessionEvents {
    private static final int NONE = 0;
    private static final int FORMER_SESSIONS_MAX = 64;
    private static final int IMMEDIATE_RETRIES_MAX = 3;

    private static final int UNANSWERED_WRITES_MAX = 8;

    /**
     * The highest initial version that a replacement znode is given when this client takes over another session's
     * znode. Each version increment takes one write in the transaction.
     */
    private static final int SKIPPED_VERSIONS_MAX = 16;

    /** The data of a write, and the version that the znode has after it. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Write(byte[] data, int version) {
        /**
         * Returns whether this write produced the given state. Compares the version as well as the data, because an
         * operator may later write the same data on purpose.
         */
        boolean resultedIn(NodeSnapshot state) {
            return state.holds(data) && (state.version() == version || state.version() == 0);
        }
    }

    /**
     * The delay before a short-lived znode is watched, expressed as the retry attempt whose backoff is 160 to 320 ms.
     */
    private static final int OWN_WATCH_DELAY_ATTEMPT = 5;

    private final NodeCommands commands;
    private final boolean takesOver;
    private final boolean shortLived;
    private boolean sequential;

    /** The path of the znode, or that of its parent while {@link #unnamed} is not null. */
    private String path;

    /** The prefix of a sequential znode whose full name is not known yet; otherwise null. */
    private @Nullable OwnNode unnamed;

    private byte[] desired;
    private boolean connected;
    private boolean stopping;

    /**
     * The data to write just before the znode is deleted, for watchers to see; null if there is none or it has been
     * sent.
     */
    private byte @Nullable [] finalData;

    private boolean done;
    private long session;
    private final List<Long> formerSessions = new ArrayList<>();

    private boolean watching;
    private int lastTicket;
    private int watchTicket;
    private int commandTicket;
    private int backoffTicket;
    private int ownWatchDelayTicket;
    private boolean watchesOwnNode;
    private int failures;
    private int conflicts;
    private int watchFailures;
    private int watchBackoffTicket;

    /** The session in which the current command was issued. */
    private long commandSession;

    private byte[] commandData = {};

    /** Whether the current command writes the desired data. */
    private boolean commandWrites;

    /**
     * The most recent writes that have had no reply, because it was lost or because the write is still in flight. The
     * server can execute such a write even after the client has opened a new session and written other data, so the
     * result must not be mistaken for another client's edit.
     */
    private final ArrayDeque<Write> unansweredWrites = new ArrayDeque<>();

    /** Whether the current command was issued after the state machine was stopped. */
    private boolean commandIsFinal;

    /** The data that this state machine last wrote to the znode, or last accepted from another client's edit. */
    private byte @Nullable [] lastWritten;

    /** The state of the znode when it held {@link #lastWritten}. */
    private NodeSnapshot lastWrittenState = NodeSnapshot.MISSING;

    private NodeSnapshot known = NodeSnapshot.MISSING;
    // Whether the last known state is recent enough to act on. Initially the znode is assumed to be missing, which
    // saves a read.
    private boolean knownIsCurrent = true;
    // Whether a command had an unknown outcome, so that the next read must sync first.
    private boolean needsSync;
    private boolean everPresent;

    /** Whether the last report said that the znode is present. */
    private boolean reportedPresent;

    /**
     * Whether the last report to the caller was that the client is disconnected, so that the znode's actual state has
     * yet to be reported.
     */
    private boolean reportedSuspended;

    /** Whether to report the znode as present after the next read, even if that has already been reported. */
    private boolean reportAgain;

    private boolean reportedTaken;
    private boolean reportedRefused;
    private boolean reportedDeclined;

    /**
     * Creates a state machine, which starts once the session is connected.
     *
     * @param takesOver whether to replace a znode that exists at startup, assuming that it is left over from an earlier
     *     session of this process
     * @param shortLived whether the znode is expected to be short-lived
     */
    public EphemeralNodeMachine(
            NodeCommands commands, String path, byte[] desired, boolean takesOver, boolean shortLived) {
        this.commands = commands;
        this.path = path;
        this.desired = desired;
        this.takesOver = takesOver;
        this.shortLived = shortLived;
        this.watchesOwnNode = !shortLived;
    }

    /**
     * Returns a state machine for a znode whose name consists of a unique id, the last path segment and a sequence
     * number.
     */
    public static EphemeralNodeMachine sequential(NodeCommands commands, String path, byte[] desired, UUID id) {
        var machine = new EphemeralNodeMachine(
                commands, ZnodePath.parent(path), desired, /* takesOver= */ false, /* shortLived= */ false);
        machine.sequential = true;
        machine.unnamed = OwnNode.first(id, ZnodePath.name(path), null);
        return machine;
    }

    /** Returns whether the znode gets a unique name. */
    public boolean isSequential() {
        return sequential;
    }

    @Override
    public void sessionUp(long sessionId) {
        if (shortLived && ownWatchDelayTicket == NONE) {
            ownWatchDelayTicket = ++lastTicket;
            commands.pause(ownWatchDelayTicket, OWN_WATCH_DELAY_ATTEMPT);
        }
        if (session != sessionId) {
            addFormerSession(session);
            watching = false;
            watchTicket = NONE;
        }
        session = sessionId;
        connected = true;
        // Events may have been missed while disconnected, so read the znode again. Skip the read if the znode is
        // believed to be missing: should it exist after all, the create fails and reveals that.
        knownIsCurrent = knownIsCurrent && !known.exists() && commandTicket == NONE;
        failures = 0;
        watchFailures = 0;
        watchBackoffTicket = NONE;
        backoffTicket = NONE;
        reconcile();
    }

    @Override
    public void sessionDown() {
        connected = false;
        absent(Absence.SUSPENDED);
    }

    @Override
    public void sessionLost(long sessionId) {
        addFormerSession(sessionId);
        if (session == 0 || session == sessionId) {
            session = 0;
            connected = false;
            watching = false;
            watchTicket = NONE;
            knownIsCurrent = false;
            absent(Absence.SESSION_LOST);
        }
        reconcile();
    }

    private void addFormerSession(long sessionId) {
        if (sessionId != 0 && !formerSessions.contains(sessionId)) {
            formerSessions.add(sessionId);
            if (formerSessions.size() > FORMER_SESSIONS_MAX) {
                formerSessions.remove(0);
            }
        }
    }

    @Override
    public void clientClosed() {
        reportAbsent(Absence.CLIENT_CLOSED);
        finish();
    }

    /** Sets the desired data. */
    public void setData(byte[] data) {
        desired = data;
        reportAgain = true;
        reportedDeclined = false;
        reconcile();
    }

    /**
     * Stops maintaining the znode.
     *
     * @param lastData the data that watchers should see just before the deletion; null for none
     */
    public void stop(byte @Nullable [] lastData) {
        finalData = stopping ? finalData : lastData;
        stopping = true;
        backoffTicket = NONE;
        reconcile();
    }

    /** Reports that the watch is set. It lasts as long as the session. */
    public void watching(int ticket) {
        if (ticket == watchTicket) {
            watchTicket = NONE;
            watching = true;
            watchFailures = 0;
        }
        reconcile();
    }

    /** Reports that the znode may have changed. The driver can call this any number of times. */
    public void changed() {
        // If a command is in flight, its reply will reflect this change.
        if (commandTicket == NONE) {
            knownIsCurrent = false;
        }
        reconcile();
    }

    /** Reports that a backoff has elapsed. */
    public void backoffElapsed(int ticket) {
        watchesOwnNode |= ticket == ownWatchDelayTicket;
        if (ticket == backoffTicket) {
            backoffTicket = NONE;
        } else if (ticket == watchBackoffTicket) {
            watchBackoffTicket = NONE;
        }
        reconcile();
    }

    /** Reports the reply to a read or a listing. */
    public void seen(int ticket, NodeSnapshot snapshot) {
        if (ticket != commandTicket) {
            return;
        }
        String found = unnamed == null ? null : unnamed.among(snapshot.children());
        // The listing has revealed the name of our sequential znode. Read that znode under the same ticket, to learn
        // its owner.
        if (found != null) {
            onNamed(ZnodePath.child(path, found));
            commands.read(ticket, path, needsSync || commandIsFinal);
            return;
        }
        answered(unnamed == null ? snapshot : NodeSnapshot.MISSING);
        needsSync = false;
        if (!known.exists() && everPresent && !stopping) {
            absent(Absence.DELETED);
        }
        reconcile();
    }

    private void onNamed(String fullPath) {
        path = fullPath;
        unnamed = null;
        commands.named(path);
    }

    /** Reports the state of the znode, without its data, after a command has changed it. */
    public void done(int ticket, NodeSnapshot snapshot) {
        if (ticket == commandTicket) {
            forgetAnsweredWrite();
            answered(snapshot.exists() ? snapshot.withData(commandData) : snapshot);
        }
        reconcile();
    }

    private void forgetAnsweredWrite() {
        if (commandWrites) {
            unansweredWrites.removeLast();
        }
    }

    /** Handles a reply, which may be stale if the session has changed since the command was issued. */
    private void answered(NodeSnapshot snapshot) {
        commandTicket = NONE;
        known = snapshot;
        knownIsCurrent = commandSession == session;
        if (snapshot.owner() == session && snapshot.holds(commandData)) {
            lastWritten = commandData;
            lastWrittenState = snapshot;
        }
    }

    /** Reports that a command has failed. */
    public void failed(int ticket, NodeFailure failure) {
        if (ticket == watchTicket) {
            watchTicket = NONE;
            watchBackoffTicket = ++lastTicket;
            commands.pause(watchBackoffTicket, ++watchFailures);
        } else if (ticket == commandTicket) {
            commandFailed(failure);
        }
        reconcile();
    }

    private void commandFailed(NodeFailure failure) {
        commandTicket = NONE;
        knownIsCurrent = false;
        if (failure == NodeFailure.OUTCOME_UNKNOWN) {
            needsSync = true;
        } else {
            forgetAnsweredWrite();
        }
        switch (failure) {
            case CONFLICT, OUTCOME_UNKNOWN -> {
                // The next read will show the actual state. Back off if this keeps failing, to avoid a busy loop.
                if (++conflicts > IMMEDIATE_RETRIES_MAX) {
                    backOff();
                }
            }
            case TRANSIENT -> backOff();
            case REFUSED -> refused();
        }
    }

    private void refused() {
        if (commandIsFinal) {
            finish();
        } else if (!stopping && !(commandWrites && declineData())) {
            if (!reportedRefused) {
                reportedRefused = true;
                reportedTaken = false;
                reportAbsent(Absence.REFUSED);
            }
            backOff();
        }
    }

    /**
     * Reports that the server rejected the data, unless the caller has since asked for different data. Returns whether
     * there is something else to write: either the caller's newer data, or the last data that was stored.
     */
    private boolean declineData() {
        if (!Arrays.equals(commandData, desired)) {
            return true;
        }
        byte[] before = lastWritten;
        byte[] kept = before == null || Arrays.equals(before, desired) ? null : before;
        if (!reportedDeclined) {
            reportedDeclined = true;
            commands.declined(desired, kept);
        }
        if (kept != null) {
            desired = kept;
            commandData = kept;
        }
        return kept != null;
    }

    private void backOff() {
        if (backoffTicket == NONE && connected) {
            backoffTicket = ++lastTicket;
            commands.pause(backoffTicket, ++failures);
        }
    }

    /** Sends the next command, if one is needed and none is in flight. */
    private void reconcile() {
        if (done || commandTicket != NONE) {
            return;
        }
        if (stopping && nothingLeft()) {
            finish();
            return;
        }
        if (!connected || backoffTicket != NONE) {
            return;
        }
        boolean needsWatch = !stopping && watchesOwnNode && unnamed == null && !watching;
        if (needsWatch && watchTicket == NONE && watchBackoffTicket == NONE) {
            watchTicket = ++lastTicket;
            commands.watch(watchTicket, path);
            // If the watch is set late, because it was delayed or had to be retried, the znode may have changed in the
            // meantime. Read the znode again in that case.
            knownIsCurrent &= !shortLived && !sequential && watchFailures == 0;
        }
        if (!knownIsCurrent && unnamed != null) {
            commands.list(beginCommand(), path, needsSync || stopping);
        } else if (!knownIsCurrent) {
            commands.read(beginCommand(), path, needsSync || stopping);
        } else if (stopping) {
            remove();
        } else {
            writeDesired();
        }
    }

    /**
     * Returns whether there is nothing to delete: the znode does not exist, will disappear with its lost session, or
     * belongs to another client.
     */
    private boolean nothingLeft() {
        if (session == 0) {
            return true;
        }
        return knownIsCurrent && (!known.exists() || !isOwn(known.owner()));
    }

    /**
     * Deletes the znode. Any final data is written first, without waiting for the reply. If that write fails, the
     * delete also fails because it expects the new version, and only the delete is retried.
     */
    private void remove() {
        int version = known.version();
        byte[] last = finalData;
        finalData = null;
        if (last != null && !known.holds(last)) {
            commands.write(++lastTicket, path, last, version);
            version = SetData.nextVersion(version);
        }
        commands.delete(beginCommand(), path, version);
    }

    private void writeDesired() {
        if (isOwn(known.owner()) || (takesOver && !everPresent)) {
            mergeEdit();
        }
        if (unnamed != null) {
            // Use a new id for each attempt, so that a late create from an earlier one is never mistaken for it.
            unnamed = unnamed.next();
            commands.createSequential(beginWrite(), ZnodePath.child(path, unnamed.prefix()), desired, this::onNamed);
        } else if (!known.exists()) {
            commands.create(beginWrite(), path, desired);
        } else if (known.owner() == session) {
            if (known.holds(desired)) {
                present();
            } else {
                commands.write(beginWrite(), path, desired, known.version());
            }
        } else if (isOwn(known.owner()) || (takesOver && !everPresent)) {
            // Replace it in one transaction, so that other clients never see the znode missing.
            int firstVersion = firstVersionOfReplacement();
            commands.replace(beginWrite(firstVersion), path, desired, known.version(), firstVersion);
        } else if (!reportedTaken) {
            reportedTaken = true;
            reportedRefused = false;
            reportAbsent(Absence.TAKEN);
        }
    }

    /**
     * Chooses the initial version of a znode that replaces another session's znode, so that late requests from the
     * previous owner fail their version check. Until that owner learns of the takeover, it may send a write for the
     * current version and a delete for the next version, so both are skipped. If the current version is high or has wrapped around, starting
     * at 0 is safe too.
     */
    private int firstVersionOfReplacement() {
        int beyond = SetData.nextVersion(SetData.nextVersion(known.version()));
        return isOwn(known.owner()) || beyond < 0 || beyond > SKIPPED_VERSIONS_MAX ? 0 : beyond;
    }

    /**
     * Merges an edit by another client, recognized as data that is neither the desired data nor what this state machine
     * wrote.
     */
    private void mergeEdit() {
        byte[] before = lastWritten;
        if (!known.exists()
                || isRolledBack()
                || known.holds(desired)
                || known.holds(commandData)
                || unansweredWrites.stream().anyMatch(write -> write.resultedIn(known))
                || (before != null && known.holds(before))) {
            return;
        }
        byte[] found = known.bytes();
        byte[] merged = commands.edited(before, found);
        if (merged != null) {
            desired = merged;
            lastWritten = found;
            lastWrittenState = known;
            commandData = found;
            reportAgain = true;
        }
    }

    /**
     * Returns whether the znode is in an older state than this client left it in, as after a restore from backup. Its
     * data then comes from an old write rather than from another client's edit, and accepting that data would undo
     * later updates. If the czxid is unchanged, this method compares versions rather than zxids, because a restored
     * ensemble can give a real edit a lower zxid than the client has seen.
     */
    private boolean isRolledBack() {
        return lastWrittenState.exists()
                && (known.czxid() == lastWrittenState.czxid()
                        ? known.version() - lastWrittenState.version() <= 0 // versions wrap around
                        : known.czxid() < lastWrittenState.czxid());
    }

    private boolean isOwn(long owner) {
        return owner != 0 && (owner == session || formerSessions.contains(owner));
    }

    /** Begins a command that does not write the desired data, and returns the ticket that identifies its reply. */
    private int beginCommand() {
        commandTicket = ++lastTicket;
        commandSession = session;
        commandIsFinal = stopping;
        commandWrites = false;
        return commandTicket;
    }

    /** Begins a command that writes the desired data, and returns the ticket that identifies its reply. */
    private int beginWrite() {
        return beginWrite(SetData.nextVersion(known.version()));
    }

    private int beginWrite(int resultingVersion) {
        int ticket = beginCommand();
        commandWrites = true;
        commandData = desired;
        if (unansweredWrites.size() == UNANSWERED_WRITES_MAX) {
            unansweredWrites.remove();
        }
        unansweredWrites.add(new Write(desired, resultingVersion));
        return ticket;
    }

    private void present() {
        everPresent = true;
        conflicts = 0;
        failures = 0;
        reportedTaken = false;
        reportedRefused = false;
        if (!reportedPresent || reportAgain) {
            reportedPresent = true;
            reportedSuspended = false;
            reportAgain = false;
            commands.present(known);
        }
    }

    private void absent(Absence reason) {
        if (reportedPresent || (reportedSuspended && reason != Absence.SUSPENDED)) {
            reportAbsent(reason);
        }
    }

    private void reportAbsent(Absence reason) {
        reportedPresent = false;
        reportedSuspended = reason == Absence.SUSPENDED;
        commands.absent(reason);
    }

    private void finish() {
        done = true;
        commands.finished();
    }

    @Override
    public String toString() {
        return "EphemeralNodeMachine[" + (connected ? "up" : "down") + " session=0x" + Long.toHexString(session)
                + " known=" + known + (knownIsCurrent ? " fresh" : " stale") + (stopping ? " stopping" : "") + " work="
                + commandTicket + "]";
    }
}
