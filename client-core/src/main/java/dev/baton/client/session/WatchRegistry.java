package dev.baton.client.session;

import dev.baton.client.event.Watcher;
import dev.baton.data.WatchEventType;
import dev.baton.data.WatcherType;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The client's watches, keyed by server path. A watcher is registered once per path and table, even if it was added
 * several times.
 */
final class WatchRegistry {
    /** The kinds of watches, matching the lists in a re-registration request. */
    enum Table {
        /** Watches on the data of an existing znode. */
        DATA,
        /** Watches for the creation of a znode that did not exist. */
        EXIST,
        CHILD,
        PERSISTENT,
        RECURSIVE
    }

    private static final int PATH_OVERHEAD_BYTES = 4;

    /**
     * The watchers by table and path. They are kept in sets because thousands of waiting calls can watch one path, so
     * adding and removing one must take constant time.
     */
    private final Map<Table, Map<String, Set<Watcher>>> tables = new EnumMap<>(Table.class);

    WatchRegistry() {
        for (Table table : Table.values()) {
            tables.put(table, new LinkedHashMap<>());
        }
    }

    void add(Table table, String path, Watcher watcher) {
        // Most paths have a single watcher, which an immutable set stores in far less memory.
        table(table).merge(path, Set.of(watcher), (old, one) -> {
            Set<Watcher> all = old.size() == 1 ? new LinkedHashSet<>(old) : old;
            all.addAll(one);
            return all;
        });
    }

    /** Returns the watchers to notify of an event, without duplicates, and removes the one-time watches. */
    List<Watcher> fire(WatchEventType type, String path) {
        Set<Watcher> found = new LinkedHashSet<>(4);
        switch (type) {
            case NODE_CREATED, NODE_DATA_CHANGED -> {
                take(Table.DATA, path, found);
                take(Table.EXIST, path, found);
                look(Table.PERSISTENT, path, found);
                lookUpwards(path, found);
            }
            case NODE_CHILDREN_CHANGED -> {
                take(Table.CHILD, path, found);
                look(Table.PERSISTENT, path, found);
            }
            case NODE_DELETED -> {
                take(Table.DATA, path, found);
                take(Table.EXIST, path, found);
                take(Table.CHILD, path, found);
                look(Table.PERSISTENT, path, found);
                lookUpwards(path, found);
            }
            case NONE, DATA_WATCH_REMOVED, CHILD_WATCH_REMOVED, PERSISTENT_WATCH_REMOVED, EVENTS_DROPPED -> {
                // These event types are never sent by a server.
            }
        }
        return new ArrayList<>(found);
    }

    /** Removes and returns all watchers of a path from these tables. */
    List<Watcher> removeAll(Set<Table> from, String path) {
        Set<Watcher> found = new LinkedHashSet<>();
        for (Table table : from) {
            take(table, path, found);
        }
        return new ArrayList<>(found);
    }

    /** Removes one watcher of a path. Returns whether there was one. */
    boolean remove(Set<Table> from, String path, Watcher watcher) {
        boolean removed = false;
        for (Table table : from) {
            Set<Watcher> watchers = table(table).get(path);
            if (watchers != null && watchers.contains(watcher)) {
                if (watchers.size() == 1) {
                    table(table).remove(path);
                } else {
                    watchers.remove(watcher);
                }
                removed = true;
            }
        }
        return removed;
    }

    /** Returns whether a path has more than {@code count} watchers in any of the given tables. */
    boolean hasMoreThan(int count, Set<Table> in, String path) {
        return in.stream()
                .anyMatch(table -> table(table).getOrDefault(path, Set.of()).size() > count);
    }

    /** Returns whether a path has any watchers besides those being removed. */
    boolean hasOthers(Set<Table> in, String path, Set<Watcher> leaving) {
        return in.stream().anyMatch(table -> !leaving.containsAll(table(table).getOrDefault(path, Set.of())));
    }

    void clear() {
        tables.values().forEach(Map::clear);
    }

    Set<String> paths(Table table) {
        return table(table).keySet();
    }

    /** Returns the tables that hold the watches of the given type. */
    static Set<Table> tablesOf(WatcherType type) {
        return switch (type) {
            case CHILDREN -> Set.of(Table.CHILD);
            case DATA -> java.util.EnumSet.of(Table.DATA, Table.EXIST);
            case PERSISTENT -> Set.of(Table.PERSISTENT);
            case PERSISTENT_RECURSIVE -> Set.of(Table.RECURSIVE);
            case ANY -> java.util.EnumSet.allOf(Table.class);
        };
    }

    /** Returns the event type that tells a watcher in the given table that its watch was removed. */
    static WatchEventType removalOf(Table table) {
        return switch (table) {
            case DATA, EXIST -> WatchEventType.DATA_WATCH_REMOVED;
            case CHILD -> WatchEventType.CHILD_WATCH_REMOVED;
            case PERSISTENT, RECURSIVE -> WatchEventType.PERSISTENT_WATCH_REMOVED;
        };
    }

    /** Returns an upper bound on the encoded size of a path in a list of strings. */
    static int wireBytes(String path) {
        int bytes = PATH_OVERHEAD_BYTES + path.length();
        for (int i = 0; i < path.length(); i++) {
            if (path.charAt(i) >= 0x80) {
                bytes += 2;
            }
        }
        return bytes;
    }

    private Map<String, Set<Watcher>> table(Table table) {
        return java.util.Objects.requireNonNull(tables.get(table));
    }

    private void take(Table table, String path, Set<Watcher> into) {
        Set<Watcher> watchers = table(table).remove(path);
        if (watchers != null) {
            into.addAll(watchers);
        }
    }

    private void look(Table table, String path, Set<Watcher> into) {
        Set<Watcher> watchers = table(table).get(path);
        if (watchers != null) {
            into.addAll(watchers);
        }
    }

    private void lookUpwards(String path, Set<Watcher> into) {
        if (table(Table.RECURSIVE).isEmpty()) {
            return;
        }
        String at = path;
        while (true) {
            look(Table.RECURSIVE, at, into);
            if (at.equals(ZnodePath.ROOT)) {
                return;
            }
            at = ZnodePath.parent(at);
        }
    }
}
