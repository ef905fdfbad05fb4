package dev.baton.server.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.zip.Adler32;

/**
 * Classifies what follows the last valid record of a log file: nothing, a torn write, or damage to a record that the
 * server may have acknowledged.
 *
 * <p>After a crash, any subset of the last batch's sectors may be on disk. The others still hold zeros if the file was
 * preallocated, or are missing. A record torn by a crash therefore lacks its end or a whole sector.
 *
 * <p>The {@link BatchEnd} mark after the last batch records where that batch began and how many all-zero sectors its
 * data contains. A crash cannot explain damage before that batch, or damage without a lost sector. Truncating the file
 * there would silently drop acknowledged transactions.
 *
 * <p>Apache ZooKeeper's files lack the mark, and a crash can destroy it. Without it, two patterns indicate damage: a
 * complete record with a wrong checksum, and a bad record that lacks no sector but is followed by a valid one.
 */
final class LogTail {
    enum State {
        /** Nothing follows but zeros and, possibly, the end-of-batch mark. */
        CLEAN,
        /** A write was interrupted by a crash. None of it was acknowledged. */
        TORN,
        /** The bytes are corrupt in a way that a crash cannot explain. */
        DAMAGED
    }

    private static final int SECTOR_BYTES = BlankSectors.SECTOR_BYTES;

    /**
     * The minimum number of consecutive zeros that is taken as evidence of a lost sector. Shorter runs are normal: a
     * valid checksum field already begins with four zeros.
     */
    private static final int ZERO_RUN_MIN = 5;

    /**
     * An upper bound on what one sync covers. A crash can only tear unsynced bytes, so more data than this after a gap
     * means real damage.
     */
    private static final int BATCH_BYTES_MAX = 8 << 20;

    /** Transactions further apart in time than this were not in one batch, even on a slow disk. */
    private static final long BATCH_MILLIS_MAX = 60_000;

    /** The maximum number of bytes that an inspection reads. */
    private static final int INSPECTED_BYTES_MAX = 128 << 20;

    private LogTail() {}

    /**
     * Classifies the bytes from {@code position}, where the record with {@code lastZxid} ends, to the end of the file.
     *
     * @param writtenByMember whether Baton wrote the file as an ensemble member. A learner that is catching up writes many
     *     minutes' worth of transactions in one batch
     */
    static State inspect(FileChannel channel, long position, long lastZxid, boolean writtenByMember)
            throws IOException {
        long end = lastNonZero(channel, position, channel.size()) + 1;
        if (end <= position) {
            return State.CLEAN;
        }
        boolean batchEndsHere = BatchEnd.read(channel, position) != null;
        if (batchEndsHere && end == position + BatchEnd.BYTES) {
            return State.CLEAN;
        }
        // If the end-of-batch mark of the last write survived, it is the last non-zero data in the file. Prefer it,
        // since it shows reliably which bytes had been synced.
        long lastBatchEnd = end - BatchEnd.BYTES;
        BatchEnd last = BatchEnd.read(channel, lastBatchEnd);
        boolean damaged;
        if (last != null) {
            damaged = isDamaged(channel, position, lastBatchEnd, last);
        } else {
            // Each batch overwrites the previous end-of-batch mark. If that mark is still intact, the first sector of
            // the next batch never reached the disk, so that batch was never synced and the rest is a torn write. If
            // there is no mark at all, fall back to heuristics.
            damaged = !batchEndsHere
                    && new Inspection(bytes(channel, position, end), (int) (position % SECTOR_BYTES), lastZxid)
                            .isDamaged(writtenByMember);
        }
        return damaged ? State.DAMAGED : State.TORN;
    }

    /**
     * Returns whether the bad record is real damage rather than a torn write. That is the case if the record had
     * already been synced, or if the last batch shows no sign of a lost sector.
     */
    private static boolean isDamaged(FileChannel channel, long position, long lastBatchEnd, BatchEnd last)
            throws IOException {
        long begin = lastBatchEnd - last.unsyncedBytes();
        if (position < begin) {
            // The bad record precedes the last batch, so it had been synced and may have been acknowledged.
            return true;
        }
        return !(position == begin && lacksFirstSector(channel, position))
                && !lacksLastSector(channel, begin, lastBatchEnd)
                && BlankSectors.count(channel, begin, lastBatchEnd) <= last.blankSectors();
    }

    /**
     * Returns whether the first sector of the batch was never written. It then still holds the leading zeros of the
     * previous {@link BatchEnd}, whereas a record's checksum is never zero.
     */
    private static boolean lacksFirstSector(FileChannel channel, long begin) throws IOException {
        int length = (int) Math.min(LogFormat.RECORD_HEADER_BYTES, SECTOR_BYTES - begin % SECTOR_BYTES);
        return length >= ZERO_RUN_MIN && lastNonZero(channel, begin, begin + length) < begin;
    }

    /**
     * Returns whether the last sector of the batch was never written. The end-of-batch mark can still look intact in
     * that case, if only its leading zeros fall into the lost sector. The loss then shows because the last record ends
     * in zeros, which a complete record never does.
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
            // read until the buffer is full
        }
        return tail.array();
    }

    /** Returns the position of the last non-zero byte in a range, or {@code from - 1} if there is none. */
    private static long lastNonZero(FileChannel channel, long from, long to) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate(1 << 16);
        long end = to;
        while (end > from) {
            long start = Math.max(from, end - chunk.capacity());
            chunk.clear().limit((int) (end - start));
            while (chunk.hasRemaining() && channel.read(chunk, start + chunk.position()) > 0) {
                // read until the buffer is full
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

    /** Heuristics for a tail without a usable end-of-batch mark. */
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

        boolean isDamaged(boolean writtenByMember) {
            int nextValid = findValidRecord(0);
            if (nextValid >= 0) {
                // A valid record follows the bad one. A crash explains that only if the bad record lost a sector and
                // all later records could belong to the same unsynced batch. In a log that Baton wrote as an ensemble
                // member, the missing end-of-batch mark is itself evidence of a crash, since Baton writes one after
                // every batch.
                boolean interrupted = writtenByMember || !isIntactFrom(nextValid);
                boolean lost = hasHalfOfMark() || hasLostSector(nextValid) && !isZeroData(nextValid, interrupted);
                return !lost || !isOneBatch(nextValid, writtenByMember);
            }
            // The bad record is the last one. If it is complete and lost no sector, a crash cannot explain it.
            return isComplete() && !hasLostSector(tail.length) && !hasHalfOfMark();
        }

        /**
         * Returns whether the previous {@link BatchEnd} mark spanned two sectors, only one of which the next batch
         * overwrote. The sector that was lost then still holds part of the mark, so it is not all zeros.
         */
        private boolean hasHalfOfMark() {
            int boundary = SECTOR_BYTES - sectorOffset;
            if (boundary >= BatchEnd.BYTES || tail.length <= BatchEnd.BYTES) {
                return false;
            }
            return boundary >= ZERO_RUN_MIN && isZero(0, Math.min(boundary, LogFormat.RECORD_HEADER_BYTES))
                    || isZero(BatchEnd.BYTES, Math.min(tail.length, boundary + SECTOR_BYTES));
        }

        /** Returns whether all following records could belong to the same batch, and so to the same sync. */
        private boolean isOneBatch(int nextValid, boolean writtenByMember) {
            if (tail.length > BATCH_BYTES_MAX) {
                return false;
            }
            long first = timeOf(nextValid);
            long last = first;
            for (int at = nextValid; at >= 0; at = findValidRecord(at + sizeOf(at))) {
                last = timeOf(at);
            }
            return writtenByMember || last - first <= BATCH_MILLIS_MAX;
        }

        private int sizeOf(int at) {
            return view.getInt(at + Long.BYTES) + LogFormat.RECORD_OVERHEAD_BYTES;
        }

        private long timeOf(int at) {
            return view.getLong(at + LogFormat.RECORD_HEADER_BYTES + LogFormat.TIME_OFFSET);
        }

        /** Returns the position of the next valid record, or -1. */
        private int findValidRecord(int from) {
            for (int at = from; at + LogFormat.RECORD_OVERHEAD_BYTES + LogFormat.ENTRY_BYTES_MIN <= tail.length; at++) {
                if (isRecord(at)) {
                    return at;
                }
            }
            return -1;
        }

        private boolean isRecord(int at) {
            // The checksum is a 32-bit value in a 64-bit field, so this cheaply rules out most positions.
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
         * Returns whether the first record is complete, judging by its length, or by its checksum if the length is
         * invalid.
         */
        private boolean isComplete() {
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
         * Returns whether the zeros in the first record are probably part of its data rather than a lost sector. That
         * requires the record's framing to be intact, and no long run of zeros to begin or end at a sector boundary.
         *
         * <p>Zero bytes in the adjacent data can make the run of a lost sector slightly longer. A run therefore also
         * counts as a lost sector if both of its ends are near a boundary. One such end is enough if other evidence
         * shows that a write was {@code interrupted}.
         */
        private boolean isZeroData(int nextValid, boolean interrupted) {
            int length = view.getInt(Long.BYTES);
            if (length + LogFormat.RECORD_OVERHEAD_BYTES != nextValid
                    || tail[nextValid - 1] != LogFormat.END_OF_RECORD) {
                return false;
            }
            int slack = interrupted ? Long.BYTES : 0;
            int run = 0;
            for (int at = LogFormat.RECORD_HEADER_BYTES; at < nextValid; at++) {
                if (tail[at] == 0) {
                    run++;
                } else {
                    boolean atBoundary =
                            hasSectorBoundaryIn(at - slack, at) || hasSectorBoundaryIn(at - run, at - run + slack);
                    boolean nearBoundaries = hasSectorBoundaryIn(at - Long.BYTES, at)
                            && hasSectorBoundaryIn(at - run, at - run + Long.BYTES);
                    if (run >= SECTOR_BYTES && (atBoundary || nearBoundaries)) {
                        return false;
                    }
                    run = 0;
                }
            }
            return true;
        }

        private boolean hasSectorBoundaryIn(int first, int last) {
            return (sectorOffset + last) % SECTOR_BYTES <= last - first;
        }

        /** Returns whether the rest of the tail consists of valid records, without a gap. */
        private boolean isIntactFrom(int nextValid) {
            int end = nextValid;
            while (findValidRecord(end) == end) {
                end += sizeOf(end);
            }
            return end == tail.length;
        }

        /** Returns whether any sector is all zeros, looking only at the first {@code limit} bytes. */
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
