package dev.baton.server.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.zip.Adler32;

/**
 * The state of a log file after its last good record. There is nothing, the rest of an interrupted write, or damage to
 * a record that the server may have acknowledged.
 *
 * <p>After a crash the disk can have any subset of the sectors of the last batch. The other sectors keep their zeros if
 * the file was preallocated, or are missing. So a record that a crash has damaged lacks its end or a whole sector.
 *
 * <p>The {@link BatchEnd} after the last batch says where that batch began, and how many sectors with zeros belong to
 * its data. Damage before the batch, or damage without a lost sector, is not the work of a crash. To cut the file there
 * would silently drop acknowledged transactions.
 *
 * <p>Files of Apache ZooKeeper lack this mark, and a crash can destroy it. Then two cases show later damage: a complete
 * record with a wrong checksum, and a good record after a bad one that lacks no sector.
 */
final class LogTail {
    enum State {
        /** There are only zeros. */
        CLEAN,
        /** A crash explains the bytes. The server has acknowledged none of them. */
        TORN,
        /** A crash does not explain the bytes. */
        DAMAGED
    }

    private static final int SECTOR_BYTES = BlankSectors.SECTOR_BYTES;

    /** The checksum field begins with four zeros, so only a longer run of zeros proves a lost sector. */
    private static final int ZERO_RUN_MIN = 5;

    /**
     * More bytes than one sync covers. A crash damages only bytes without a sync, so more bytes than this after a gap
     * mean other damage.
     */
    private static final int BATCH_BYTES_MAX = 8 << 20;

    /** Transactions with a greater distance in time were not in one batch, even on a slow disk. */
    private static final long BATCH_MILLIS_MAX = 60_000;

    /** The largest number of bytes that an inspection reads. */
    private static final int INSPECTED_BYTES_MAX = 128 << 20;

    private LogTail() {}

    /**
     * Returns the state of the bytes from a position on, where the record with {@code lastZxid} ends.
     *
     * @param ofLearner whether Baton wrote the file as a member. A learner that catches up writes transactions of many
     *     minutes in one batch
     */
    static State inspect(FileChannel channel, long position, long lastZxid, boolean ofLearner) throws IOException {
        long end = lastNonZero(channel, position, channel.size()) + 1;
        if (end <= position) {
            return State.CLEAN;
        }
        boolean batchEndsHere = BatchEnd.read(channel, position) != null;
        if (batchEndsHere && end == position + BatchEnd.BYTES) {
            return State.CLEAN;
        }
        long lastBatchEnd = end - BatchEnd.BYTES;
        BatchEnd last = BatchEnd.read(channel, lastBatchEnd);
        boolean damaged;
        if (last != null) {
            damaged = isDamaged(channel, position, lastBatchEnd, last);
        } else {
            damaged = !batchEndsHere
                    && new Inspection(bytes(channel, position, end), (int) (position % SECTOR_BYTES), lastZxid)
                            .isDamaged(ofLearner);
        }
        return damaged ? State.DAMAGED : State.TORN;
    }

    /** Returns whether the bad record was durable, or the last batch lacks no sector. */
    private static boolean isDamaged(FileChannel channel, long position, long lastBatchEnd, BatchEnd last)
            throws IOException {
        long begin = lastBatchEnd - last.unsyncedBytes();
        if (position < begin) {
            return true;
        }
        return !(position == begin && lacksFirstSector(channel, position))
                && !lacksLastSector(channel, begin, lastBatchEnd)
                && BlankSectors.count(channel, begin, lastBatchEnd) <= last.blankSectors();
    }

    /**
     * Returns whether the disk did not write the sector in which the batch begins. Then the zeros are still there with
     * which the previous {@link BatchEnd} begins, but no checksum is zero.
     */
    private static boolean lacksFirstSector(FileChannel channel, long begin) throws IOException {
        int length = (int) Math.min(LogFormat.RECORD_HEADER_BYTES, SECTOR_BYTES - begin % SECTOR_BYTES);
        return length >= ZERO_RUN_MIN && lastNonZero(channel, begin, begin + length) < begin;
    }

    /**
     * Returns whether the disk did not write the sector in which the batch ends. The mark can be complete nevertheless,
     * if only its first zeros are in that sector. No record ends with a zero.
     */
    private static boolean lacksLastSector(FileChannel channel, long begin, long end) throws IOException {
        long sector = (end - 1) / SECTOR_BYTES * SECTOR_BYTES;
        long from = Math.max(sector, begin + BatchEnd.BYTES);
        return from < end && lastNonZero(channel, from, sector + SECTOR_BYTES) < from;
    }

    private static byte[] bytes(FileChannel channel, long position, long end) throws IOException {
        long length = end - position;
        if (length > INSPECTED_BYTES_MAX) {
            length = INSPECTED_BYTES_MAX;
        }
        ByteBuffer tail = ByteBuffer.allocate((int) Math.max(0, length));
        while (tail.hasRemaining() && channel.read(tail, position + tail.position()) > 0) {
            // until it is full
        }
        return tail.array();
    }

    /** Returns the position of the last byte in a range that is not zero, or {@code from - 1}. */
    private static long lastNonZero(FileChannel channel, long from, long to) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate(1 << 16);
        long end = to;
        while (end > from) {
            long start = Math.max(from, end - chunk.capacity());
            chunk.clear().limit((int) (end - start));
            while (chunk.hasRemaining() && channel.read(chunk, start + chunk.position()) > 0) {
                // until it is full
            }
            for (int i = chunk.position() - 1; i >= 0; i--) {
                if (chunk.get(i) != 0) {
                    return start + i;
                }
            }
            end = start;
        }
        return from - 1;
    }

    /** Inspects the bytes after the last good record. */
    private static final class Inspection {
        private final byte[] tail;
        private final ByteBuffer view;
        private final int sectorOffset;
        private final long lastZxid;

        Inspection(byte[] tail, int sectorOffset, long lastZxid) {
            this.tail = tail;
            this.view = ByteBuffer.wrap(tail);
            this.sectorOffset = sectorOffset;
            this.lastZxid = lastZxid;
        }

        boolean isDamaged(boolean ofLearner) {
            int follower = follower(0);
            if (follower >= 0) {
                boolean lost = hasHalfOfMark() || hasLostSector(follower) && !isZeroData(follower);
                return !lost || !isOneBatch(follower, ofLearner);
            }
            return isWhole() && !hasLostSector(tail.length) && !hasHalfOfMark();
        }

        /**
         * Returns whether the previous {@link BatchEnd} lay in two sectors, and the disk has written only one of them.
         * The other one has a part of the mark, so it does not consist of zeros.
         */
        private boolean hasHalfOfMark() {
            int border = SECTOR_BYTES - sectorOffset;
            if (border >= BatchEnd.BYTES || tail.length <= BatchEnd.BYTES) {
                return false;
            }
            return border >= ZERO_RUN_MIN && isZero(0, Math.min(border, LogFormat.RECORD_HEADER_BYTES))
                    || isZero(BatchEnd.BYTES, Math.min(tail.length, border + SECTOR_BYTES));
        }

        /** Returns whether all following records may have waited for the same sync. */
        private boolean isOneBatch(int follower, boolean ofLearner) {
            if (tail.length > BATCH_BYTES_MAX) {
                return false;
            }
            long first = timeOf(follower);
            long last = first;
            for (int at = follower; at >= 0; at = follower(at + sizeOf(at))) {
                last = timeOf(at);
            }
            return ofLearner || last - first <= BATCH_MILLIS_MAX;
        }

        private int sizeOf(int at) {
            return view.getInt(at + Long.BYTES) + LogFormat.RECORD_OVERHEAD_BYTES;
        }

        private long timeOf(int at) {
            return view.getLong(at + LogFormat.RECORD_HEADER_BYTES + LogFormat.TIME_OFFSET);
        }

        /** Returns the position of the next good record, or -1. */
        private int follower(int from) {
            for (int at = from; at + LogFormat.RECORD_OVERHEAD_BYTES + LogFormat.ENTRY_BYTES_MIN <= tail.length; at++) {
                if (isRecord(at)) {
                    return at;
                }
            }
            return -1;
        }

        private boolean isRecord(int at) {
            if (view.getInt(at) != 0) {
                return false;
            }
            int length = view.getInt(at + Long.BYTES);
            if (length < LogFormat.ENTRY_BYTES_MIN
                    || length > tail.length - at - LogFormat.RECORD_OVERHEAD_BYTES
                    || tail[at + LogFormat.RECORD_HEADER_BYTES + length] != LogFormat.END_OF_RECORD) {
                return false;
            }
            long zxid = view.getLong(at + LogFormat.RECORD_HEADER_BYTES + LogFormat.ZXID_OFFSET);
            return Long.compareUnsigned(zxid, lastZxid) > 0
                    && crc(at + LogFormat.RECORD_HEADER_BYTES, length) == view.getLong(at);
        }

        /**
         * Returns whether the first record is complete. This method uses the length of the record, or the checksum if
         * the length is wrong.
         */
        private boolean isWhole() {
            if (tail.length < LogFormat.RECORD_OVERHEAD_BYTES + LogFormat.ENTRY_BYTES_MIN) {
                return false;
            }
            int length = view.getInt(Long.BYTES);
            if (length >= LogFormat.ENTRY_BYTES_MIN && length <= tail.length - LogFormat.RECORD_OVERHEAD_BYTES) {
                return tail[LogFormat.RECORD_HEADER_BYTES + length] == LogFormat.END_OF_RECORD;
            }
            int toEnd = tail.length - LogFormat.RECORD_OVERHEAD_BYTES;
            return tail[tail.length - 1] == LogFormat.END_OF_RECORD
                    && crc(LogFormat.RECORD_HEADER_BYTES, toEnd) == view.getLong(0);
        }

        /**
         * Returns whether the zeros in the first record are probably its data. The record has its frame, and the zeros
         * neither begin nor end at the border of a sector. Zeros of a number can adjoin a lost sector. So a place near
         * the border counts too, if the file also lacks the end of its last record.
         */
        private boolean isZeroData(int follower) {
            int length = view.getInt(Long.BYTES);
            if (length + LogFormat.RECORD_OVERHEAD_BYTES != follower || tail[follower - 1] != LogFormat.END_OF_RECORD) {
                return false;
            }
            int slack = endsWithRecord(follower) ? 0 : Long.BYTES;
            int run = 0;
            for (int at = LogFormat.RECORD_HEADER_BYTES; at < follower; at++) {
                if (tail[at] == 0) {
                    run++;
                } else {
                    boolean atBorder = isBorderIn(at - slack, at) || isBorderIn(at - run, at - run + slack);
                    if (run >= SECTOR_BYTES && atBorder) {
                        return false;
                    }
                    run = 0;
                }
            }
            return true;
        }

        private boolean isBorderIn(int first, int last) {
            return (sectorOffset + last) % SECTOR_BYTES <= last - first;
        }

        private boolean endsWithRecord(int follower) {
            int end = follower;
            for (int at = follower; at >= 0; at = follower(end)) {
                end = at + sizeOf(at);
            }
            return end == tail.length;
        }

        /** Returns whether a sector has only zeros in its part of the first {@code limit} bytes. */
        private boolean hasLostSector(int limit) {
            int start = 0;
            while (start < limit) {
                int end = Math.min(limit, start + SECTOR_BYTES - (sectorOffset + start) % SECTOR_BYTES);
                if (end - start >= ZERO_RUN_MIN && isZero(start, end)) {
                    return true;
                }
                start = end;
            }
            return false;
        }

        private boolean isZero(int from, int to) {
            for (int i = from; i < to; i++) {
                if (tail[i] != 0) {
                    return false;
                }
            }
            return true;
        }

        private long crc(int offset, int length) {
            Adler32 adler = new Adler32();
            adler.update(tail, offset, length);
            return adler.getValue();
        }
    }
}
