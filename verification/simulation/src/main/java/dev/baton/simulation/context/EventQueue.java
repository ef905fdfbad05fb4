package dev.baton.simulation.context;

import java.util.PriorityQueue;

/**
 * The virtual time of a run. Events run in time order, and simultaneous events in the order in which they were
 * scheduled.
 */
public final class EventQueue {
    private record Event(long at, long sequence, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return at != other.at ? Long.compare(at, other.at) : Long.compare(sequence, other.sequence);
        }
    }

    /** The number of events at a single instant that is treated as an infinite loop. */
    private static final int STEPS_AT_ONE_TIME_MAX = 100_000;

    private final PriorityQueue<Event> events = new PriorityQueue<>(256);
    private long now;
    private long sequence;
    private long steps;
    private int stepsAtThisTime;

    /** Returns the nanoseconds since the beginning of the run. */
    public long now() {
        return now;
    }

    /** Returns the number of events that have run. */
    public long steps() {
        return steps;
    }

    /** Schedules an action after a delay. */
    public void after(long delayNanos, Runnable action) {
        at(now + delayNanos, action);
    }

    /** Schedules an action at the given time. If that time has passed, the action is due immediately. */
    public void at(long time, Runnable action) {
        events.add(new Event(Math.max(time, now), sequence++, action));
    }

    /** Runs the next event if it is not after {@code until}. Otherwise sets the time to {@code until}. */
    public boolean step(long until) {
        Event next = events.peek();
        if (next == null || next.at() > until) {
            now = Math.max(now, until);
            return false;
        }
        events.remove();
        stepsAtThisTime = next.at() == now ? stepsAtThisTime + 1 : 0;
        if (stepsAtThisTime > STEPS_AT_ONE_TIME_MAX) {
            throw new ViolationError("I15", "livelock: events keep scheduling each other while no time passes");
        }
        now = next.at();
        steps++;
        next.action().run();
        return true;
    }
}
