package dev.baton.recipes.internal.statemachine;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Shares one remote lock among the members of a process. The holder passes the lock to the next waiting member without
 * a request to the ensemble. After a number of hand-overs, after a recall, or when no member waits, the process
 * releases the remote lock. At most one member holds the lock at a time. Pure: each call is one input.
 */
public final class CohortMachine {
    /** A command for the driver. */
    public sealed interface Output {
        /** Acquire the remote lock, and then call {@link #granted} or {@link #refused}. */
        record Acquire() implements Output {}

        /** Cancel the acquisition of the remote lock: no member waits for it. */
        record Cancel() implements Output {}

        /** Release the remote lock, and then call {@link #returned}. */
        record Return() implements Output {}

        /** Pass the lock to a member. */
        record Grant(long member) implements Output {}

        /** Tell a member that the acquisition has failed. */
        record Refuse(long member) implements Output {}
    }

    private enum Remote {
        NONE,
        ACQUIRING,
        CANCELLING,
        HELD,
        RETURNING
    }

    private static final long NOBODY = -1;

    private final int maxHandOvers;
    private final Deque<Long> waiting = new ArrayDeque<>();
    private Remote remote = Remote.NONE;
    private long holder = NOBODY;
    private int handOvers;
    private boolean recalled;

    /**
     * Creates a machine without members.
     *
     * @param maxHandOvers how often the process passes the lock on before it releases the remote lock
     */
    public CohortMachine(int maxHandOvers) {
        this.maxHandOvers = maxHandOvers;
    }

    /** A member waits for the lock. */
    public void join(long member, List<Output> out) {
        waiting.add(member);
        settle(out);
    }

    /** The process must release the remote lock after the current holder. */
    public void recall(List<Output> out) {
        recalled = remote == Remote.HELD;
        settle(out);
    }

    /** A member releases the lock or stops waiting. */
    public void leave(long member, List<Output> out) {
        if (holder == member) {
            holder = NOBODY;
        } else {
            waiting.remove(member);
        }
        settle(out);
    }

    /** The process has acquired the remote lock. */
    public void granted(List<Output> out) {
        remote = Remote.HELD;
        handOvers = -1;
        recalled = false;
        settle(out);
    }

    /** The acquisition of the remote lock has failed, and so have those of all waiting members. */
    public void refused(List<Output> out) {
        boolean wanted = remote == Remote.ACQUIRING;
        remote = Remote.NONE;
        while (wanted && !waiting.isEmpty()) {
            out.add(new Output.Refuse(waiting.poll()));
        }
        settle(out);
    }

    /** The process has lost the remote lock. The holder learns it from its handle. */
    public void lost(List<Output> out) {
        holder = NOBODY;
        if (remote == Remote.HELD) {
            remote = Remote.NONE;
        }
        settle(out);
    }

    /** The process has released the remote lock. */
    public void returned(List<Output> out) {
        if (remote == Remote.RETURNING) {
            remote = Remote.NONE;
        }
        settle(out);
    }

    private void settle(List<Output> out) {
        if (remote == Remote.HELD && holder == NOBODY) {
            if (waiting.isEmpty() || handOvers >= maxHandOvers || recalled) {
                remote = Remote.RETURNING;
                out.add(new Output.Return());
            } else {
                handOvers++;
                holder = waiting.poll();
                out.add(new Output.Grant(holder));
            }
        } else if (remote == Remote.NONE && !waiting.isEmpty()) {
            remote = Remote.ACQUIRING;
            out.add(new Output.Acquire());
        } else if (remote == Remote.ACQUIRING && waiting.isEmpty()) {
            remote = Remote.CANCELLING;
            out.add(new Output.Cancel());
        }
    }

    @Override
    public String toString() {
        return remote + " holder=" + holder + " waiting=" + waiting + " handOvers=" + handOvers
                + (recalled ? " recalled" : "");
    }
}
