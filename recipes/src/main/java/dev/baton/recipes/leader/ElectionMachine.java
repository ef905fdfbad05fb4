package dev.baton.recipes.leader;

/**
 * Takes part in elections one after the other: waits, leads, and takes part again after the end of a leadership. It
 * pauses while the process is unhealthy, after a resignation with a cooldown, and after {@link #stop}. A run is
 * one participation. The next one begins when the node of the previous one is deleted.
 *
 * <p>The machine ends each announced leadership once, before the removal of its node. Pure; takes one event
 * at a time, and ignores late events, which do not fit its phase.
 */
final class ElectionMachine {
    /** The requests of the machine. The driver reports each result later, never during the call. */
    interface Commands {
        /** Begins a run. */
        void contend();

        /** Announces the leadership. */
        void announce();

        /** Ends the leadership. */
        void end(EndReason reason);

        /** Ends the run and removes its node. */
        void withdraw();

        /** Calls {@link ElectionMachine#pauseOver} after a pause. */
        void pause();
    }

    private enum Phase {
        IDLE,
        CONTENDING,
        LEADING,
        LEAVING,
        PAUSING
    }

    private final Commands commands;
    private Phase phase = Phase.IDLE;
    private boolean started;
    private boolean stopped;
    private boolean healthy = true;
    private boolean cooling;

    ElectionMachine(Commands commands) {
        this.commands = commands;
    }

    /** Takes part in elections from now on. */
    void start() {
        started = true;
        contendIfEligible();
    }

    /** Takes part in no further election. */
    void stop(EndReason reason) {
        stopped = true;
        leave(reason);
    }

    /** Reports the result of a health check. */
    void healthChecked(boolean isHealthy) {
        healthy = isHealthy;
        if (healthy) {
            contendIfEligible();
        } else {
            leave(EndReason.UNHEALTHY);
        }
    }

    /** Ends the leadership, if there is one. The next run then waits for {@link #cooledDown}. */
    void resign(EndReason reason) {
        if (phase == Phase.LEADING) {
            cooling = true;
            leave(reason);
        }
    }

    /** Reports that the cooldown is over. */
    void cooledDown() {
        cooling = false;
        contendIfEligible();
    }

    /** Reports that the ensemble has admitted the participant. */
    void admitted() {
        if (phase == Phase.CONTENDING) {
            phase = Phase.LEADING;
            commands.announce();
        }
    }

    /** Reports that another client asks for the leadership. */
    void revocationRequested() {
        if (phase == Phase.LEADING) {
            leave(EndReason.PREEMPTED);
        }
    }

    /** Reports that the participant has lost its node. */
    void lost(EndReason reason) {
        if (phase == Phase.LEADING) {
            phase = Phase.LEAVING;
            commands.end(reason);
        }
    }

    /** Reports that the run is over, and its node is deleted. */
    void finished() {
        if (phase == Phase.LEAVING || phase == Phase.CONTENDING) {
            phase = Phase.IDLE;
            contendIfEligible();
        }
    }

    /** Reports that the run is over, because the server rejected a request. */
    void refused() {
        if (phase == Phase.CONTENDING) {
            phase = Phase.PAUSING;
            commands.pause();
        } else {
            // the run was withdrawn before the rejection arrived, and no other event reports its end
            finished();
        }
    }

    /** Reports that the pause after a rejection is over. */
    void pauseOver() {
        if (phase == Phase.PAUSING) {
            phase = Phase.IDLE;
            contendIfEligible();
        }
    }

    private void contendIfEligible() {
        if (phase == Phase.IDLE && started && !stopped && healthy && !cooling) {
            phase = Phase.CONTENDING;
            commands.contend();
        }
    }

    /** Ends the current run, if there is one. */
    private void leave(EndReason reason) {
        boolean wasLeading = phase == Phase.LEADING;
        if (wasLeading || phase == Phase.CONTENDING) {
            phase = Phase.LEAVING;
            if (wasLeading) {
                commands.end(reason);
            }
            commands.withdraw();
        }
    }

    /** Returns whether the participant takes part in no further election. */
    boolean isStopped() {
        return stopped;
    }

    /** Returns whether there is an announced leadership. */
    boolean isLeading() {
        return phase == Phase.LEADING;
    }

    /** Returns whether a cooldown is running. */
    boolean isCooling() {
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
