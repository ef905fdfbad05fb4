package dev.baton.recipes.internal.statemachine;

import java.util.List;

/**
 * Takes part in elections one after the other: waits, leads, and takes part again after the end of a leadership. It
 * pauses while the process is unhealthy, after a resignation with a cooldown, and after {@link Input#STOP}. A run is
 * one participation. The next one begins when the node of the previous one is deleted.
 *
 * <p>The machine ends each announced leadership once, before the removal of its node. Pure; the driver steps it with
 * one input at a time.
 */
public final class ElectionMachine {
    /** An input of the machine. */
    public enum Input {
        /** Take part in elections from now on. */
        START,
        /** Take part in no further election. */
        STOP,
        /** The health check succeeded. */
        HEALTHY,
        /** The health check failed. */
        UNHEALTHY,
        /** The leader resigns, with a cooldown. */
        RESIGN,
        /** The cooldown is over. */
        COOLED_DOWN,
        /** The ensemble has admitted the participant. */
        ADMITTED,
        /** Another client asks for the leadership. */
        REVOCATION_REQUESTED,
        /** The participant has lost its node. */
        LOST,
        /** The run is over, and its node is deleted. */
        FINISHED,
        /** The run is over, because the server rejected a request. */
        REFUSED,
        /** The pause after a rejection is over. */
        PAUSE_OVER
    }

    /** A command for the driver. */
    public enum Output {
        /** Begin a run. */
        CONTEND,
        /** Announce the leadership. */
        ANNOUNCE,
        /** End the leadership, because of the latest input. */
        END,
        /** End the run and remove its node. */
        WITHDRAW,
        /** Send {@link Input#PAUSE_OVER} after a pause. */
        PAUSE
    }

    private enum Phase {
        IDLE,
        CONTENDING,
        LEADING,
        LEAVING,
        PAUSING
    }

    private Phase phase = Phase.IDLE;
    private boolean started;
    private boolean stopped;
    private boolean healthy = true;
    private boolean cooling;

    /** Processes one input and appends the outputs. The machine ignores late inputs, which do not fit its phase. */
    public void step(Input input, List<Output> out) {
        switch (input) {
            case START -> started = true;
            case STOP -> stopped = true;
            case HEALTHY -> healthy = true;
            case UNHEALTHY -> healthy = false;
            case COOLED_DOWN -> cooling = false;
            case RESIGN -> cooling |= phase == Phase.LEADING;
            case ADMITTED -> admitted(out);
            case REVOCATION_REQUESTED -> asked(out);
            case LOST -> lost(out);
            case FINISHED -> finished();
            case REFUSED -> refused(out);
            case PAUSE_OVER -> phase = phase == Phase.PAUSING ? Phase.IDLE : phase;
        }
        settle(out);
    }

    private boolean eligible() {
        return started && !stopped && healthy && !cooling;
    }

    private void admitted(List<Output> out) {
        if (phase == Phase.CONTENDING) {
            phase = Phase.LEADING;
            out.add(Output.ANNOUNCE);
        }
    }

    private void asked(List<Output> out) {
        if (phase == Phase.LEADING) {
            leave(out);
        }
    }

    private void lost(List<Output> out) {
        if (phase == Phase.LEADING) {
            out.add(Output.END);
            phase = Phase.LEAVING;
        }
    }

    private void finished() {
        if (phase == Phase.LEAVING || phase == Phase.CONTENDING) {
            phase = Phase.IDLE;
        }
    }

    private void refused(List<Output> out) {
        if (phase == Phase.CONTENDING) {
            phase = Phase.PAUSING;
            out.add(Output.PAUSE);
        } else if (phase == Phase.LEAVING) {
            // the run was withdrawn before the rejection arrived, and no other input reports its end
            phase = Phase.IDLE;
        }
    }

    private void leave(List<Output> out) {
        if (phase == Phase.LEADING) {
            out.add(Output.END);
        }
        phase = Phase.LEAVING;
        out.add(Output.WITHDRAW);
    }

    /** Begins or ends a run if that is necessary. */
    private void settle(List<Output> out) {
        boolean active = phase == Phase.CONTENDING || phase == Phase.LEADING;
        if (active && !eligible()) {
            leave(out);
        } else if (phase == Phase.IDLE && eligible()) {
            phase = Phase.CONTENDING;
            out.add(Output.CONTEND);
        }
    }

    /** Returns whether there is an announced leadership. */
    public boolean isLeading() {
        return phase == Phase.LEADING;
    }

    /** Returns whether a cooldown is running. */
    public boolean isCooling() {
        return cooling;
    }

    @Override
    public String toString() {
        return phase
                + (started ? " started" : "")
                + (stopped ? " stopped" : "")
                + (healthy ? "" : " unhealthy")
                + (cooling ? " cooling" : "");
    }
}
