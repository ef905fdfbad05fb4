package dev.baton.recipes.internal.statemachine;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The names of a lock's participants in queue order, so that each of thousands of waiters can find its predecessors
 * without looking at all the others. Not thread-safe.
 */
public final class ParticipantQueue {

    /** Compares without a sign, so that the negative numbers of an exhausted counter come last. */
    private static final Comparator<Entry> ORDER = (left, right) -> left.sequence() == right.sequence()
            ? left.name().compareTo(right.name())
            : Long.compareUnsigned(left.sequence(), right.sequence());

    private record Entry(String name, long sequence) {
        Entry(String name) {
            this(name, QueuePosition.sequenceOf(name));
        }
    }

    private final NavigableSet<Entry> all = new TreeSet<>(ORDER);
    private final NavigableSet<Entry> writers = new TreeSet<>(ORDER);

    public void add(String name) {
        Entry entry = new Entry(name);
        all.add(entry);
        if (AdmissionRule.isWriter(name)) {
            writers.add(entry);
        }
    }

    public void remove(String name) {
        Entry entry = new Entry(name);
        writers.remove(entry);
        all.remove(entry);
    }

    public boolean contains(String name) {
        return all.contains(new Entry(name));
    }

    public int size() {
        return all.size();
    }

    /** Returns the first participant, if there is one. */
    public List<String> head() {
        return all.isEmpty() ? List.of() : List.of(all.first().name());
    }

    /** Returns the participants that one must wait for, nearest first: all before it, or for a reader the writers. */
    public Stream<String> obstaclesOf(String own) {
        NavigableSet<Entry> kind = obstacleKindOf(own);
        // Unlike the stream of a subset, this one never counts the elements.
        return Stream.iterate(kind.lower(new Entry(own)), entry -> entry != null, kind::lower)
                .map(Entry::name);
    }

    /**
     * Returns a participant and its two nearest obstacles, or nothing if it is not in the queue. The
     * {@linkplain AdmissionRule rules} of mutexes, readers and writers decide the same for these as for the whole queue.
     */
    public List<String> excerptFor(String own) {
        List<String> excerpt = new ArrayList<>(3);
        NavigableSet<Entry> kind = obstacleKindOf(own);
        Entry entry = new Entry(own);
        if (all.contains(entry)) {
            for (; entry != null && excerpt.size() < 3; entry = kind.lower(entry)) {
                excerpt.add(entry.name());
            }
        }
        return excerpt;
    }

    private NavigableSet<Entry> obstacleKindOf(String own) {
        return AdmissionRule.isWriter(own) ? all : writers;
    }
}
