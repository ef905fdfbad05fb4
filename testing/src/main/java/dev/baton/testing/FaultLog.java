package dev.baton.testing;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Collectors;

/** The faults that a test has injected, with their times. It keeps the last 1000 entries. Thread-safe. */
final class FaultLog {
    private static final int ENTRIES_MAX = 1_000;

    private final Deque<Entry> entries = new ArrayDeque<>();
    private boolean faulty;

    private record Entry(Instant time, String event) {}

    /** Records a fault that lasts until {@link #healed} is called. */
    synchronized void fault(String event) {
        faulty = true;
        add(event);
    }

    /** Records that all faults have been healed. */
    synchronized void healed() {
        faulty = false;
        add("heal");
    }

    /** Records an event that does not need to be healed. */
    synchronized void add(String event) {
        if (entries.size() == ENTRIES_MAX) {
            entries.removeFirst();
        }
        entries.addLast(new Entry(Instant.now(), event));
    }

    /** Returns whether there was a fault since the last {@link #healed}. */
    synchronized boolean isFaulty() {
        return faulty;
    }

    /** Returns one line for each entry. */
    @Override
    public synchronized String toString() {
        return entries.stream()
                .map(entry -> entry.time() + "  " + entry.event() + "\n")
                .collect(Collectors.joining());
    }
}
