package dev.baton.simulation.context;

/**
 * The state that all parts of one run share: the seed, the virtual time, the coverage and the trace. A run uses one
 * thread.
 */
public final class SimContext {
    public static final long MILLI = 1_000_000;
    public static final long SECOND = 1_000 * MILLI;

    private final long seed;
    private final EventQueue events = new EventQueue();
    private final Coverage coverage = new Coverage();
    private final boolean printing;
    private long hash = 17;

    /** @param printing whether the run prints each step */
    public SimContext(long seed, boolean printing) {
        this.seed = seed;
        this.printing = printing;
    }

    public long seed() {
        return seed;
    }

    public EventQueue events() {
        return events;
    }

    public long now() {
        return events.now();
    }

    public Coverage coverage() {
        return coverage;
    }

    /**
     * Returns a separate random stream for each purpose, so that adding or removing a fault affects no other stream.
     */
    public SeededRandom chance(String purpose) {
        return new SeededRandom(SeededRandom.mix(seed * 31 + purpose.hashCode()));
    }

    public void reached(CoveragePoint what) {
        coverage.add(what);
    }

    /** Adds a step to the trace. Only the hash of the trace is kept. */
    public void trace(long who, long what) {
        hash = SeededRandom.mix(hash ^ events.now()) * 31 + who * 7919 + what;
    }

    /** Returns the hash of the trace. It is the same in every run with the same seed and the same faults. */
    public long traceHash() {
        return hash;
    }

    /** Returns whether {@link #print} prints anything. Callers check this before building an expensive message. */
    public boolean isPrinting() {
        return printing;
    }

    /** Prints one line about what happens in the run. */
    @SuppressWarnings("SystemOut")
    public void print(String who, Object what) {
        if (printing) {
            System.out.printf("%12.3f ms %-4s %s%n", events.now() / (double) MILLI, who, what);
        }
    }
}
