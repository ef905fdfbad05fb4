package dev.baton.server.op;

import dev.baton.server.tree.EncodedChildren;
import dev.baton.server.verify.Verify;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.session.FrameLimits;
import dev.baton.wire.session.ReplyHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Builds a reply at the end of a channel's output. The frame is started only with the first byte of the body, or on
 * close if there is no body, so any watch events that a handler writes before then precede the reply. Reusable, but not
 * thread-safe.
 */
public final class ReplyBuilder {
    /** Returned by a handler if there is currently no memory for the reply. This is not a protocol error code. */
    public static final int NO_ROOM = Integer.MAX_VALUE;

    /** Returned by a handler if the reply would need too much memory or time, so that waiting would not help. */
    public static final int TOO_LARGE = Integer.MAX_VALUE - 1;

    /** The cost of visiting a znode, in the units of {@link #work}. */
    public static final int ZNODE_WORK = 64;

    /**
     * Larger replies are built in pieces of this size. A single large array would need contiguous memory, which a
     * fragmented heap may lack, and could not be freed until the client had read all of it.
     */
    private static final int PIECE_BYTES = 256 << 10;

    private static final int STAGING_BYTES_KEPT = 4 << 20;

    /** An allowance for the reply header, a stat and other fixed-size fields. */
    private static final int FIXED_BYTES = 128;

    private static final int ERR_OFFSET = FrameLimits.LENGTH_BYTES + ReplyHeader.BYTES - Integer.BYTES;
    private static final int UNBEGUN = -1;

    private final int bytesMax;
    private final LongPredicate memory;
    private long work;
    private int listHitCount;
    private int listMissCount;

    /**
     * Replaces the channel's output while a large reply is built, and is drained into {@link #pieces} as the reply
     * grows.
     */
    private final WireWriter staging = new WireWriter(0);

    private List<byte[]> pieces = List.of();
    private boolean inPieces;
    private WireWriter out = new WireWriter(0);
    private int mark = UNBEGUN;
    private int xid;
    private long zxid;

    /**
     * @param bytesMax the size of the largest reply
     * @param memory decides whether a reply of this many bytes may be built now
     */
    public ReplyBuilder(int bytesMax, LongPredicate memory) {
        this.bytesMax = bytesMax;
        this.memory = memory;
    }

    /** Prepares a reply to a request at the end of the channel's output. */
    public void open(WireWriter lane, int requestXid, long headerZxid) {
        out = lane;
        xid = requestXid;
        zxid = headerZxid;
        mark = UNBEGUN;
        work = 0;
        listHitCount = 0;
        listMissCount = 0;
        inPieces = false;
        pieces = List.of();
    }

    /** Returns the maximum reply size, above which {@link #reserve} always fails. */
    int bytesMax() {
        return bytesMax;
    }

    /**
     * Reserves memory for a body whose size depends on the request or the tree. A handler must call this before it
     * writes or changes anything, and return {@link #NO_ROOM} if it returns false.
     */
    boolean reserve(long bodyBytes) {
        long bytes = FIXED_BYTES + bodyBytes;
        if (!memory.test(bytes)) {
            return false;
        }
        if (bytes > PIECE_BYTES) {
            continueInPieces();
        }
        return true;
    }

    /** Moves the partially written frame from the channel's output to {@link #staging}. */
    private void continueInPieces() {
        inPieces = true;
        pieces = new ArrayList<>();
        staging.clear();
        if (mark != UNBEGUN) {
            staging.writeBytes(out.array(), mark, out.size() - mark);
            out.truncate(mark);
            mark = 0;
        }
        out = staging;
    }

    /**
     * Adds a child list to the body without copying it. The handler must call {@link #body} again afterwards.
     *
     * @param hit whether the list was in the cache
     */
    void share(EncodedChildren list, boolean hit) {
        // Write the header before adding buffers that are shared with other replies, so that close() never patches the
        // frame length into a shared buffer.
        begin();
        if (!inPieces) {
            continueInPieces();
        }
        cutPieces();
        list.forEachPiece(pieces::add);
        listHitCount += hit ? 1 : 0;
        listMissCount += hit ? 0 : 1;
    }

    /** Returns the number of long child lists in the reply that were in the cache. */
    public int listHitCount() {
        return listHitCount;
    }

    /** Returns the number of long child lists in the reply that had to be encoded. */
    public int listMissCount() {
        return listMissCount;
    }

    /**
     * Moves the bytes written so far into pieces if the reply is large. A handler calls this after each element of a
     * long list.
     */
    void elementWritten() {
        if (inPieces && staging.size() >= PIECE_BYTES) {
            cutPieces();
        }
    }

    private void cutPieces() {
        for (int from = 0; from < staging.size(); from += PIECE_BYTES) {
            pieces.add(Arrays.copyOfRange(staging.array(), from, Math.min(staging.size(), from + PIECE_BYTES)));
        }
        staging.clear(STAGING_BYTES_KEPT);
    }

    /**
     * Takes the pieces of a closed reply, or an empty list if the reply was written directly to the output. Other
     * replies may share the pieces, so the caller must not modify them.
     */
    public List<byte[]> takePieces() {
        List<byte[]> taken = pieces;
        pieces = List.of();
        return taken;
    }

    /** Records work that is not reflected in the size of the reply, such as visiting znodes. */
    void worked(long amount) {
        work += amount;
    }

    /** Returns the work that the handler has recorded. One unit is roughly the time it takes to send one byte. */
    public long work() {
        return work;
    }

    /** Returns the writer for the reply body. */
    public WireWriter body() {
        begin();
        return out;
    }

    /** Sets an error code but keeps the body. Only replies to SASL tokens have both. */
    public void error(int err) {
        begin();
        out.patchInt(mark + ERR_OFFSET, err);
    }

    /**
     * Completes the reply. If there is an error, the body is dropped.
     *
     * @return the length of the frame
     */
    public int close(int err) {
        begin();
        if (inPieces) {
            Verify.that(err == 0, "a handler must report errors before it reserves memory");
            cutPieces();
            int length = pieces.stream().mapToInt(piece -> piece.length).sum();
            ByteBuffer.wrap(pieces.get(0)).putInt(length - FrameLimits.LENGTH_BYTES);
            return length;
        }
        if (err != 0) {
            out.truncate(mark + FrameLimits.LENGTH_BYTES + ReplyHeader.BYTES);
            out.patchInt(mark + ERR_OFFSET, err);
        }
        out.endFrame(mark);
        return out.size() - mark;
    }

    private void begin() {
        if (mark == UNBEGUN) {
            mark = out.beginFrame();
            ReplyHeader.write(out, xid, zxid, 0);
        }
    }
}
