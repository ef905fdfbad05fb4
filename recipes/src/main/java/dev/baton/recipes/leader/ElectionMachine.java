package dev.baton.recipes.leader;

/**
 * Takes part in successive elections: it waits, leads, and rejoins when the leadership ends. It stays out while the
 * process is unhealthy, during the cooldown after a resignation, and after {@link #stop}. A run is one candidacy; the
 * next run begins once the previous run's znode is deleted.
 *
 * <p>The state machine ends each announced leadership exactly once, before its znode is removed. It does no I/O,
 * handles one event at a time, and ignores stale events that do not match its current phase.
 */
final class ElectionMachine {
    /**
     * The commands that the state machine issues. The driver reports each result asynchronously, never from within the
     * call.
     */
    interface Commands {
        /** Joins the election with a new znode. */
        void contend();

        /** Announces that this participant has become the leader. */
        void announce();

        /** Ends the leadership. */
        void end(EndReason reason);

        /** Withdraws from the election and deletes the participant's znode. */
        void withdraw();

        /** Calls {@link ElectionMachine#backoffElapsed} after a backoff. */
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

    /** Starts taking part in elections. */
    void start() {
        started = true;
        contendIfEligible();
    }

    /** Stops taking part in elections, permanently. */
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

    /**
     * Ends the leadership, if there is one. The participant then stays out of the election until {@link #cooledDown} is
     * called.
     */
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

    /** Reports that another client has asked the leader to resign. */
    void revocationRequested() {
        if (phase == Phase.LEADING) {
            leave(EndReason.PREEMPTED);
        }
    }

    /** Reports that the participant has lost its znode. */
    void lost(EndReason reason) {
        if (phase == Phase.LEADING) {
            phase = Phase.LEAVING;
            commands.end(reason);
        }
    }

    /** Reports that the participant has left the election and its znode has been deleted. */
    void finished() {
        if (phase == Phase.LEAVING || phase == Phase.CONTENDING) {
            phase = Phase.IDLE;
            contendIfEligible();
        }
    }

    /** Reports that the participant has dropped out of the election because the server rejected a request. */
    void refused() {
        if (phase == Phase.CONTENDING) {
            phase = Phase.PAUSING;
            commands.pause();
        } else {
            // The participant had already withdrawn when the server's rejection arrived. No other event will report
            // that its candidacy has finished, so do that here.
            finished();
        }
    }

    /** Reports that the backoff after a rejection has elapsed. */
    void backoffElapsed() {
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

    /** Withdraws the current candidacy, if there is one. */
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

    /** Returns whether the participant has stopped taking part in elections. */
    boolean isStopped() {
        return stopped;
    }

    /** Returns whether the participant is in the cooldown period after resigning. */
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
