package dev.baton.simulation.instrument;

import java.util.Random;

/** The random numbers of a simulated process. They come from the run. */
public final class SimRandom extends Random {
    private static final long serialVersionUID = 1L;
    private static final SimRandom CURRENT = new SimRandom();
    private static final int LONG_BITS = 64;

    private SimRandom() {
        super(0);
    }

    /** Returns a generator, which is the same object for all callers. The calling thread determines the run. */
    public static SimRandom current() {
        return CURRENT;
    }

    @Override
    protected int next(int bits) {
        return (int) (SimulatedJdk.random().nextLong() >>> LONG_BITS - bits);
    }
}
