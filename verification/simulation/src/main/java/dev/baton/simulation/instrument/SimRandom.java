package dev.baton.simulation.instrument;

import java.util.Random;

/** The random number generator of a simulated process, backed by the run's seed. */
public final class SimRandom extends Random {
    private static final long serialVersionUID = 1L;
    private static final SimRandom CURRENT = new SimRandom();
    private static final int LONG_BITS = 64;

    private SimRandom() {
        super(0);
    }

    /** Returns the singleton instance. It draws from the run to which the calling thread is bound. */
    public static SimRandom current() {
        return CURRENT;
    }

    @Override
    protected int next(int bits) {
        return (int) (SimulatedJdk.random().nextLong() >>> LONG_BITS - bits);
    }
}
