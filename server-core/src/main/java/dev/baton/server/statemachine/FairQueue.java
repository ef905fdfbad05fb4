package dev.baton.server.statemachine;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Shares a scarce resource equally among its users, using self-clocked fair queuing. Each user queues only its next
 * request, ordered by the virtual time at which it would finish if all users were served concurrently. A small request
 * from an occasional user therefore goes ahead of large requests from busy users, and no user starves.
 *
 * @param <T> the type of the users
 */
public final class FairQueue<T> {
    /** A user's position in the queue, which is retained between its requests. */
    public static final class Ticket<T> {
        private final T user;
        private long finish;
        private long sequence;
        private boolean waiting;

        public Ticket(T user) {
            this.user = user;
        }

        boolean isWaiting() {
            return waiting;
        }
    }

    private final PriorityQueue<Ticket<T>> queue = new PriorityQueue<>(
            Comparator.<Ticket<T>>comparingLong(ticket -> ticket.finish).thenComparingLong(ticket -> ticket.sequence));

    /** The virtual finish time of the most recently served request. */
    private long clock;

    private long sequence;

    boolean isEmpty() {
        return queue.isEmpty();
    }

    public int size() {
        return queue.size();
    }

    /** Queues the next request of a user that is not already waiting. */
    public void add(Ticket<T> ticket, long cost) {
        ticket.finish = Math.max(ticket.finish, clock) + cost;
        ticket.sequence = ++sequence;
        ticket.waiting = true;
        queue.add(ticket);
    }

    /** Charges a user for work whose cost was not known in advance. The user must not currently be queued. */
    void charge(Ticket<T> ticket, long cost) {
        ticket.finish += cost;
    }

    /** Removes and returns the next user to be served, or returns null if the queue is empty. */
    public @Nullable T poll() {
        Ticket<T> first = queue.poll();
        if (first == null) {
            return null;
        }
        first.waiting = false;
        clock = first.finish;
        return first.user;
    }

    /** Removes the queued users that match the predicate, because they will not return. */
    public void removeIf(Predicate<T> gone) {
        queue.removeIf(ticket -> gone.test(ticket.user));
    }
}
