package dev.baton.spring.lock;

import dev.baton.recipes.lock.LockHandle;
import io.micrometer.observation.Observation;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A lock that a thread of this process holds or is waiting for, as shown to operators. It covers the locks of
 * {@code @ClusterLock} and of the {@code LockRegistry}.
 *
 * @param path the path of the lock
 * @param thread the name of the thread that acquired the lock or waits for it
 * @param since when the thread acquired the lock or started waiting for it
 * @param handle the handle, or null while the thread waits
 */
public record ActiveLock(
        String path, String thread, Instant since, @Nullable LockHandle handle) {
    /** All active locks, keyed by lock handle or, for a waiting thread, by a unique object. */
    private static final Map<Object, Entry> ALL = new ConcurrentHashMap<>();

    /** A lock, together with the Micrometer observation that lasts while it is held. */
    private record Entry(ActiveLock lock, Observation hold) {
        static Entry now(String path, @Nullable LockHandle handle, Observation hold) {
            return new Entry(new ActiveLock(path, Thread.currentThread().getName(), Instant.now(), handle), hold);
        }
    }

    /** Records that this thread is waiting for a lock, until the returned object is closed. */
    public static Wait await(String path) {
        Object key = new Object();
        ALL.put(key, Entry.now(path, null, Observation.NOOP));
        return () -> ALL.remove(key);
    }

    /**
     * Records that this thread holds a lock, until {@link #released} is called.
     *
     * @param hold the Micrometer observation to stop on release
     */
    public static void held(String path, LockHandle handle, Observation hold) {
        ALL.put(handle, Entry.now(path, handle, hold));
    }

    /** Returns whether a thread has reported that it holds this lock. */
    static boolean isHeld(LockHandle handle) {
        return ALL.containsKey(handle);
    }

    /** Reports the release or the loss of a lock. */
    public static void released(LockHandle handle) {
        Entry ended = ALL.remove(handle);
        if (ended != null) {
            LockObservations.endHold(ended.hold(), handle);
        }
    }

    /** Returns all locks that threads of this process hold or wait for. */
    public static List<ActiveLock> all() {
        return ALL.values().stream().map(Entry::lock).toList();
    }

    /** A thread's wait for a lock. */
    public interface Wait extends AutoCloseable {
        @Override
        void close();
    }
}
