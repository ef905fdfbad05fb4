package dev.baton.server.net.peer;

import dev.baton.server.storage.LogCursor;
import dev.baton.server.storage.Storage;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.wire.QuorumCodec;
import dev.baton.wire.io.WireWriter;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams a range of the log to a learner, one slice at a time. The next slice is read once the connection has sent the
 * previous one. Reads run on a worker thread, and everything else on the event loop.
 */
final class LogStreamer {
    private static final Logger LOG = LoggerFactory.getLogger(LogStreamer.class);
    private static final int SLICE_BYTES = 256 << 10;

    /** A listener that is notified on the event loop when streaming completes. */
    interface Listener {
        /** Reports that the streamer has sent all entries, or that it could not read them. */
        void done(long zxid, boolean ok);
    }

    private final Storage storage;
    private final Executor worker;
    private final PeerConnection learner;
    private final Listener listener;
    private final long afterZxid;
    private final long upToZxid;
    private volatile boolean cancelled;
    private boolean reading;
    private boolean ended;
    private @Nullable LogCursor cursor;

    LogStreamer(
            Storage storage,
            Executor worker,
            PeerConnection learner,
            long afterZxid,
            long upToZxid,
            Listener listener) {
        this.storage = storage;
        this.worker = worker;
        this.learner = learner;
        this.listener = listener;
        this.afterZxid = afterZxid;
        this.upToZxid = upToZxid;
    }

    /** Reads the next slice, unless a read is in progress or all slices have been read. */
    void next() {
        if (!reading && !ended && !cancelled) {
            reading = true;
            worker.execute(this::read);
        }
    }

    /** Stops reading. The learner and the listener receive nothing more. */
    void cancel() {
        cancelled = true;
        if (!reading) {
            worker.execute(this::closeCursor);
        }
    }

    private void read() {
        if (cancelled) {
            closeCursor();
            return;
        }
        WireWriter slice = new WireWriter();
        boolean more = true;
        boolean ok = true;
        long zxid = afterZxid;
        try {
            LogCursor from = cursor;
            if (from == null) {
                from = storage.read(afterZxid, upToZxid);
                cursor = from;
            }
            more = readSlice(from, slice);
            zxid = from.zxid();
        } catch (RuntimeException e) {
            LOG.warn("the log cannot be read for a learner after=0x{} cause={}", Long.toHexString(zxid), e.toString());
            more = false;
            ok = false;
        }
        if (!more) {
            closeCursor();
        }
        boolean last = !more;
        boolean good = ok;
        long reached = zxid;
        learner.channel().eventLoop().execute(() -> hand(slice, last, good, reached));
    }

    private static boolean readSlice(LogCursor from, WireWriter slice) {
        while (slice.size() < SLICE_BYTES) {
            byte[] entry = from.next();
            if (entry == null) {
                return false;
            }
            QuorumCodec.encode(new PeerMessage.Proposal(new LogEntry(from.zxid(), entry)), slice);
            QuorumCodec.encode(new PeerMessage.Commit(from.zxid()), slice);
        }
        return true;
    }

    private void hand(WireWriter slice, boolean last, boolean ok, long zxid) {
        reading = false;
        if (cancelled) {
            worker.execute(this::closeCursor);
            return;
        }
        if (!slice.isEmpty()) {
            learner.sendRaw(slice.toByteArray());
        }
        if (last) {
            ended = true;
            listener.done(zxid, ok);
        } else if (learner.isWritable()) {
            next();
        }
    }

    private void closeCursor() {
        LogCursor open = cursor;
        cursor = null;
        if (open != null) {
            open.close();
        }
    }
}
