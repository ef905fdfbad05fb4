package dev.baton.recipes.group;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides what one member does with its partitions. The member claims each assigned partition, starts work once it
 * holds the claim, and releases the claim after the work has stopped.
 *
 * <pre>
 *   idle --assigned--> CLAIMING --granted--> WORKING --lost, or not assigned--> ENDING --ended--> released, idle
 *     ^                   |
 *     +-------------------+ refused, or not assigned
 * </pre>
 *
 * <p>Only one member can hold a claim, so the next member starts only after this one has released the claim or its
 * session has expired, and it gets a larger fencing token. A member never runs two jobs for the same partition
 * concurrently, even after a loss. The state machine does no I/O and handles one event at a time.
 */
final class PartitionMachine {
    /**
     * The commands that the state machine issues. A ticket identifies one claim. The driver reports each result
     * asynchronously, never from within the call.
     */
    interface Commands {
        /**
         * Claims a partition. The driver responds with {@link PartitionMachine#granted} or
         * {@link PartitionMachine#refused}, unless the state machine drops the claim first.
         */
        void claim(String partition, int ticket);

        /** Cancels or releases a claim. Called once for each claim that has not failed. */
        void drop(String partition, int ticket);

        /** Starts the work on a partition. */
        void begin(String partition, int ticket);

        /**
         * Stops the work on a partition. The driver responds with {@link PartitionMachine#ended}.
         *
         * @param lost whether the member has lost the claim
         */
        void end(String partition, int ticket, boolean lost);
    }

    private enum State {
        CLAIMING,
        WORKING,
        ENDING
    }

    private record Entry(State state, int ticket) {}

    private final Commands commands;
    private final SortedMap<String, Entry> entries = new TreeMap<>();
    private SortedSet<String> assigned = new TreeSet<>();
    private int lastTicket;

    PartitionMachine(Commands commands) {
        this.commands = commands;
    }

    /** Applies a new assignment, given as the set of this member's partitions. */
    void assign(SortedSet<String> partitions) {
        assigned = new TreeSet<>(partitions);
        for (String partition : List.copyOf(entries.keySet())) {
            settle(partition);
        }
        for (String partition : assigned) {
            settle(partition);
        }
    }

    /**
     * Reports that the member has acquired its claim on a partition. If the ticket is outdated, the claim is released
     * again.
     */
    void granted(String partition, int ticket) {
        if (isIn(State.CLAIMING, partition, ticket)) {
            entries.put(partition, new Entry(State.WORKING, ticket));
            commands.begin(partition, ticket);
        } else {
            commands.drop(partition, ticket);
        }
    }

    /** Reports that a claim has failed. */
    void refused(String partition, int ticket) {
        if (isIn(State.CLAIMING, partition, ticket)) {
            entries.remove(partition);
            settle(partition);
        }
    }

    /** Reports that the member has lost a claim, or can no longer prove that it holds it. */
    void lost(String partition, int ticket) {
        if (isIn(State.WORKING, partition, ticket)) {
            entries.put(partition, new Entry(State.ENDING, ticket));
            commands.end(partition, ticket, true);
        }
    }

    /** Reports that the work on a partition has stopped. */
    void ended(String partition, int ticket) {
        if (isIn(State.ENDING, partition, ticket)) {
            entries.remove(partition);
            commands.drop(partition, ticket);
            settle(partition);
        }
    }

    private boolean isIn(State state, String partition, int ticket) {
        return new Entry(state, ticket).equals(entries.get(partition));
    }

    /** Claims or releases a partition, as the current assignment requires. */
    private void settle(String partition) {
        Entry entry = entries.get(partition);
        boolean wanted = assigned.contains(partition);
        if (entry == null) {
            if (wanted) {
                int ticket = ++lastTicket;
                entries.put(partition, new Entry(State.CLAIMING, ticket));
                commands.claim(partition, ticket);
            }
        } else if (!wanted && entry.state() == State.CLAIMING) {
            entries.remove(partition);
            commands.drop(partition, entry.ticket());
        } else if (!wanted && entry.state() == State.WORKING) {
            entries.put(partition, new Entry(State.ENDING, entry.ticket()));
            commands.end(partition, entry.ticket(), false);
        }
    }

    /** Returns whether the member neither claims nor holds a partition. */
    boolean isIdle() {
        return entries.isEmpty();
    }

    @Override
    public String toString() {
        return "PartitionMachine[" + entries + " assigned=" + assigned + "]";
    }
}
