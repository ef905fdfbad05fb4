package dev.baton.recipes.internal.statemachine;

import dev.baton.recipes.internal.statemachine.NodeNotice.Quit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a znode, computes new data from it, and writes them if no other client was faster. Repeats this until it
 * succeeds.
 *
 * <pre>
 *   READ --> compute --keep--> Settled
 *              \--write at version v--> done: Settled
 *                    |--conflict: another client was faster --> pause from the second time on, READ after a sync
 *                    \--outcome unknown --> READ after a sync
 *                          still v            --> the same write again; only one of the two can succeed
 *                          v+1, other data    --> another client's write: compute again
 *                          v+1, own data      --> own write if no other client writes the same data, otherwise Unknown
 *                          anything else      --> Unknown, or compute again if the change may be made twice
 * </pre>
 *
 * <p>A server makes even a failed write durable before it replies, and delays other writes meanwhile. So a write that
 * must fail costs all clients time. After a conflict, another client's write is usually under way. A plain read would
 * show the state before it. So the loop pauses first and then reads after a sync.
 */
public final class CasLoop implements NodeMachine {
    private static final int NONE = 0;

    /**
     * Computes the new data of a znode. The loop can call it several times for one change, so it must have no side
     * effects.
     */
    @FunctionalInterface
    public interface Change {
        /** Returns the data to write, or null to leave the znode as it is. The znode may be missing. */
        byte @Nullable [] apply(NodeSnapshot present);
    }

    /** Says what a lost reply means for a change. */
    public enum WriteIdentity {
        /** Other clients can write the same data, and to make the change twice would be wrong. */
        AMBIGUOUS,
        /** No other client ever writes the data of this change. */
        DISTINCT,
        /** To make the change twice has the same effect as once. */
        REPEATABLE
    }

    /** Finds out from a later state of the znode whether the ensemble made a write. */
    @FunctionalInterface
    public interface Evidence {
        /** Returns whether the write was made; null if the state does not show it. */
        @Nullable
        Boolean isMade(NodeSnapshot now, byte[] written);
    }

    private final Change change;
    private final WriteIdentity identity;
    private final Evidence evidence;

    private NodeSnapshot known;
    private boolean fresh;
    private boolean started;
    private boolean up;
    private boolean done;
    private int lastTicket;
    private int lookTicket;
    private int writeTicket;
    private int pauseTicket;
    private int failures;
    private int conflicts;
    private boolean outcomeUnknown;

    /**
     * Whether the known state includes all earlier commits. Only then can the loop decide to leave the znode as it is.
     */
    private boolean confirmed;

    private boolean confirming;

    /** The data of a write whose reply was lost, and the state before it. */
    private byte @Nullable [] unresolved;

    private NodeSnapshot unresolvedOver = NodeSnapshot.MISSING;
    private byte[] written = {};

    /**
     * Returns a loop that has not started.
     *
     * @param cached the last known state of the znode, which saves the first read; null if there is none
     */
    public CasLoop(Change change, WriteIdentity identity, @Nullable NodeSnapshot cached) {
        this(change, identity, (now, written) -> null, cached);
    }

    /** Does the same, with evidence that the loop asks before it reports an unknown outcome. */
    public CasLoop(Change change, WriteIdentity identity, Evidence evidence, @Nullable NodeSnapshot cached) {
        this.change = change;
        this.identity = identity;
        this.evidence = evidence;
        this.known = cached == null ? NodeSnapshot.MISSING : cached;
        this.fresh = cached != null;
    }

    @Override
    public void step(NodeInput input, List<NodeOutput> out) {
        if (done) {
            return;
        }
        switch (input.kind()) {
            case START -> started = true;
            case SESSION_UP -> {
                up = true;
                failures = 0;
                pauseTicket = NONE;
            }
            case SESSION_DOWN, SESSION_LOST -> up = false;
            case CLIENT_CLOSED -> quit(Quit.CLIENT_CLOSED, out);
            case SEEN -> onSeen((NodeInput.Seen) input, out);
            case DONE -> onDone((NodeInput.Done) input, out);
            case FAILED -> onFailed((NodeInput.Failed) input, out);
            case PAUSE_OVER -> {
                if (((NodeInput.PauseOver) input).ticket() == pauseTicket) {
                    pauseTicket = NONE;
                }
            }
            case STOP -> quit(Quit.STOPPED, out);
            case WATCHING, CHANGED ->
                throw new IllegalArgumentException("a change does not expect this input: " + input);
        }
        proceed(out);
    }

    private void onSeen(NodeInput.Seen seen, List<NodeOutput> out) {
        if (seen.ticket() != lookTicket || lookTicket == NONE) {
            return;
        }
        lookTicket = NONE;
        known = seen.snapshot();
        fresh = true;
        outcomeUnknown = false;
        confirmed = confirming;
        byte[] bytes = unresolved;
        if (bytes != null) {
            resolve(bytes, out);
        }
    }

    /** Finds out whether the ensemble made the write whose reply was lost. */
    private void resolve(byte[] bytes, List<NodeOutput> out) {
        if (isSame(known, unresolvedOver)) {
            return; // not made yet; the same write again excludes the first one
        }
        if (identity == WriteIdentity.REPEATABLE) {
            unresolved = null;
            return;
        }
        Boolean made = evidence.isMade(known, bytes);
        boolean next = isSuccessor(known, unresolvedOver);
        if (made != null && made) {
            settle(known, out);
        } else if (made != null) {
            unresolved = null;
        } else if (next && !known.holds(bytes)) {
            unresolved = null;
        } else if (next && identity == WriteIdentity.DISTINCT) {
            settle(known, out);
        } else {
            out.add(new NodeOutput.Notify(new NodeNotice.Unknown(known)));
            finish(out);
        }
    }

    private static boolean isSame(NodeSnapshot now, NodeSnapshot before) {
        return now.exists() == before.exists()
                && (!now.exists() || (now.version() == before.version() && now.czxid() == before.czxid()));
    }

    private static boolean isSuccessor(NodeSnapshot now, NodeSnapshot before) {
        if (!before.exists()) {
            return now.exists() && now.version() == 0;
        }
        return now.exists() && now.czxid() == before.czxid() && now.version() == before.version() + 1;
    }

    private void onDone(NodeInput.Done answer, List<NodeOutput> out) {
        if (answer.ticket() == writeTicket && writeTicket != NONE) {
            settle(answer.snapshot().withData(written), out);
        }
    }

    private void settle(NodeSnapshot after, List<NodeOutput> out) {
        out.add(new NodeOutput.Notify(
                new NodeNotice.Settled(unresolved == null ? known : unresolvedOver, after, true)));
        finish(out);
    }

    private void onFailed(NodeInput.Failed failed, List<NodeOutput> out) {
        if (failed.ticket() == NONE) {
            return;
        }
        if (failed.ticket() == writeTicket) {
            writeTicket = NONE;
            fresh = false;
            writeFailed(failed.failure(), out);
        } else if (failed.ticket() == lookTicket) {
            lookTicket = NONE;
            if (failed.failure() == NodeFailure.REFUSED) {
                quit(Quit.REFUSED, out);
            } else {
                pause(false, out);
            }
        }
    }

    private void writeFailed(NodeFailure failure, List<NodeOutput> out) {
        switch (failure) {
            case OUTCOME_UNKNOWN -> {
                unresolved = written;
                unresolvedOver = known;
                outcomeUnknown = true;
            }
            case CONFLICT -> {
                conflicts++;
                if (conflicts > 1) {
                    pause(true, out);
                }
            }
            case TRANSIENT -> pause(false, out);
            case REFUSED -> quit(Quit.REFUSED, out);
        }
    }

    private void pause(boolean contention, List<NodeOutput> out) {
        if (!done && up && pauseTicket == NONE && writeTicket == NONE) {
            pauseTicket = ++lastTicket;
            out.add(
                    contention
                            ? NodeOutput.Pause.forOthers(pauseTicket)
                            : new NodeOutput.Pause(pauseTicket, ++failures, false));
        }
    }

    private void proceed(List<NodeOutput> out) {
        if (done || writeTicket != NONE) {
            return;
        }
        if (!started || !up || pauseTicket != NONE || lookTicket != NONE) {
            return;
        }
        if (fresh) {
            attempt(out);
        } else {
            look(outcomeUnknown || conflicts > 0, out);
        }
    }

    private void look(boolean behindSync, List<NodeOutput> out) {
        lookTicket = ++lastTicket;
        confirming = behindSync;
        out.add(new NodeOutput.Read(lookTicket, NodeOutput.Form.DATA, behindSync));
    }

    private void attempt(List<NodeOutput> out) {
        byte[] next = unresolved != null ? unresolved : change.apply(known);
        if (next == null && !confirmed) {
            look(true, out);
            return;
        }
        if (next == null) {
            out.add(new NodeOutput.Notify(new NodeNotice.Settled(known, known, false)));
            finish(out);
            return;
        }
        written = next;
        writeTicket = ++lastTicket;
        if (known.exists()) {
            out.add(new NodeOutput.Write(writeTicket, next, known.version()));
        } else {
            out.add(new NodeOutput.Create(writeTicket, next));
        }
    }

    /** Ends the loop. The outcome of a write under way is unknown. */
    private void quit(Quit reason, List<NodeOutput> out) {
        NodeNotice end = unresolved == null && writeTicket == NONE
                ? new NodeNotice.GaveUp(reason)
                : new NodeNotice.Unknown(known);
        out.add(new NodeOutput.Notify(end));
        finish(out);
    }

    private void finish(List<NodeOutput> out) {
        done = true;
        out.add(new NodeOutput.Finished());
    }

    @Override
    public String toString() {
        return "CasLoop[" + (up ? "up" : "down") + " known=" + known + (fresh ? " fresh" : "") + " tickets="
                + writeTicket + "/" + lookTicket + "/" + pauseTicket + (unresolved == null ? "" : " unresolved") + "]";
    }
}
