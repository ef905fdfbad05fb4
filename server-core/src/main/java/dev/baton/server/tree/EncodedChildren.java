package dev.baton.server.tree;

import dev.baton.server.verify.Verify;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A znode's child list as encoded by {@link Znode#writeChildNames} at one point in time. Any number of replies can
 * share it.
 */
public final class EncodedChildren {
    private final List<byte[]> pieces;
    private final long length;

    private EncodedChildren(List<byte[]> pieces, long length) {
        this.pieces = pieces;
        this.length = length;
    }

    static EncodedChildren of(Znode parent) {
        long length = parent.childNamesBytes();
        Encoder encoder = new Encoder(length);
        encoder.putInt(parent.childCount());
        parent.forEachChild(encoder);
        return new EncodedChildren(encoder.finish(), length);
    }

    /** Returns the encoded length in bytes. */
    public long length() {
        return length;
    }

    /** Visits the bytes in order. The visitor may keep the arrays, but must never change them. */
    public void forEachPiece(Consumer<byte[]> visitor) {
        pieces.forEach(visitor);
    }

    /** Encodes child names directly into arrays of their final size. */
    private static final class Encoder implements Consumer<Znode> {
        /**
         * The size of each array. It is small enough to fit a fragmented heap, and lets the pieces that a slow client
         * has already read be freed.
         */
        private static final int PIECE_BYTES = 256 << 10;

        private static final int BATCH_SIZE = 128;

        private final List<byte[]> pieces = new ArrayList<>(1);
        private final byte[] prefix = new byte[Integer.BYTES];
        private final Znode[] batch = new Znode[BATCH_SIZE];
        private final int[] nameLengths = new int[BATCH_SIZE];
        private int batched;
        private byte[] piece = new byte[0];
        private int position;
        private long unallocated;

        Encoder(long length) {
            unallocated = length;
        }

        @Override
        public void accept(Znode child) {
            batch[batched++] = child;
            if (batched == BATCH_SIZE) {
                putBatch();
            }
        }

        List<byte[]> finish() {
            putBatch();
            Verify.that(unallocated == 0 && position == piece.length, "child names must fill their buffer exactly");
            return pieces;
        }

        private void putBatch() {
            // The children are scattered across the heap. A loop this short lets the CPU overlap the cache misses,
            // instead of stalling on each one between two copies.
            for (int i = 0; i < batched; i++) {
                nameLengths[i] = ZnodeContent.nameLength(batch[i].content);
            }
            for (int i = 0; i < batched; i++) {
                byte[] content = batch[i].content;
                putInt(nameLengths[i]);
                put(content, ZnodeContent.nameOffset(content), nameLengths[i]);
            }
            batched = 0;
        }

        void putInt(int value) {
            if (piece.length - position >= Integer.BYTES) {
                setInt(piece, position, value);
                position += Integer.BYTES;
            } else {
                setInt(prefix, 0, value);
                put(prefix, 0, Integer.BYTES);
            }
        }

        private static void setInt(byte[] target, int at, int value) {
            target[at] = (byte) (value >>> 24);
            target[at + 1] = (byte) (value >>> 16);
            target[at + 2] = (byte) (value >>> 8);
            target[at + 3] = (byte) value;
        }

        private void put(byte[] source, int offset, int count) {
            int done = 0;
            while (count - done > piece.length - position) {
                System.arraycopy(source, offset + done, piece, position, piece.length - position);
                done += piece.length - position;
                nextPiece();
            }
            System.arraycopy(source, offset + done, piece, position, count - done);
            position += count - done;
        }

        private void nextPiece() {
            Verify.that(unallocated > 0, "child names must not exceed their precomputed size");
            piece = new byte[(int) Math.min(PIECE_BYTES, unallocated)];
            position = 0;
            unallocated -= piece.length;
            pieces.add(piece);
        }
    }
}
