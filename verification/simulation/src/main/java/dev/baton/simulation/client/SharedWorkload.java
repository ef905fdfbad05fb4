package dev.baton.simulation.client;

import dev.baton.simulation.check.ClientChecker;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.check.Searches;
import dev.baton.simulation.context.SimContext;
import java.util.function.BooleanSupplier;

/** The state that all client programs of a run share. */
public final class SharedWorkload {
    final SimContext context;
    final HistoryChecker historyChecker;
    final ClientChecker clientChecker;
    final Registers registers;
    final LockChecker locks;

    private long paceNanos;
    private BooleanSupplier hasDeposedLeader = () -> false;
    private boolean open = true;
    private boolean routine;

    /**
     * @param strictLeases whether leases can be relied on, because no clock runs too fast
     * @param paceNanos the initial mean time that a simulated client waits between operations
     */
    public SharedWorkload(SimContext context, HistoryChecker historyChecker, boolean strictLeases, long paceNanos) {
        this.context = context;
        this.historyChecker = historyChecker;
        this.clientChecker = new ClientChecker(context, historyChecker);
        this.registers = new Registers();
        this.locks = new LockChecker(context, historyChecker, strictLeases);
        this.paceNanos = paceNanos;
    }

    public SimContext context() {
        return context;
    }

    public HistoryChecker historyChecker() {
        return historyChecker;
    }

    /** Returns the current mean time that a simulated client waits between operations. */
    public long paceNanos() {
        return paceNanos;
    }

    /** Makes all programs slower by this factor from now on. */
    public void slowDown(long factor) {
        paceNanos = Math.multiplyExact(paceNanos, factor);
    }

    /**
     * Relaxes the checks for Apache mode, in which three things are not guaranteed: leases of clients behind an
     * observer master, up-to-date reads after a sync that a deposed leader has answered, and session ordering across
     * reconnections.
     */
    public void expectApache(BooleanSupplier hasDeposedApacheLeader) {
        hasDeposedLeader = hasDeposedApacheLeader;
        locks.expectApache();
        // Keeping a session's order across reconnections requires a sync that waits for outstanding proposals. In
        // Apache mode, the leader deliberately does not wait.
        clientChecker.allowReadsToOvertakeAfterReconnection();
    }

    /** Sets whether all faults are so short that no recipe may fail, lose what it holds, or be suspended. */
    public void expectRoutine(boolean expected) {
        routine = expected;
    }

    /** See {@link #expectRoutine}. */
    public boolean isRoutine() {
        return routine;
    }

    /** Returns whether a sync that is sent now makes its server apply everything that has been committed. */
    public boolean isSyncReliable() {
        return !hasDeposedLeader.getAsBoolean();
    }

    /** Returns whether the workload is still running. */
    public boolean isOpen() {
        return open;
    }

    /** Stops the workload: no program starts anything new from now on. */
    public void close() {
        open = false;
    }

    /** Returns the checker that knows which client has which session. */
    public LockChecker locks() {
        return locks;
    }

    /** Checks what must hold at the end of the run, and returns how many histories it has searched. */
    public Searches finish() {
        clientChecker.finish();
        return registers.finish();
    }
}
