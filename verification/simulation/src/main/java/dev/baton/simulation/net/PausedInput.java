package dev.baton.simulation.net;

import dev.baton.simulation.context.SimContext;
import java.util.ArrayDeque;

/** Holds the inputs of a paused process, in order, until the process continues. */
public final class PausedInput {
    private final SimContext context;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private long until;
    private boolean armed;

    public PausedInput(SimContext context) {
        this.context = context;
    }

    /** Pauses the process for the given time, unless it is already paused for longer. */
    public void sleep(long nanos) {
        until = Math.max(until, context.now() + nanos);
    }

    /** Resumes the process immediately. */
    public void wake() {
        until = context.now();
        if (!waiting.isEmpty()) {
            context.events().after(0, this::drain);
        }
    }

    /** Drops all waiting inputs, since the process has died. */
    public void forget() {
        waiting.clear();
    }

    /** Runs the action now, or after the pause and all earlier actions. */
    public void whenAwake(Runnable action) {
        if (context.now() >= until && waiting.isEmpty()) {
            action.run();
        } else {
            waiting.add(action);
            arm();
        }
    }

    private void arm() {
        if (!armed) {
            armed = true;
            context.events().at(until, () -> {
                armed = false;
                drain();
            });
        }
    }

    private void drain() {
        while (!waiting.isEmpty() && context.now() >= until) {
            waiting.remove().run();
        }
        if (!waiting.isEmpty()) {
            arm();
        }
    }
}
