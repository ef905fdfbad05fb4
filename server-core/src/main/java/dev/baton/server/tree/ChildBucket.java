package dev.baton.server.tree;

import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores up to a few thousand children of a znode.
 *
 * <p>A plain array holds the first few. Beyond that, the bucket uses an open-addressed table with linear probing. A
 * separate array contains 16 bits of each name's hash. A search reads a znode only if these bits match, and neither
 * growing nor removing reads any znode.
 *
 * <p>The position of an entry is proportional to these bits. The capacity therefore need not be a power of two, and
 * little space is wasted.
 */
final class ChildBucket implements Children {
    /**
     * The maximum number of children in a bucket. Beyond that, a {@link ChildDirectory} takes over, since resizing a
     * larger table would take too long.
     */
    static final int SIZE_MAX = 4096;

    private static final int FLAT_MAX = 8;
    private static final int FLAT_AGAIN = 4;
    private static final int INITIAL_CAPACITY = 2;

    private @Nullable Znode[] nodes;
    /** The hash bits of the child in each slot, where 0 marks a free slot. Null while the bucket is a plain array. */
    private short @Nullable [] tags;

    private int size;

    ChildBucket() {
        this(INITIAL_CAPACITY);
    }

    /** Creates a bucket that holds this many children without resizing. */
    ChildBucket(int expected) {
        if (expected <= FLAT_MAX) {
            nodes = new Znode[Math.max(INITIAL_CAPACITY, expected)];
        } else {
            int capacity = capacityFor(expected);
            nodes = new Znode[capacity];
            tags = new short[capacity];
        }
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public long nameBytes() {
        long bytes = 0;
        for (Znode node : nodes) {
            bytes += node == null ? 0 : ZnodeContent.nameLength(node.content);
        }
        return bytes;
    }

    @Override
    public @Nullable Znode find(byte[] bytes, int offset, int length, NameHash hashing) {
        return tags == null
                ? findFlat(bytes, offset, length)
                : findHashed(tags, bytes, offset, length, hashing.of(bytes, offset, length));
    }

    /** Like {@link #find(byte[], int, int, NameHash)}, but with a precomputed hash. */
    @Nullable
    Znode find(byte[] bytes, int offset, int length, int hash) {
        return tags == null ? findFlat(bytes, offset, length) : findHashed(tags, bytes, offset, length, hash);
    }

    private @Nullable Znode findFlat(byte[] bytes, int offset, int length) {
        for (int i = 0; i < size; i++) {
            Znode node = nodes[i];
            if (node != null && ZnodeContent.nameEquals(node.content, bytes, offset, length)) {
                return node;
            }
        }
        return null;
    }

    private @Nullable Znode findHashed(short[] table, byte[] bytes, int offset, int length, int hash) {
        short tag = tagOf(hash);
        int at = home(tag, table.length);
        while (table[at] != 0) {
            if (table[at] == tag) {
                Znode node = nodes[at];
                if (node != null && ZnodeContent.nameEquals(node.content, bytes, offset, length)) {
                    return node;
                }
            }
            at = at + 1 == table.length ? 0 : at + 1;
        }
        return null;
    }

    @Override
    public Children add(Znode child, NameHash hashing) {
        if (size == SIZE_MAX) {
            ChildDirectory directory = new ChildDirectory(this, hashing);
            directory.add(child, hashing);
            return directory;
        }
        if (tags == null && size < FLAT_MAX) {
            addFlat(child);
        } else {
            insert(child, child.nameHash(hashing), hashing);
        }
        return this;
    }

    /** Like {@link #add(Znode, NameHash)}, but without a size limit. */
    void insert(Znode child, int hash, NameHash hashing) {
        if (tags == null && size < FLAT_MAX) {
            addFlat(child);
            return;
        }
        short[] table = tags;
        if (table == null) {
            table = toHashed(hashing);
        } else if (size + 1 > sizeFor(table.length)) {
            table = rehash(table, table.length + (table.length >> 1));
        }
        place(table, child, tagOf(hash));
        size++;
    }

    private void addFlat(Znode child) {
        if (size == nodes.length) {
            nodes = Arrays.copyOf(nodes, Math.min(FLAT_MAX, Math.max(INITIAL_CAPACITY, 2 * size)));
        }
        nodes[size++] = child;
    }

    @Override
    public @Nullable Children remove(Znode child, NameHash hashing) {
        extract(child, child.nameHash(hashing));
        return size == 0 ? null : this;
    }

    /** Like {@link #remove(Znode, NameHash)}, but may leave the bucket empty. */
    void extract(Znode child, int hash) {
        short[] table = tags;
        if (table == null) {
            int at = 0;
            while (nodes[at] != child) {
                at++;
            }
            size--;
            nodes[at] = nodes[size];
            nodes[size] = null;
            return;
        }
        int at = home(tagOf(hash), table.length);
        while (nodes[at] != child) {
            at = at + 1 == table.length ? 0 : at + 1;
        }
        size--;
        close(table, at);
        if (size <= FLAT_AGAIN) {
            toFlat();
        } else if (size * 5 < table.length) {
            rehash(table, capacityFor(2 * size));
        }
    }

    /** Frees a slot, shifting back any later entries whose probe sequence starts at or before it. */
    private void close(short[] table, int freed) {
        int hole = freed;
        int at = freed;
        while (true) {
            at = at + 1 == table.length ? 0 : at + 1;
            if (table[at] == 0) {
                break;
            }
            int home = home(table[at], table.length);
            boolean homeBetween = hole < at ? hole < home && home <= at : hole < home || home <= at;
            if (!homeBetween) {
                table[hole] = table[at];
                nodes[hole] = nodes[at];
                hole = at;
            }
        }
        table[hole] = 0;
        nodes[hole] = null;
    }

    private short[] toHashed(NameHash hashing) {
        @Nullable Znode[] flat = nodes;
        int capacity = capacityFor(2 * FLAT_MAX);
        short[] table = new short[capacity];
        nodes = new Znode[capacity];
        for (int i = 0; i < size; i++) {
            Znode node = flat[i];
            if (node != null) {
                place(table, node, tagOf(node.nameHash(hashing)));
            }
        }
        tags = table;
        return table;
    }

    private void toFlat() {
        @Nullable Znode[] hashed = nodes;
        nodes = new Znode[FLAT_MAX];
        tags = null;
        int at = 0;
        for (Znode node : hashed) {
            if (node != null) {
                nodes[at++] = node;
            }
        }
    }

    private short[] rehash(short[] oldTags, int capacity) {
        @Nullable Znode[] oldNodes = nodes;
        short[] table = new short[capacity];
        nodes = new Znode[capacity];
        for (int i = 0; i < oldTags.length; i++) {
            Znode node = oldNodes[i];
            if (node != null) {
                place(table, node, oldTags[i]);
            }
        }
        tags = table;
        return table;
    }

    private void place(short[] table, Znode child, short tag) {
        int at = home(tag, table.length);
        while (table[at] != 0) {
            at = at + 1 == table.length ? 0 : at + 1;
        }
        table[at] = tag;
        nodes[at] = child;
    }

    @Override
    public void forEach(Consumer<? super Znode> visitor) {
        for (Znode node : nodes) {
            if (node != null) {
                visitor.accept(node);
            }
        }
    }

    /**
     * Returns the lower half of a name's hash, which is the part that buckets use. {@link ChildDirectory} uses the
     * upper half to select the bucket.
     */
    private static short tagOf(int hash) {
        short tag = (short) hash;
        return tag == 0 ? 1 : tag;
    }

    private static int home(short tag, int capacity) {
        return (int) ((tag & 0xFFFFL) * capacity >>> Short.SIZE);
    }

    /** Returns how many children a table of this capacity may hold, at a load factor of 0.8. */
    private static int sizeFor(int capacity) {
        return capacity - capacity / 5;
    }

    private static int capacityFor(int size) {
        return size + size / 4 + 1;
    }
}
