package dev.baton.samples.quickstart;

import dev.baton.recipes.lock.LockHandle;

/** A fault that hits a worker during one of its turns, while it holds the lock. */
interface Fault {
    /** A fault that never happens. */
    Fault NONE = new Fault() {
        @Override
        public boolean strikes(int turn) {
            return false;
        }

        @Override
        public String begin(LockHandle lock) {
            throw new IllegalStateException("this worker has no fault to inject");
        }

        @Override
        public void end() {
            throw new IllegalStateException("this worker has no fault to heal");
        }
    };

    /** Returns whether the fault happens in this turn. */
    boolean strikes(int turn);

    /** Returns whether the worker loses the lock. */
    default boolean costsTheLock() {
        return true;
    }

    /** Begins the fault and returns its description. */
    String begin(LockHandle lock);

    /** Ends the fault after the worker has lost the lock. */
    void end();
}
