package dev.baton.recipes.discovery;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Rendezvous hashing: each instance has a score for each key, and the highest scores win. An instance that joins or
 * leaves does not change the scores of the others.
 */
final class RendezvousHash {
    private RendezvousHash() {}

    static long score(String key, String id) {
        long hash = 0xcbf29ce484222325L;
        for (byte b : (key + "/" + id).getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ b) * 0x100000001b3L;
        }
        hash ^= hash >>> 32;
        hash *= 0x9e3779b97f4a7c15L;
        return hash ^ (hash >>> 29);
    }

    /** Returns up to {@code count} ids with the highest scores for a key. */
    static Set<String> closest(String key, Collection<String> ids, int count) {
        if (ids.size() <= count) {
            return Set.copyOf(ids);
        }
        Map<String, Long> scores = new HashMap<>();
        ids.forEach(id -> scores.put(id, score(key, id)));
        return ids.stream()
                .sorted(Comparator.comparing((String id) -> scores.get(id))
                        .reversed()
                        .thenComparing(Comparator.naturalOrder()))
                .limit(count)
                .collect(Collectors.toUnmodifiableSet());
    }
}
