package dev.baton.recipes.internal.statemachine;

import dev.baton.recipes.internal.statemachine.NodeCommands.Absence;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an ephemeral znode with the wanted data, across sessions. When the caller stops the machine, it deletes the
 * znode.
 *
 * <p>The last known state of the znode, the present session and the wanted data decide the next command. One command at
 * a time is under way.
 *
 * <pre>
 *   missing                          --> create
 *   of this session, other data      --> write at its version; the driver decides about edits of others
 *   of this session, wanted data     --> present
 *   of an earlier own session         --> delete and create in one transaction, at its version
 *   of another client                --> at the start, the same if takesOver is set; otherwise wait
 * </pre>
 *
 * <ul>
 *   <li><b>A reply is lost:</b> the machine reads after a sync. The owner shows whose znode it is.
 *   <li><b>A znode of an earlier session</b> never counts as present, because it ends with that session.
 *   <li><b>Another client's znode</b> is replaced once at most, at the start. The other client does not replace it
 *       back, so that two processes with the same name do not take turns for ever.
 *   <li><b>Data of another client</b> are overwritten, unless {@link NodeCommands#edited} accepts them. Accepted data
 *       are the wanted ones from then on, also in later sessions.
 *   <li><b>Data that the server refuses</b> are reported by {@link NodeCommands#declined}, and the znode keeps the old
 *       ones. If there are none, the machine tries again, less and less often.
 *   <li><b>A sequential znode</b> has no name before its creation. After a lost reply, the machine finds it among the
 *       children by its unique prefix. After a loss or a deletion, it creates the znode again with the same name. A
 *       late creation of a lost session can produce another znode, which ends with that session.
 *   <li><b>Brief machines</b> set their watch late. A znode that exists for less than a quarter of a second needs no
 *       watch. So it causes no events for its own creation and deletion. The first read after the watch finds earlier
 *       changes.
 *   <li><b>Final data</b> are written right before the deletion, for watchers. The driver sends both together, so this
 *       takes no extra time. Watchers can miss the data if connections break.
 *   <li><b>Stop</b> waits for the command under way, so that a late creation leaves no znode.
 * </ul>
 *
 * <p>The driver calls one method at a time, and none after {@link NodeCommands#finished}. Each command gets exactly one
 * reply, with the ticket of the command. A reply after {@link #changed} includes at least that change.
 */
public final class EphemeralNodeMachine implements SessionEvents {
    private static final int NONE = 0;
    private static final int FORMER_SESSIONS_MAX = 64;
    private static final int CONFLICTS_AT_ONCE_MAX = 3;

    /** The number of attempts that corresponds to a pause of 160 to 320 ms. */
    private static final int OWN_WATCH_DELAY_ATTEMPT = 5;

    private final NodeCommands commands;
    private final boolean takesOver;
    private final boolean brief;
    private boolean sequential;

    /** The path of the znode, or that of its parent while {@link #unnamed} is not null. */
    private String path;

    /** The prefix of a sequential znode whose name the machine does not know yet; otherwise null. */
    private @Nullable OwnNode unnamed;

    private byte[] desired;
    private boolean up;
    private boolean stopping;

    /** The final data for watchers; null if there are none or the machine has sent them. */
    private byte @Nullable [] finalData;

    private boolean done;
    private long session;
    private final List<Long> formerSessions = new ArrayList<>();

    private boolean watching;
    private int lastTicket;
    private int watchTicket;
    private int workTicket;
    private int pauseTicket;
    private int ownWatchDelayTicket;
    private boolean watchesOwnNode;
    private int failures;
    private int conflicts;
    private int watchFailures;
    private int watchPauseTicket;

    /** The session at the time of the present command. */
    private long workSession;

    private byte[] workData = {};

    /** Whether the present command writes the wanted data. */
    private boolean workWrites;

    /** Whether the machine gave the present command after the stop. */
    private boolean workIsLast;

    /** The data that this machine, or an accepted edit, last left in the znode. */
    private byte @Nullable [] own;

    private NodeSnapshot known = NodeSnapshot.MISSING;
    private boolean fresh = true;
    private boolean doubtful;
    private boolean everPresent;

    /** Whether the last report said that the znode is present. */
    private boolean toldPresent;

    /** Whether the last report was about a disconnection, so that the state of the znode is still to report. */
    private boolean toldSuspended;

    /** Whether to report the znode after the next read, although it was reported as present. */
    private boolean tellsAgain;

    private boolean toldTaken;
    private boolean toldRefused;
    private boolean toldDeclined;

    /**
     * Creates a machine, which begins when the session is up.
     *
     * @param takesOver whether to replace a znode that exists at the start, as one of a former session of this process
     * @param brief whether the znode probably exists for a short time only
     */
    public EphemeralNodeMachine(NodeCommands commands, String path, byte[] desired, boolean takesOver, boolean brief) {
        this.commands = commands;
        this.path = path;
        this.desired = desired;
        this.takesOver = takesOver;
        this.brief = brief;
        this.watchesOwnNode = !brief;
    }

    /** Returns a machine for a znode whose name has a unique id, the last segment of the path, and a number. */
    public static EphemeralNodeMachine sequential(NodeCommands commands, String path, byte[] desired, UUID id) {
        var machine = new EphemeralNodeMachine(commands, ZnodePath.parent(path), desired, false, false);
        machine.sequential = true;
        machine.unnamed = OwnNode.first(id, ZnodePath.name(path), null);
        return machine;
    }

    @Override
    public void sessionUp(long sessionId) {
        if (brief && ownWatchDelayTicket == NONE) {
            ownWatchDelayTicket = ++lastTicket;
            commands.pause(ownWatchDelayTicket, OWN_WATCH_DELAY_ATTEMPT);
        }
        if (session != sessionId) {
            remember(session);
            watching = false;
            watchTicket = NONE;
        }
        session = sessionId;
        up = true;
        fresh = fresh && !known.exists() && workTicket == NONE;
        failures = 0;
        watchFailures = 0;
        watchPauseTicket = NONE;
        pauseTicket = NONE;
        reconcile();
    }

    @Override
    public void sessionDown() {
        up = false;
        absent(Absence.SUSPENDED);
    }

    @Override
    public void sessionLost(long sessionId) {
        remember(sessionId);
        if (session == 0 || session == sessionId) {
            session = 0;
            up = false;
            watching = false;
            watchTicket = NONE;
            fresh = false;
            absent(Absence.SESSION_LOST);
        }
        reconcile();
    }

    private void remember(long sessionId) {
        if (sessionId != 0 && !formerSessions.contains(sessionId)) {
            formerSessions.add(sessionId);
            if (formerSessions.size() > FORMER_SESSIONS_MAX) {
                formerSessions.remove(0);
            }
        }
    }

    @Override
    public void clientClosed() {
        tellAbsent(Absence.CLIENT_CLOSED);
        finish();
    }

    /** Sets the data that the caller wants the znode to have. */
    public void setData(byte[] data) {
        desired = data;
        tellsAgain = true;
        toldDeclined = false;
        reconcile();
    }

    /**
     * Stops to keep the znode.
     *
     * @param lastData the data that watchers should see right before a deletion; null for none
     */
    public void stop(byte @Nullable [] lastData) {
        finalData = stopping ? finalData : lastData;
        stopping = true;
        pauseTicket = NONE;
        reconcile();
    }

    /** Learns that the watch is set, for as long as the session lives. */
    public void watching(int ticket) {
        if (ticket == watchTicket) {
            watchTicket = NONE;
            watching = true;
            watchFailures = 0;
        }
        reconcile();
    }

    /** Learns that the znode may have changed. The driver can call this method any number of times. */
    public void changed() {
        if (workTicket == NONE) {
            fresh = false;
        }
        reconcile();
    }

    /** Receives the end of a pause. */
    public void pauseOver(int ticket) {
        watchesOwnNode |= ticket == ownWatchDelayTicket;
        if (ticket == pauseTicket) {
            pauseTicket = NONE;
        } else if (ticket == watchPauseTicket) {
            watchPauseTicket = NONE;
        }
        reconcile();
    }

    /** Receives the reply to a read or a list. */
    public void seen(int ticket, NodeSnapshot snapshot) {
        if (ticket != workTicket) {
            return;
        }
        String found = unnamed == null ? null : unnamed.among(snapshot.children());
        if (found != null) {
            named(ZnodePath.child(path, found));
            commands.read(ticket, path, doubtful || workIsLast);
            return;
        }
        answered(unnamed == null ? snapshot : NodeSnapshot.MISSING);
        doubtful = false;
        if (!known.exists() && everPresent && !stopping) {
            absent(Absence.DELETED);
        }
        reconcile();
    }

    private void named(String wholePath) {
        path = wholePath;
        unnamed = null;
        commands.named(path);
    }

    /** Receives the znode after a command has changed it, without its data. */
    public void done(int ticket, NodeSnapshot snapshot) {
        if (ticket == workTicket) {
            answered(snapshot.exists() ? snapshot.withData(workData) : snapshot);
        }
        reconcile();
    }

    /** Handles a reply. If the session has changed since the command, the reply can be out of date. */
    private void answered(NodeSnapshot snapshot) {
        workTicket = NONE;
        known = snapshot;
        fresh = workSession == session;
        if (snapshot.owner() == session && snapshot.holds(workData)) {
            own = workData;
        }
    }

    /** Learns that a command has failed. */
    public void failed(int ticket, NodeFailure failure) {
        if (ticket == watchTicket) {
            watchTicket = NONE;
            watchPauseTicket = ++lastTicket;
            commands.pause(watchPauseTicket, ++watchFailures);
        } else if (ticket == workTicket) {
            workFailed(failure);
        }
        reconcile();
    }

    private void workFailed(NodeFailure failure) {
        workTicket = NONE;
        fresh = false;
        doubtful |= failure == NodeFailure.OUTCOME_UNKNOWN;
        switch (failure) {
            case CONFLICT, OUTCOME_UNKNOWN -> {
                // The next read shows the state. The pause prevents a fast loop if this fails again and again.
                if (++conflicts > CONFLICTS_AT_ONCE_MAX) {
                    pause();
                }
            }
            case TRANSIENT -> pause();
            case REFUSED -> refused();
        }
    }

    private void refused() {
        if (workIsLast) {
            finish();
        } else if (!stopping && !(workWrites && isDeclined())) {
            if (!toldRefused) {
                toldRefused = true;
                toldTaken = false;
                tellAbsent(Absence.REFUSED);
            }
            pause();
        }
    }

    /**
     * Reports refused data, unless the caller wants other data now. Returns whether the machine can continue with other
     * data.
     */
    private boolean isDeclined() {
        if (!Arrays.equals(workData, desired)) {
            return true;
        }
        byte[] before = own;
        byte[] kept = before == null || Arrays.equals(before, desired) ? null : before;
        if (!toldDeclined) {
            toldDeclined = true;
            commands.declined(desired, kept);
        }
        if (kept != null) {
            desired = kept;
            workData = kept;
        }
        return kept != null;
    }

    private void pause() {
        if (pauseTicket == NONE && up) {
            pauseTicket = ++lastTicket;
            commands.pause(pauseTicket, ++failures);
        }
    }

    /** Sends the next command, if one is necessary and none is under way. */
    private void reconcile() {
        if (done || workTicket != NONE) {
            return;
        }
        if (stopping && nothingLeft()) {
            finish();
            return;
        }
        if (!up || pauseTicket != NONE) {
            return;
        }
        boolean needsWatch = !stopping && watchesOwnNode && unnamed == null && !watching;
        if (needsWatch && watchTicket == NONE && watchPauseTicket == NONE) {
            watchTicket = ++lastTicket;
            commands.watch(watchTicket, path);
            fresh &= !brief && !sequential && watchFailures == 0;
        }
        if (!fresh && unnamed != null) {
            commands.list(work(false), path, doubtful || stopping);
        } else if (!fresh) {
            commands.read(work(false), path, doubtful || stopping);
        } else if (stopping) {
            remove();
        } else {
            writeDesired();
        }
    }

    /**
     * Returns whether no znode is left: the machine has created none, or it ends with its session, or another client
     * owns it.
     */
    private boolean nothingLeft() {
        if (session == 0) {
            return true;
        }
        return fresh && (!known.exists() || !isOwn(known.owner()));
    }

    /**
     * Sends the final data once, right before the deletion, without waiting. If the write fails, the deletion fails
     * too, and the machine repeats only the deletion.
     */
    private void remove() {
        int version = known.version();
        byte[] last = finalData;
        finalData = null;
        if (last != null && !known.holds(last)) {
            commands.write(++lastTicket, path, last, version);
            version++;
        }
        commands.delete(work(false), path, version);
    }

    private void writeDesired() {
        if (isOwn(known.owner()) || (takesOver && !everPresent)) {
            mergeEdit();
        }
        if (unnamed != null) {
            unnamed = unnamed.next();
            commands.createSequential(work(true), ZnodePath.child(path, unnamed.prefix()), desired, this::named);
        } else if (!known.exists()) {
            commands.create(work(true), path, desired);
        } else if (known.owner() == session) {
            if (known.holds(desired)) {
                present();
            } else {
                commands.write(work(true), path, desired, known.version());
            }
        } else if (isOwn(known.owner()) || (takesOver && !everPresent)) {
            commands.replace(work(true), path, desired, known.version());
        } else if (!toldTaken) {
            toldTaken = true;
            toldRefused = false;
            tellAbsent(Absence.TAKEN);
        }
    }

    /**
     * Merges the data if another client has written them: they are neither the desired ones nor those that this machine
     * has written.
     */
    private void mergeEdit() {
        byte[] before = own;
        if (!known.exists()
                || known.holds(desired)
                || known.holds(workData)
                || (before != null && known.holds(before))) {
            return;
        }
        byte[] found = known.bytes();
        byte[] merged = commands.edited(before, found);
        if (merged != null) {
            desired = merged;
            own = found;
            workData = found;
            tellsAgain = true;
        }
    }

    private boolean isOwn(long owner) {
        return owner != 0 && (owner == session || formerSessions.contains(owner));
    }

    private int work(boolean writes) {
        workTicket = ++lastTicket;
        workSession = session;
        workIsLast = stopping;
        workWrites = writes;
        if (writes) {
            workData = desired;
        }
        return workTicket;
    }

    private void present() {
        everPresent = true;
        conflicts = 0;
        failures = 0;
        toldTaken = false;
        toldRefused = false;
        if (!toldPresent || tellsAgain) {
            toldPresent = true;
            toldSuspended = false;
            tellsAgain = false;
            commands.present(known);
        }
    }

    private void absent(Absence reason) {
        if (toldPresent || (toldSuspended && reason != Absence.SUSPENDED)) {
            tellAbsent(reason);
        }
    }

    private void tellAbsent(Absence reason) {
        toldPresent = false;
        toldSuspended = reason == Absence.SUSPENDED;
        commands.absent(reason);
    }

    private void finish() {
        done = true;
        commands.finished();
    }

    @Override
    public String toString() {
        return "EphemeralNodeMachine[" + (up ? "up" : "down") + " session=0x" + Long.toHexString(session) + " known="
                + known + (fresh ? " fresh" : " stale") + (stopping ? " stopping" : "") + " work=" + workTicket + "]";
    }
}
