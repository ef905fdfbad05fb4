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
final class FairQueue<T> {
    /** The position of one user, which it keeps between its requests. */
    static final class Ticket<T> {
        private final T user;
        private long finish;
        private long sequence;
        private boolean waiting;

        Ticket(T user) {
            this.user = user;
        }

        boolean isWaiting() {
            return waiting;
        }
    }

    private final PriorityQueue<Ticket<T>> queue = new PriorityQueue<>(
            Comparator.<Ticket<T>>comparingLong(ticket -> ticket.finish).thenComparingLong(ticket -> ticket.sequence));

    /** The finish time of the request that was served last. */
    private long clock;

    private long sequence;

    boolean isEmpty() {
        return queue.isEmpty();
    }

    int size() {
        return queue.size();
    }

    /** Adds the next request of a user that is not waiting yet. */
    void add(Ticket<T> ticket, long cost) {
        ticket.finish = Math.max(ticket.finish, clock) + cost;
        ticket.sequence = ++sequence;
        ticket.waiting = true;
        queue.add(ticket);
    }

    /** Charges a user that is not waiting for work that it could not declare in advance. */
    void charge(Ticket<T> ticket, long cost) {
        ticket.finish += cost;
    }

    /** Takes the user whose turn it is, or returns null if nobody waits. */
    @Nullable
    T poll() {
        Ticket<T> first = queue.poll();
        if (first == null) {
            return null;
        }
        first.waiting = false;
        clock = first.finish;
        return first.user;
    }

    /** Removes users that are gone for good. */
    void removeIf(Predicate<T> gone) {
        queue.removeIf(ticket -> gone.test(ticket.user));
    }
}
