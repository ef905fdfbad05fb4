package dev.baton.simulation.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks whether the history of one register is linearizable, without relying on zxids. Uses Wing and Gong's search
 * algorithm with Lowe's memoization. A write with an unknown outcome may take effect at any time after its call, or
 * never. Each write must have a value of its own, which is not 0.
 */
public final class Linearizability {
    /** The kinds of operations on the register. */
    public enum Action {
        WRITE,
        /** A write that succeeds only at the expected version. */
        SWAP,
        /** A compare-and-set that the server rejected because the version did not match. */
        SWAP_REFUSED,
        READ
    }

    /**
     * One operation.
     *
     * @param answered time of the reply, or {@link Long#MAX_VALUE} if there was none or its outcome is unknown
     * @param value the value that was written or read
     * @param version the version that the swap expected, or that was read
     */
    public record Operation(long called, long answered, Action action, long value, int version) {
        boolean isOptional() {
            return answered == Long.MAX_VALUE;
        }

        boolean isWrite() {
            return action == Action.WRITE || action == Action.SWAP;
        }
    }

    /** The result of the search. */
    public enum Outcome {
        LINEARIZABLE,
        NOT_LINEARIZABLE,
        /** The search gave up because there are too many possible orders. */
        UNDECIDED
    }

    /** The maximum number of operations in one history. */
    public static final int OPERATIONS_MAX = 62;

    private static final int STATES_MAX = 20_000;

    private record State(long done, long value, int version) {
        boolean has(int index) {
            return (done >>> index & 1) != 0;
        }

        State after(int index, Operation write) {
            return new State(done | 1L << index, write.value(), version + 1);
        }
    }

    private final List<Operation> operations;
    private final Set<State> seen = new HashSet<>();
    private final long required;

    /** The version at which a read has seen each value. */
    private final Map<Long, Integer> versionsRead = new HashMap<>();

    private Linearizability(List<Operation> operations) {
        this.operations = operations;
        long all = 0;
        for (int i = 0; i < operations.size(); i++) {
            Operation operation = operations.get(i);
            all |= operation.isOptional() ? 0 : 1L << i;
            if (operation.action() == Action.READ) {
                versionsRead.put(operation.value(), operation.version());
            }
        }
        required = all;
    }

    /** Searches for a valid order. The register begins with value 0 at version 0. */
    public static Outcome check(List<Operation> operations) {
        return new Linearizability(List.copyOf(operations)).search();
    }

    private Outcome search() {
        List<State> open = new ArrayList<>();
        open.add(new State(0, 0, 0));
        while (!open.isEmpty()) {
            State state = open.remove(open.size() - 1);
            if ((state.done() & required) == required) {
                return Outcome.LINEARIZABLE;
            }
            if (isDeadEnd(state) || !seen.add(state)) {
                continue;
            }
            if (seen.size() > STATES_MAX) {
                return Outcome.UNDECIDED;
            }
            expand(state, open);
        }
        return Outcome.NOT_LINEARIZABLE;
    }

    /** Versions only grow, so no order can satisfy a read or a swap whose version has passed. */
    private boolean isDeadEnd(State state) {
        for (int i = 0; i < operations.size(); i++) {
            Operation pending = operations.get(i);
            boolean needsItsVersion = pending.action() == Action.READ || pending.action() == Action.SWAP;
            if (!state.has(i) && !pending.isOptional() && needsItsVersion && pending.version() < state.version()) {
                return true;
            }
        }
        return false;
    }

    private void expand(State state, List<State> open) {
        List<Integer> candidates = candidates(state);
        for (int i : candidates) {
            if (!operations.get(i).isWrite()) {
                // An operation that changes nothing and is valid in this state can always go first, so no other
                // order needs trying.
                open.add(new State(state.done() | 1L << i, state.value(), state.version()));
                return;
            }
        }
        int unread = -1;
        for (int i : candidates) {
            Operation write = operations.get(i);
            Integer versionRead = versionsRead.get(write.value());
            if (versionRead == null && write.action() == Action.WRITE) {
                // Plain writes that nobody has read differ only in their times. If any of them can go next, then so
                // can the one that was answered first. Trying them all would take exponential time.
                if (unread < 0 || write.answered() < operations.get(unread).answered()) {
                    unread = i;
                }
            } else if (versionRead == null || versionRead == state.version() + 1) {
                open.add(state.after(i, write));
            }
        }
        if (unread >= 0) {
            open.add(state.after(unread, operations.get(unread)));
        }
    }

    /** Returns the indexes of the operations that are valid in this state, and need not wait for another one. */
    private List<Integer> candidates(State state) {
        long earliestAnswer = Long.MAX_VALUE;
        for (int i = 0; i < operations.size(); i++) {
            if (!state.has(i)) {
                earliestAnswer = Math.min(earliestAnswer, operations.get(i).answered());
            }
        }
        List<Integer> candidates = new ArrayList<>();
        for (int i = 0; i < operations.size(); i++) {
            Operation next = operations.get(i);
            if (!state.has(i) && next.called() <= earliestAnswer && isPossible(state, next)) {
                candidates.add(i);
            }
        }
        return candidates;
    }

    private static boolean isPossible(State state, Operation next) {
        return switch (next.action()) {
            case WRITE -> true;
            case SWAP -> state.version() == next.version();
            case SWAP_REFUSED -> state.version() != next.version();
            case READ -> state.value() == next.value() && state.version() == next.version();
        };
    }
}
