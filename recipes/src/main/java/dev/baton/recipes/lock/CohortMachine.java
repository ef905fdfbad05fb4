package dev.baton.recipes.lock;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Shares one remote lock among the threads of a process. The holder hands the lock to the next waiter without
 * contacting the ensemble. The process releases the remote lock after the maximum number of hand-overs, when asked to,
 * or when no contender is waiting. At most one contender holds the lock at a time. The state machine does no I/O and
 * handles one event at a time.
 *
 * @param <C> the type of the contenders
 */
final class CohortMachine<C> {
    /**
     * The commands that the state machine issues. The driver reports each result asynchronously, never from within the
     * call.
     */
    interface Commands<C> {
        /**
         * Acquires the remote lock. The driver responds with {@link CohortMachine#granted} or
         * {@link CohortMachine#refused}.
         *
         * @param first the contender that has waited longest
         */
        void acquire(C first);

        /** Cancels the acquisition of the remote lock, because no contender is waiting for it anymore. */
        void cancel();

        /** Releases the remote lock. */
        void release();

        /** Passes the lock to a contender. */
        void grant(C contender);

        /** Tells a contender that the acquisition has failed. */
        void refuse(C contender, Throwable error);
    }

    private enum Remote {
        NONE,
        ACQUIRING,
        CANCELLING,
        HELD
    }

    private final Commands<C> commands;
    private final int maxHandOvers;
    private final Deque<C> waiting = new ArrayDeque<>();
    private Remote remote = Remote.NONE;
    private @Nullable C holder;
    private int handOvers;
    private boolean recalled;

    /**
     * Creates a state machine without contenders.
     *
     * @param maxHandOvers how many times the process hands the lock over before releasing the remote lock
     */
    CohortMachine(int maxHandOvers, Commands<C> commands) {
        this.commands = commands;
        this.maxHandOvers = maxHandOvers;
    }

    /** Adds a contender that is waiting for the lock. */
    void join(C contender) {
        waiting.add(contender);
        settle();
    }

    /** Returns the number of contenders that are waiting. */
    int waitingCount() {
        return waiting.size();
    }

    /** Requests that the remote lock be released after the current holder instead of being handed over. */
    void recall() {
        recalled = remote == Remote.HELD;
        settle();
    }

    /** Removes a contender that has released the lock or stopped waiting. */
    void leave(C contender) {
        if (contender.equals(holder)) {
            holder = null;
        } else {
            waiting.remove(contender);
        }
        settle();
    }

    /** Reports that the process has acquired the remote lock. */
    void granted() {
        remote = Remote.HELD;
        handOvers = -1;
        recalled = false;
        settle();
    }

    /** Reports that the remote lock could not be acquired, which fails all waiters. */
    void refused(Throwable error) {
        boolean wanted = remote == Remote.ACQUIRING;
        remote = Remote.NONE;
        while (wanted && !waiting.isEmpty()) {
            commands.refuse(waiting.remove(), error);
        }
        settle();
    }

    /** Reports that the process has lost the remote lock. The holder finds out through its handle. */
    void lost() {
        holder = null;
        if (remote == Remote.HELD) {
            remote = Remote.NONE;
        }
        settle();
    }

    private void settle() {
        if (remote == Remote.HELD && holder == null) {
            if (waiting.isEmpty() || handOvers >= maxHandOvers || recalled) {
                remote = Remote.NONE;
                commands.release();
            } else {
                handOvers++;
                holder = waiting.remove();
                commands.grant(holder);
            }
        }
        if (remote == Remote.NONE && !waiting.isEmpty()) {
            remote = Remote.ACQUIRING;
            commands.acquire(waiting.element());
        } else if (remote == Remote.ACQUIRING && waiting.isEmpty()) {
            remote = Remote.CANCELLING;
            commands.cancel();
        }
    }

    @Override
    public String toString() {
        return remote + " holder=" + holder + " waiting=" + waiting + " handOvers=" + handOvers
                + (recalled ? " recalled" : "");
    }
}
