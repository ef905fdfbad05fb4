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
    private static final class Owned {
        final Set<Znode> nodes = new LinkedHashSet<>(4);
        long pathBytes;
    }

    private final Map<Long, Owned> bySession = new LinkedHashMap<>();
    private int count;

    void add(Znode node, int pathLength) {
        Owned owned = bySession.computeIfAbsent(node.owner, id -> new Owned());
        owned.nodes.add(node);
        owned.pathBytes += pathLength;
        count++;
    }

    void remove(Znode node, int pathLength) {
        Owned owned = bySession.get(node.owner);
        if (owned == null || !owned.nodes.remove(node)) {
            throw new IllegalStateException(node + " is missing among its session's ephemerals");
        }
        owned.pathBytes -= pathLength;
        count--;
        if (owned.nodes.isEmpty()) {
            bySession.remove(node.owner);
        }
    }

    /** Returns a copy, so that the caller can delete the znodes while it uses the list. */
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
