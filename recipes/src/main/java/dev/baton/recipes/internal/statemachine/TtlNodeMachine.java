package dev.baton.recipes.internal.statemachine;

import dev.baton.recipes.internal.statemachine.NodeCommands.Absence;
import dev.baton.wire.path.ZnodePath;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a znode with a time to live. No session owns it, so it exists for that time after the client has stopped.
 *
 * <p>In each round, the machine reads the znode, and creates or writes it if necessary. Then it writes a child, which
 * renews the time to live of the child and so keeps the znode. Watchers of the znode get no event. A round begins at
 * the start, after each connection, for new data, and with {@link #changed}. The driver also calls that method
 * long before the time to live is over.
 *
 * <p>The machine can repeat all steps, so it begins another round after a lost reply. When it stops, the znode stays
 * until its time is over.
 */
public final class TtlNodeMachine implements NodeEvents {
    private static final int NONE = 0;
    private static final int ANY_VERSION = -1;
    private static final int CONFLICTS_AT_ONCE_MAX = 3;
    private static final byte[] NOTHING = {};

    /** The name that Curator uses for the child. */
    private static final String CHILD = "touch";

    private final NodeCommands commands;
    private final String path;
    private final String child;
    private final long ttlMillis;
    private byte[] desired;

    private boolean up;
    private long session;
    private boolean watching;
    private int lastTicket;
    private int watchTicket;
    private int workTicket;
    private int pauseTicket;
    private int failures;
    private int conflicts;

    /** The current step, or the next one. */
    private Step step = Step.READ;

    /** Whether a reason for another round has appeared since the start of this one. */
    private boolean due;

    private NodeSnapshot known = NodeSnapshot.MISSING;
    private byte[] workData = NOTHING;

    /** The last wanted data that the znode had; null if there were none. */
    private byte @Nullable [] own;

    /**
     * The czxid of the znode that had the wanted data. Later data of other clients stay there. Otherwise two clients
     * that keep the same znode would overwrite each other for ever. Another znode can be one of a former session,
     * created late.
     */
    private long written;

    private boolean toldPresent;
    private long toldCzxid;
    private boolean toldRefused;
    private boolean tellsAgain;

    private enum Step {
        READ,
        CREATE,
        WRITE,
        TOUCH,
        CREATE_CHILD,
        REST
    }

    /**
     * Creates a machine, which begins when the session is up.
     *
     * @param ttlMillis the time to live of the znode and its child
     */
    public TtlNodeMachine(NodeCommands commands, String path, byte[] desired, long ttlMillis) {
        this.commands = commands;
        this.path = path;
        this.child = ZnodePath.child(path, CHILD);
        this.desired = desired;
        this.ttlMillis = ttlMillis;
    }

    @Override
    public void sessionUp(long sessionId) {
        if (session != sessionId) {
            session = sessionId;
            watching = false;
            watchTicket = NONE;
        }
        up = true;
        due = true;
        failures = 0;
        pauseTicket = NONE;
        proceed();
    }

    @Override
    public void sessionDown() {
        up = false;
        absent(Absence.SUSPENDED);
    }

    @Override
    public void sessionLost(long sessionId) {
        sessionDown(); // no session owns the znode
    }

    @Override
    public void clientClosed() {
        commands.absent(Absence.CLIENT_CLOSED);
        commands.finished();
    }

    @Override
    public void setData(byte[] data) {
        desired = data;
        written = NONE;
        tellsAgain = true;
        toldRefused = false;
        due = true;
        proceed();
    }

    @Override
    public void stop(byte @Nullable [] finalData) {
        commands.finished();
    }

    @Override
    public void watching(int ticket) {
        if (ticket == watchTicket) {
            watchTicket = NONE;
            watching = true;
        }
    }

    @Override
    public void changed() {
        due |= step != Step.READ || workTicket == NONE;
        proceed();
    }

    @Override
    public void pauseOver(int ticket) {
        if (ticket == pauseTicket) {
            pauseTicket = NONE;
            proceed();
        }
    }

    @Override
    public void seen(int ticket, NodeSnapshot snapshot) {
        if (ticket != workTicket) {
            return;
        }
        workTicket = NONE;
        known = snapshot;
        if (known.exists()) {
            checkData();
            step = written == known.czxid() ? Step.TOUCH : Step.WRITE;
        } else {
            absent(Absence.DELETED);
            step = Step.CREATE;
        }
        proceed();
    }

    @Override
    public void done(int ticket, NodeSnapshot snapshot) {
        if (ticket != workTicket) {
            return;
        }
        workTicket = NONE;
        if (step == Step.CREATE || step == Step.WRITE) {
            known = snapshot.withData(workData);
            own = workData;
            written = NONE;
            checkData();
        }
        if (step == Step.WRITE) {
            step = Step.TOUCH;
        } else {
            step = Step.REST;
            present();
        }
        proceed();
    }

    /** Reports the znode now, because other clients can write it before the round ends. */
    private void checkData() {
        if (known.holds(desired)) {
            own = desired;
            written = known.czxid();
            if (tellsAgain) {
                tellPresent();
            }
        }
    }

    @Override
    public void failed(int ticket, NodeFailure failure) {
        if (ticket == watchTicket) {
            watchTicket = NONE; // the next round reads again
        }
        if (ticket != workTicket) {
            return;
        }
        workTicket = NONE;
        if (step == Step.TOUCH && failure == NodeFailure.CONFLICT) {
            step = Step.CREATE_CHILD;
            proceed();
            return;
        }
        boolean ofData = step == Step.WRITE || step == Step.CREATE;
        if (failure == NodeFailure.REFUSED && !(ofData && isDeclined())) {
            refused();
        }
        step = Step.READ;
        boolean atOnce = failure == NodeFailure.CONFLICT || failure == NodeFailure.OUTCOME_UNKNOWN;
        if (!atOnce || ++conflicts > CONFLICTS_AT_ONCE_MAX) {
            pauseTicket = ++lastTicket;
            commands.pause(pauseTicket, ++failures);
        }
        proceed();
    }

    /** Returns whether the machine can continue with other data than the refused ones. */
    private boolean isDeclined() {
        byte[] before = own;
        if (!Arrays.equals(workData, desired)) {
            return true;
        }
        if (before == null || Arrays.equals(before, desired)) {
            return false;
        }
        commands.declined(desired, before);
        desired = before;
        written = known.czxid();
        return true;
    }

    private void refused() {
        if (!toldRefused) {
            toldRefused = true;
            toldPresent = false;
            commands.declined(desired, null);
            commands.absent(Absence.REFUSED);
        }
    }

    /** Sends the command of the next step, if one is due and none is under way. */
    private void proceed() {
        if (!up || workTicket != NONE || pauseTicket != NONE) {
            return;
        }
        if (step == Step.REST) {
            if (!due) {
                return;
            }
            step = Step.READ;
        }
        if (step == Step.READ) {
            due = false;
            if (!watching && watchTicket == NONE) {
                watchTicket = ++lastTicket;
                commands.watch(watchTicket, path);
            }
        }
        workTicket = ++lastTicket;
        workData = desired;
        switch (step) {
            case READ -> commands.read(workTicket, path, false);
            case CREATE -> commands.createWithTtl(workTicket, path, desired, ttlMillis, child);
            case WRITE -> commands.write(workTicket, path, desired, known.version());
            case TOUCH -> commands.write(workTicket, child, NOTHING, ANY_VERSION);
            case CREATE_CHILD -> commands.createWithTtl(workTicket, child, NOTHING, ttlMillis, null);
            case REST -> throw new IllegalStateException("there is no step to do: " + this);
        }
    }

    private void present() {
        failures = 0;
        conflicts = 0;
        toldRefused = false;
        // another client can have created another znode at this path
        if (!toldPresent || toldCzxid != known.czxid()) {
            tellPresent();
        }
    }

    private void tellPresent() {
        toldPresent = true;
        toldCzxid = known.czxid();
        tellsAgain &= !known.holds(desired);
        commands.present(known);
    }

    private void absent(Absence reason) {
        if (toldPresent) {
            toldPresent = false;
            commands.absent(reason);
        }
    }

    @Override
    public String toString() {
        return "TtlNodeMachine[" + step + (up ? " up" : " down") + (due ? " due" : "") + " known=" + known + "]";
    }
}
