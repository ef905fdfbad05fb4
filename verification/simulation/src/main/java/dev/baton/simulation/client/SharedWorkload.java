package dev.baton.simulation.client;

import dev.baton.simulation.check.ClientChecker;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.context.SimContext;

/** The state that all programs of a run share. */
public final class SharedWorkload {
    final SimContext context;
    final HistoryChecker historyChecker;
    final ClientChecker clientChecker;
    final Registers registers;
    final LockChecker locks;

    private long paceNanos;
    private final boolean strictLeases;
    private boolean open = true;

    /**
     * @param strictLeases whether leases can be relied on, because no clock runs too fast
     * @param paceNanos mean time between two actions of a program at the start
     */
    public SharedWorkload(SimContext context, HistoryChecker historyChecker, boolean strictLeases, long paceNanos) {
        this.context = context;
        this.historyChecker = historyChecker;
        this.clientChecker = new ClientChecker(context, historyChecker);
        this.registers = new Registers();
        this.locks = new LockChecker(context, historyChecker, strictLeases);
        this.paceNanos = paceNanos;
        this.strictLeases = strictLeases;
    }

    public SimContext context() {
        return context;
    }

    public HistoryChecker historyChecker() {
        return historyChecker;
    }

    /** Returns the current mean time between two actions of a program. */
    public long paceNanos() {
        return paceNanos;
    }

    /** Makes all programs slower by this factor from now on. */
    public void slowDown(long factor) {
        paceNanos = Math.multiplyExact(paceNanos, factor);
    }

    /** Returns whether leases can be relied on, because no clock runs too fast. */
    public boolean isStrict() {
        return strictLeases;
    }

    /** Returns whether there is still work. */
    public boolean isOpen() {
        return open;
    }

    /** Ends the work: no program starts anything new from now on. */
    public void close() {
        open = false;
    }

    /** Returns the checker that knows which client has which session. */
    public LockChecker locks() {
        return locks;
    }

    /** Checks what must hold at the end of the run. */
    public void finish() {
        clientChecker.finish();
        registers.finish();
    }
}
