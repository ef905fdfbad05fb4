package dev.baton.server.tree;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The ephemeral znodes of each session, in the order of their creation. */
final class EphemeralIndex {
    /** A set that has never held more znodes than this is too small to be worth shrinking. */
    private static final int SHRINK_COUNT_MIN = 1_024;

    private static final class Owned {
        Set<Znode> nodes = new LinkedHashSet<>(4);
        int peakCount;
        long pathBytes;
    }

    private final Map<Long, Owned> bySession = new LinkedHashMap<>();
    private int count;

    void add(Znode node, int pathLength) {
        Owned owned = bySession.computeIfAbsent(node.owner, id -> new Owned());
        owned.nodes.add(node);
        owned.peakCount = Math.max(owned.peakCount, owned.nodes.size());
        owned.pathBytes += pathLength;
        count++;
    }

    void remove(Znode node, int pathLength) {
        Owned owned = bySession.get(node.owner);
        if (owned == null || !owned.nodes.remove(node)) {
            throw new IllegalStateException(node + " is missing from its session's ephemeral znodes");
        }
        owned.pathBytes -= pathLength;
        count--;
        if (owned.nodes.isEmpty()) {
            bySession.remove(node.owner);
        } else if (owned.peakCount > SHRINK_COUNT_MIN && owned.nodes.size() < owned.peakCount / 16) {
            // Copy the set to free memory: a hash set never shrinks, and a session can live for months after a burst of
            // ephemeral znodes.
            owned.nodes = new LinkedHashSet<>(owned.nodes);
            owned.peakCount = owned.nodes.size();
        }
    }

    /** Returns a copy of a session's ephemeral znodes, so that the caller can delete them while iterating. */
    List<Znode> of(long sessionId) {
        Owned owned = bySession.get(sessionId);
        return owned == null ? List.of() : new ArrayList<>(owned.nodes);
    }

    int countOf(long sessionId) {
        Owned owned = bySession.get(sessionId);
        return owned == null ? 0 : owned.nodes.size();
    }

    long pathBytesOf(long sessionId) {
        Owned owned = bySession.get(sessionId);
        return owned == null ? 0 : owned.pathBytes;
    }

    void forEach(Consumer<Znode> visitor) {
        bySession.values().forEach(owned -> owned.nodes.forEach(visitor));
    }

    List<Long> sessions() {
        return List.copyOf(bySession.keySet());
    }

    int count() {
        return count;
    }
}
