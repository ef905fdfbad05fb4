package dev.baton.server.watch;

import dev.baton.server.tree.NameHash;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores registrations: path, watcher and mode bits. The table suits many paths with few watchers each. A path with one
 * watcher costs its string and about 28 bytes in arrays. Several watchers of a path share a {@link PackedIntMap}.
 *
 * <p>Each path is an entry in parallel arrays, whose entry number is stable until another entry is removed. An
 * open-addressing index maps paths to entries. Its hash is seeded, because clients choose the paths, and incremental,
 * so that it can find a prefix of a path without creating a string.
 */
final class WatchTable {
    private static final int CAPACITY_MIN = 16;

    /** The capacity below which the table is not worth shrinking. */
    private static final int SHRINK_CAPACITY_MIN = 256;

    private static final int NONE = -1;

    /** The heap used by a path, excluding its characters. */
    private static final int PATH_BYTES = 64;

    private static final int REGISTRATION_BYTES = 16;

    private final NameHash hashing;

    /** The path of each entry, or null if the entry is free. */
    private @Nullable String[] paths = new @Nullable String[CAPACITY_MIN];

    /**
     * The value of each entry. For a path with one watcher, it is the watcher's slot and mode bits, packed into an int.
     * For a path with several, it is the bitwise complement of the index of the map that holds them. For a free entry,
     * it is the number of the next free entry.
     */
    private int[] values = new int[CAPACITY_MIN];

    private int[] hashes = new int[CAPACITY_MIN];
    private long sizeBytes;
    private int entriesUsed;
    private int firstFree = NONE;
    private int pathCount;

    /** The hash index. Each cell holds an entry number plus one, or 0 if it is free. */
    private int[] index = new int[2 * CAPACITY_MIN];

    private List<PackedIntMap> groups = new ArrayList<>();
    private List<Integer> freeGroups = new ArrayList<>();
    private final List<@Nullable Watcher> watchers = new ArrayList<>();
    private final List<Integer> freeSlots = new ArrayList<>();
    private int dataCount;
    private int childCount;
    private int recursiveCount;
    private int[] scratch = new int[CAPACITY_MIN];

    WatchTable(NameHash hashing) {
        this.hashing = hashing;
    }

    /** Estimates the heap that all registrations take. */
    long sizeBytes() {
        return sizeBytes;
    }

    Watcher addWatcher(Watcher.Sink sink) {
        int slot = freeSlots.isEmpty() ? watchers.size() : freeSlots.remove(freeSlots.size() - 1);
        Watcher watcher = new Watcher(sink, slot);
        if (slot == watchers.size()) {
            watchers.add(watcher);
        } else {
            watchers.set(slot, watcher);
        }
        return watcher;
    }

    /** Removes a watcher with all its registrations. */
    void removeWatcher(Watcher watcher) {
        int[] entries = new int[watcher.entries.size()];
        watcher.entries.copyTo(entries);
        for (int packed : entries) {
            replaceBits(packed >>> WatchModes.BITS, watcher, 0);
        }
        shrinkIfSparse();
        watchers.set(watcher.slot, null);
        freeSlots.add(watcher.slot);
    }

    Watcher watcher(int slot) {
        Watcher watcher = watchers.get(slot);
        if (watcher == null) {
            throw new IllegalStateException("no watcher is registered in slot " + slot);
        }
        return watcher;
    }

    /** Returns the number of registrations for data events. */
    int dataCount() {
        return dataCount;
    }

    /** Returns the number of registrations for child events. */
    int childCount() {
        return childCount;
    }

    int recursiveCount() {
        return recursiveCount;
    }

    int pathCount() {
        return pathCount;
    }

    int bits(String path, Watcher watcher) {
        int entry = find(path);
        return entry == NONE ? 0 : bitsAt(entry, watcher.slot);
    }

    void add(String path, Watcher watcher, int bits) {
        int hash = hashing.of(path);
        int entry = find(path, path.length(), hash);
        if (entry == NONE) {
            entry = insert(path, hash, watcher.slot << WatchModes.BITS | bits);
            register(entry, watcher, true);
            count(0, bits);
            return;
        }
        setBits(entry, watcher, bitsAt(entry, watcher.slot) | bits);
    }

    /** Clears mode bits from a watcher's registration at a path. Returns which of them were set. */
    int remove(String path, Watcher watcher, int bits) {
        int entry = find(path);
        int present = entry == NONE ? 0 : bitsAt(entry, watcher.slot);
        if ((present & bits) != 0) {
            setBits(entry, watcher, present & ~bits);
        }
        return present & bits;
    }

    /** Returns the entry of a path, or a negative number if there is none. */
    int find(String path) {
        return find(path, path.length(), hashing.of(path));
    }

    /**
     * Returns the entry of the first {@code length} characters of {@code path}, whose hash is {@code hash}. Returns a
     * negative number if there is none.
     */
    int find(String path, int length, int hash) {
        int mask = index.length - 1;
        int at = home(hash, mask);
        while (index[at] != 0) {
            int entry = index[at] - 1;
            String candidate = pathAt(entry);
            if (hashes[entry] == hash && candidate.length() == length && path.startsWith(candidate)) {
                return entry;
            }
            at = at + 1 & mask;
        }
        return NONE;
    }

    /**
     * Returns all registrations of an entry, packed as {@code slot << BITS | bits}. The array is valid until the next
     * call. The last registration is followed by a 0.
     */
    int[] registrations(int entry) {
        int value = values[entry];
        int count;
        if (value >= 0) {
            scratch[0] = value;
            count = 1;
        } else {
            PackedIntMap group = groups.get(~value);
            if (scratch.length <= group.size()) {
                scratch = new int[2 * group.size()];
            }
            count = group.copyTo(scratch);
        }
        scratch[count] = 0;
        return scratch;
    }

    /**
     * Replaces the bits of a watcher at an entry. 0 removes the watcher, and an entry without watchers is removed too.
     */
    void setBits(int entry, Watcher watcher, int bits) {
        replaceBits(entry, watcher, bits);
        if (paths[entry] == null) {
            shrinkIfSparse();
        }
    }

    private void replaceBits(int entry, Watcher watcher, int bits) {
        int before = bitsAt(entry, watcher.slot);
        if (before == bits) {
            return;
        }
        count(before, bits);
        int value = values[entry];
        if (before == 0 || bits == 0) {
            register(entry, watcher, before == 0);
        }
        if (value < 0) {
            PackedIntMap group = groups.get(~value);
            group.put(watcher.slot, bits);
            if (group.size() == 1) {
                values[entry] = group.first();
                freeGroup(~value);
            }
        } else if (before != 0) {
            if (bits == 0) {
                delete(entry);
            } else {
                values[entry] = watcher.slot << WatchModes.BITS | bits;
            }
        } else {
            PackedIntMap group = new PackedIntMap();
            group.put(value >>> WatchModes.BITS, value & WatchModes.ANY);
            group.put(watcher.slot, bits);
            values[entry] = ~newGroup(group);
        }
    }

    /** Visits all watch registrations, for operators. */
    void forEach(Visitor visitor) {
        for (int entry = 0; entry < entriesUsed; entry++) {
            String path = paths[entry];
            if (path != null) {
                int[] all = registrations(entry);
                for (int i = 0; all[i] != 0; i++) {
                    visitor.registration(path, entry, watcher(all[i] >>> WatchModes.BITS), all[i] & WatchModes.ANY);
                }
            }
        }
    }

    /** A visitor that is called once for each watch registration. */
    interface Visitor {
        void registration(String path, int entry, Watcher watcher, int bits);
    }

    private void register(int entry, Watcher watcher, boolean added) {
        int sign = added ? 1 : -1;
        watcher.entries.put(entry, added ? WatchModes.ANY : 0);
        watcher.sizeBytes += sign * (REGISTRATION_BYTES + bytesOf(pathAt(entry)));
        sizeBytes += (long) sign * REGISTRATION_BYTES;
    }

    private static long bytesOf(String path) {
        return PATH_BYTES + (long) Character.BYTES * path.length();
    }

    private int bitsAt(int entry, int slot) {
        int value = values[entry];
        if (value < 0) {
            return groups.get(~value).get(slot);
        }
        return value >>> WatchModes.BITS == slot ? value & WatchModes.ANY : 0;
    }

    private void count(int before, int after) {
        dataCount += has(after, WatchModes.DATA_TABLE) - has(before, WatchModes.DATA_TABLE);
        childCount += has(after, WatchModes.CHILD_TABLE) - has(before, WatchModes.CHILD_TABLE);
        recursiveCount += has(after, WatchModes.RECURSIVE) - has(before, WatchModes.RECURSIVE);
    }

    private static int has(int bits, int wanted) {
        return (bits & wanted) == 0 ? 0 : 1;
    }

    private int newGroup(PackedIntMap group) {
        if (freeGroups.isEmpty()) {
            groups.add(group);
            return groups.size() - 1;
        }
        int at = freeGroups.remove(freeGroups.size() - 1);
        groups.set(at, group);
        return at;
    }

    private void freeGroup(int at) {
        groups.set(at, new PackedIntMap());
        freeGroups.add(at);
    }

    private String pathAt(int entry) {
        String path = paths[entry];
        if (path == null) {
            throw new IllegalStateException("watch entry " + entry + " is not in use");
        }
        return path;
    }

    private int insert(String path, int hash, int value) {
        int entry = firstFree;
        if (entry != NONE) {
            firstFree = values[entry];
        } else {
            entry = entriesUsed++;
            if (entry == paths.length) {
                paths = Arrays.copyOf(paths, entry + entry / 2);
                values = Arrays.copyOf(values, entry + entry / 2);
                hashes = Arrays.copyOf(hashes, entry + entry / 2);
            }
        }
        paths[entry] = path;
        values[entry] = value;
        hashes[entry] = hash;
        sizeBytes += bytesOf(path);
        pathCount++;
        if (4 * pathCount > 3 * index.length) {
            rehash(2 * index.length);
        } else {
            enter(entry, hash);
        }
        return entry;
    }

    private void delete(int entry) {
        sizeBytes -= bytesOf(pathAt(entry));
        int mask = index.length - 1;
        int hole = home(hashes[entry], mask);
        while (index[hole] != entry + 1) {
            hole = hole + 1 & mask;
        }
        int next = hole;
        while (true) {
            next = next + 1 & mask;
            if (index[next] == 0) {
                break;
            }
            int home = home(hashes[index[next] - 1], mask);
            if ((next - home & mask) >= (next - hole & mask)) {
                index[hole] = index[next];
                hole = next;
            }
        }
        index[hole] = 0;
        paths[entry] = null;
        values[entry] = firstFree;
        firstFree = entry;
        pathCount--;
    }

    /** Frees the memory that a burst of watches has left, by moving the remaining entries to the front. */
    private void shrinkIfSparse() {
        if (paths.length <= SHRINK_CAPACITY_MIN || pathCount >= paths.length / 16) {
            return;
        }
        List<PackedIntMap> oldGroups = groups;
        groups = new ArrayList<>();
        freeGroups = new ArrayList<>();
        int next = 0;
        for (int entry = 0; entry < entriesUsed; entry++) {
            if (paths[entry] == null) {
                continue;
            }
            int value = values[entry];
            // Don't use registrations(): the caller may be iterating over its array.
            int[] all = {value};
            if (value < 0) {
                PackedIntMap group = oldGroups.get(~value);
                all = new int[group.size()];
                group.copyTo(all);
                value = ~newGroup(group);
            }
            for (int packed : all) {
                PackedIntMap entries = watcher(packed >>> WatchModes.BITS).entries;
                entries.put(entry, 0);
                entries.put(next, WatchModes.ANY);
            }
            paths[next] = paths[entry];
            values[next] = value;
            hashes[next] = hashes[entry];
            next++;
        }
        int capacity = Math.max(CAPACITY_MIN, 2 * Integer.highestOneBit(pathCount));
        paths = Arrays.copyOf(paths, capacity);
        Arrays.fill(paths, pathCount, capacity, null);
        values = Arrays.copyOf(values, capacity);
        hashes = Arrays.copyOf(hashes, capacity);
        entriesUsed = pathCount;
        firstFree = NONE;
        rehash(2 * capacity);
    }

    private void rehash(int capacity) {
        index = new int[capacity];
        for (int entry = 0; entry < entriesUsed; entry++) {
            if (paths[entry] != null) {
                enter(entry, hashes[entry]);
            }
        }
    }

    private void enter(int entry, int hash) {
        int mask = index.length - 1;
        int at = home(hash, mask);
        while (index[at] != 0) {
            at = at + 1 & mask;
        }
        index[at] = entry + 1;
    }

    private static int home(int hash, int mask) {
        return hash & mask;
    }
}
