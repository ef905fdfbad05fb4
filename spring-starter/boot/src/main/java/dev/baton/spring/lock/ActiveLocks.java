package dev.baton.spring.lock;

import dev.baton.recipes.lock.LockHandle;
import io.micrometer.observation.Observation;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tracks the locks that threads hold or wait for. Thread-safe. */
final class ActiveLocks {
    /** Keyed by lock handle or, for a waiting thread, by a unique object. */
    private final Map<Object, Entry> entries = new ConcurrentHashMap<>();

    /** A lock, together with the Micrometer observation that lasts while it is held. */
    private record Entry(ActiveLock lock, Observation hold) {
        static Entry now(String path, @Nullable LockHandle handle, Observation hold) {
            return new Entry(new ActiveLock(path, Thread.currentThread().getName(), Instant.now(), handle), hold);
        }
    }

    /** Runs an acquisition, and lists this thread as waiting meanwhile. */
    <T, E extends Exception> T waitFor(String path, Observation.CheckedCallable<T, E> acquisition) throws E {
        Object key = new Object();
        entries.put(key, Entry.now(path, null, Observation.NOOP));
        try {
            return acquisition.call();
        } finally {
            entries.remove(key);
        }
    }

    /**
     * Records that this thread holds a lock, until {@link #released} is called.
     *
     * @param hold the Micrometer observation to stop on release
     */
    void held(String path, LockHandle handle, Observation hold) {
        entries.put(handle, Entry.now(path, handle, hold));
    }

    boolean isHeld(LockHandle handle) {
        return entries.containsKey(handle);
    }

    /** Reports the release or the loss of a lock. */
    void released(LockHandle handle) {
        Entry ended = entries.remove(handle);
        if (ended != null) {
            LockObservations.endHold(ended.hold(), handle);
        }
    }

    Stream<ActiveLock> all() {
        return entries.values().stream().map(Entry::lock);
    }
}
