package dev.baton.recipes.discovery;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Retains a service's instances for a while if many of them vanish within a short time, because that suggests a
 * registry failure rather than a failure of the instances. Such retained instances are called suspects. An instance
 * that vanishes on its own is removed immediately.
 *
 * <p>An instance that was closed or drained never becomes a suspect, nor does any instance of a service with fewer than
 * three instances. Does no I/O; not thread-safe.
 */
final class MassExpiryGuard {
    private static final int INSTANCES_MIN = 3;

    private final double expiryFraction;
    private final long windowNanos;
    private final long suspectNanos;
    private final Map<String, ServiceInstance> present = new TreeMap<>();
    private final Map<String, Vanished> suspects = new TreeMap<>();
    private final Deque<Vanished> vanished = new ArrayDeque<>();

    private record Vanished(ServiceInstance instance, long sinceNanos) {}

    /**
     * Creates a guard with no instances.
     *
     * @param expiryFraction the fraction of instances that must be exceeded for vanished ones to become suspects; above
     *     1 to disable the guard
     * @param windowNanos the time within which they must vanish
     * @param suspectNanos how long suspects are retained
     */
    MassExpiryGuard(double expiryFraction, long windowNanos, long suspectNanos) {
        this.expiryFraction = expiryFraction;
        this.windowNanos = windowNanos;
        this.suspectNanos = suspectNanos;
    }

    /**
     * Updates the guard with the currently registered instances.
     *
     * @param departedIds the ids of instances that were closed deliberately, and so do not count as vanished
     */
    void update(Collection<ServiceInstance> now, Set<String> departedIds, long nowNanos) {
        Map<String, ServiceInstance> next = new TreeMap<>();
        now.forEach(instance -> next.put(instance.id(), instance));
        boolean moreVanished = false;
        for (ServiceInstance former : present.values()) {
            boolean intended = former.state() == InstanceState.DRAINING || departedIds.contains(former.id());
            if (!next.containsKey(former.id()) && !intended) {
                vanished.add(new Vanished(former, nowNanos));
                moreVanished = true;
            }
        }
        present.clear();
        present.putAll(next);
        vanished.removeIf(one -> next.containsKey(one.instance().id()));
        suspects.keySet().removeIf(next::containsKey);
        while (!vanished.isEmpty() && nowNanos - vanished.peek().sinceNanos() > windowNanos) {
            vanished.poll();
        }
        int before = present.size() + vanished.size();
        // Check for a mass expiry only when another instance has vanished unexpectedly. Closing an instance
        // deliberately also raises the fraction of vanished instances, by shrinking the total, but does not indicate a
        // registry failure.
        if (moreVanished && before >= INSTANCES_MIN && vanished.size() > expiryFraction * before) {
            for (Vanished one : vanished) {
                suspects.putIfAbsent(one.instance().id(), one);
            }
        }
        expire(nowNanos);
    }

    /** Removes the vanished instances whose retention time has expired. Returns whether there were any. */
    boolean expire(long nowNanos) {
        return suspects.values().removeIf(suspect -> nowNanos - suspect.sinceNanos() >= suspectNanos);
    }

    /** Returns the nanoseconds until the next retained instance expires, or -1 if there is none. */
    long nextExpiryNanos(long nowNanos) {
        long next = -1;
        for (Vanished suspect : suspects.values()) {
            long left = Math.max(0, suspect.sinceNanos() + suspectNanos - nowNanos);
            next = next < 0 ? left : Math.min(next, left);
        }
        return next;
    }

    /** Returns the registered instances and the vanished ones that are being retained, sorted by id. */
    List<ServiceInstance> all() {
        Map<String, ServiceInstance> all = new TreeMap<>(present);
        suspects.forEach((id, suspect) -> all.put(id, suspect.instance()));
        return new ArrayList<>(all.values());
    }

    /** Returns the sorted ids of the vanished instances that are being retained. */
    List<String> suspectIds() {
        return new ArrayList<>(suspects.keySet());
    }
}
