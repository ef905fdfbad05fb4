package dev.baton.spring.lock;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Derives meter tag values from lock paths by removing the key. To bound cardinality, all names after the first 100 are
 * reported as {@code other}. Thread-safe.
 */
final class LockNames {
    private static final int NAMES_MAX = 100;
    private static final String OTHER = "other";

    private final Set<String> known = ConcurrentHashMap.newKeySet();

    /**
     * Whether the paths come from the lock registry. If so, a last path segment without a colon is an
     * application-supplied key rather than a lock name, and must not become a tag value.
     */
    private final boolean ofRegistry;

    LockNames(boolean ofRegistry) {
        this.ofRegistry = ofRegistry;
    }

    /** Returns the name of the lock at a path: {@code orders} for {@code /locks/orders:7}. */
    String of(String path) {
        String key = path.substring(path.lastIndexOf('/') + 1);
        int end = key.indexOf(':');
        if (end < 0 && ofRegistry) {
            return OTHER;
        }
        String name = end < 0 ? key : key.substring(0, end);
        if (known.contains(name)) {
            return name;
        }
        if (known.size() >= NAMES_MAX) {
            return OTHER;
        }
        known.add(name);
        return name;
    }
}
