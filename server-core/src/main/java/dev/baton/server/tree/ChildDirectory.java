package dev.baton.server.tree;

import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores a large number of children using extendible hashing. The upper bits of a name's hash select a
 * {@link ChildBucket}, and a full bucket is split in two. A single create therefore never moves all children.
 */
final class ChildDirectory implements Children {
    /** The maximum number of hash bits used to select a bucket. The buckets use the remaining bits. */
    private static final int DEPTH_MAX = 16;
    /** The size below which the directory is replaced with a single bucket. */
    private static final int SIZE_MIN = ChildBucket.SIZE_MAX / 4;

    /**
     * The buckets, indexed by the upper {@link #depth} bits of the hash. A bucket that uses fewer bits is shared by
     * adjacent entries.
     */
    private ChildBucket[] segments;
    /** For each directory entry, the number of hash bits that select its bucket. */
    private byte[] depths;

    private int depth;
    private int size;
    private long nameBytes;

    ChildDirectory(ChildBucket full, NameHash hashing) {
        segments = new ChildBucket[] {full};
        depths = new byte[1];
        size = full.size();
        nameBytes = full.nameBytes();
        split(0, hashing);
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public long nameBytes() {
        return nameBytes;
    }

    @Override
    public @Nullable Znode find(byte[] bytes, int offset, int length, NameHash hashing) {
        int hash = hashing.of(bytes, offset, length);
        return segments[indexOf(hash)].find(bytes, offset, length, hash);
    }

    @Override
    public Children add(Znode child, NameHash hashing) {
        int hash = child.nameHash(hashing);
        int index = indexOf(hash);
        // A bucket at the maximum depth cannot be split, so let it grow. That happens only if 65,536 buckets are full
        // or a client knows the hash seed.
        while (segments[index].size() >= ChildBucket.SIZE_MAX && depths[index] < DEPTH_MAX) {
            split(index, hashing);
            index = indexOf(hash);
        }
        segments[index].insert(child, hash, hashing);
        size++;
        nameBytes += ZnodeContent.nameLength(child.content);
        return this;
    }

    @Override
    public @Nullable Children remove(Znode child, NameHash hashing) {
        int hash = child.nameHash(hashing);
        segments[indexOf(hash)].extract(child, hash);
        size--;
        nameBytes -= ZnodeContent.nameLength(child.content);
        return size < SIZE_MIN ? merge(hashing) : this;
    }

    private Children merge(NameHash hashing) {
        ChildBucket single = new ChildBucket(2 * size);
        forEach(child -> single.insert(child, child.nameHash(hashing), hashing));
        return single;
    }

    @Override
    public void forEach(Consumer<? super Znode> visitor) {
        for (int i = 0; i < segments.length; i += span(i)) {
            segments[i].forEach(visitor);
        }
    }

    private void split(int index, NameHash hashing) {
        if (depths[index] == depth) {
            doubleEntries();
            index <<= 1;
        }
        int span = span(index);
        int first = index & -span;
        int bit = Integer.SIZE - 1 - depths[index];
        ChildBucket full = segments[index];
        ChildBucket low = new ChildBucket(full.size() * 3 / 5);
        ChildBucket high = new ChildBucket(full.size() * 3 / 5);
        full.forEach(child -> {
            int hash = child.nameHash(hashing);
            (((hash >>> bit) & 1) == 0 ? low : high).insert(child, hash, hashing);
        });
        byte deeper = (byte) (depths[index] + 1);
        Arrays.fill(depths, first, first + span, deeper);
        Arrays.fill(segments, first, first + span / 2, low);
        Arrays.fill(segments, first + span / 2, first + span, high);
    }

    private void doubleEntries() {
        ChildBucket[] moreSegments = new ChildBucket[2 * segments.length];
        byte[] moreDepths = new byte[2 * depths.length];
        for (int i = 0; i < moreSegments.length; i++) {
            moreSegments[i] = segments[i >> 1];
            moreDepths[i] = depths[i >> 1];
        }
        segments = moreSegments;
        depths = moreDepths;
        depth++;
    }

    /** Returns the number of adjacent entries that share this entry's bucket. */
    private int span(int index) {
        return 1 << depth - depths[index];
    }

    private int indexOf(int hash) {
        return depth == 0 ? 0 : hash >>> Integer.SIZE - depth;
    }
}
