package dev.baton.recipes.internal.statemachine;

import dev.baton.recipes.internal.statemachine.NodeNotice.Quit;
import java.util.List;

/**
 * Waits until a znode, or its children, meet a {@link Condition}: sets a watch, reads, and reads again after each
 * change.
 *
 * <pre>
 *   session up --> watch + read --not met--> WAITING --changed, or session up again--> read
 *                            \--met--> ConditionMet, Finished
 * </pre>
 *
 * <p>The machine reports each snapshot that does not meet the condition as {@link NodeNotice.ConditionNotMet}.
 *
 * <p>Only a snapshot can meet the condition, never an event. So duplicate and late events do no harm. The server sets
 * the watch before it replies to the read, so the machine misses no change. In a new session it sets the watch and
 * reads again.
 *
 * <p>If the server refuses the read, a machine with a waiting caller ends. A {@linkplain #continuous continuous} one
 * tries again from time to time.
 */
public final class NodeConditionMachine implements NodeMachine {
    private static final int NONE = 0;

    /**
     * Returns whether a snapshot meets the condition. The result depends only on the snapshot, and there are no side
     * effects.
     */
    @FunctionalInterface
    public interface Condition {
        boolean isMet(NodeSnapshot snapshot);
    }

    private final Condition condition;
    private final NodeOutput.Form form;
    private final boolean confirmed;
    private final boolean continuous;

    private boolean started;
    private boolean up;
    private boolean watching;
    private boolean done;
    private boolean missed;
    private boolean looked;
    private boolean toldRefused;
    private long session;
    private int lastTicket;
    private int watchTicket;
    private int lookTicket;
    private int pauseTicket;
    private int failures;

    /**
     * Returns a machine that has not started.
     *
     * @param confirmed whether the first read of a session must include all earlier commits
     */
    public NodeConditionMachine(Condition condition, NodeOutput.Form form, boolean confirmed) {
        this(condition, form, confirmed, false);
    }

    private NodeConditionMachine(Condition condition, NodeOutput.Form form, boolean confirmed, boolean continuous) {
        this.condition = condition;
        this.form = form;
        this.confirmed = confirmed;
        this.continuous = continuous;
    }

    /**
     * Returns a machine whose condition is never met. It ends only when the caller stops it or the client is closed.
     */
    public static NodeConditionMachine continuous(NodeOutput.Form form) {
        return new NodeConditionMachine(snapshot -> false, form, false, true);
    }

    @Override
    public void step(NodeInput input, List<NodeOutput> out) {
        if (done) {
            return;
        }
        switch (input.kind()) {
            case START -> {
                started = true;
                proceed(out);
            }
            case SESSION_UP -> onSessionUp(((NodeInput.SessionUp) input).sessionId(), out);
            case SESSION_DOWN -> up = false;
            case SESSION_LOST -> onSessionLost(((NodeInput.SessionLost) input).sessionId());
            case CLIENT_CLOSED -> quit(Quit.CLIENT_CLOSED, out);
            case WATCHING -> onWatching(((NodeInput.Watching) input).ticket());
            case CHANGED -> onChanged(out);
            case SEEN -> onSeen((NodeInput.Seen) input, out);
            case FAILED -> onFailed((NodeInput.Failed) input, out);
            case PAUSE_OVER -> onPauseOver(((NodeInput.PauseOver) input).ticket(), out);
            case STOP -> quit(Quit.STOPPED, out);
            case DONE -> throw new IllegalArgumentException("a condition does not expect this input: " + input);
        }
    }

    private void onSessionUp(long sessionId, List<NodeOutput> out) {
        if (session != sessionId) {
            forgetWatch();
        }
        session = sessionId;
        up = true;
        failures = 0;
        pauseTicket = NONE;
        missed = true;
        proceed(out);
    }

    private void onSessionLost(long sessionId) {
        if (session == 0 || session == sessionId) {
            session = 0;
            up = false;
            forgetWatch();
        }
    }

    private void forgetWatch() {
        watching = false;
        watchTicket = NONE;
        lookTicket = NONE;
        looked = false;
    }

    private void onWatching(int ticket) {
        if (ticket == watchTicket && ticket != NONE) {
            watchTicket = NONE;
            watching = true;
        }
    }

    private void onChanged(List<NodeOutput> out) {
        if (lookTicket == NONE) {
            missed = true;
            proceed(out);
        }
    }

    private void onSeen(NodeInput.Seen seen, List<NodeOutput> out) {
        if (seen.ticket() != lookTicket || lookTicket == NONE) {
            return;
        }
        lookTicket = NONE;
        if (condition.isMet(seen.snapshot())) {
            out.add(new NodeOutput.Notify(new NodeNotice.ConditionMet(seen.snapshot())));
            finish(out);
            return;
        }
        out.add(new NodeOutput.Notify(new NodeNotice.ConditionNotMet(seen.snapshot())));
        if (watching) {
            failures = 0;
            toldRefused = false;
        }
        proceed(out);
    }

    private void onFailed(NodeInput.Failed failed, List<NodeOutput> out) {
        if (failed.ticket() == NONE) {
            return;
        }
        if (failed.ticket() == watchTicket) {
            watchTicket = NONE;
        } else if (failed.ticket() == lookTicket) {
            lookTicket = NONE;
        } else {
            return;
        }
        if (failed.failure() == NodeFailure.REFUSED) {
            if (!continuous) {
                quit(Quit.REFUSED, out);
                return;
            }
            if (!toldRefused) {
                toldRefused = true;
                out.add(new NodeOutput.Notify(new NodeNotice.Refused()));
            }
        }
        missed = true;
        if (up && pauseTicket == NONE) {
            pauseTicket = ++lastTicket;
            out.add(new NodeOutput.Pause(pauseTicket, ++failures, false));
        }
    }

    private void onPauseOver(int ticket, List<NodeOutput> out) {
        if (ticket == pauseTicket && ticket != NONE) {
            pauseTicket = NONE;
            proceed(out);
        }
    }

    /** Sends the commands that are due: the watch, and the read right after it. */
    private void proceed(List<NodeOutput> out) {
        if (!started || !up || pauseTicket != NONE) {
            return;
        }
        if (!watching && watchTicket == NONE) {
            watchTicket = ++lastTicket;
            out.add(new NodeOutput.Watch(watchTicket));
        }
        if (missed && lookTicket == NONE) {
            missed = false;
            lookTicket = ++lastTicket;
            out.add(new NodeOutput.Read(lookTicket, form, confirmed && !looked));
            looked = true;
        }
    }

    private void quit(Quit reason, List<NodeOutput> out) {
        out.add(new NodeOutput.Notify(new NodeNotice.GaveUp(reason)));
        finish(out);
    }

    private void finish(List<NodeOutput> out) {
        done = true;
        out.add(new NodeOutput.Finished());
    }

    @Override
    public String toString() {
        return "NodeConditionMachine[" + (up ? "up" : "down") + (watching ? " watching" : "") + " tickets="
                + watchTicket + "/" + lookTicket + "/" + pauseTicket + " missed=" + missed + " done=" + done + "]";
    }
}
