package dev.baton.simulation.process;

import dev.baton.server.driver.StorageCompletions;
import dev.baton.server.storage.LogCursor;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.storage.Storage;
import dev.baton.server.storage.StorageException;
import dev.baton.server.storage.StorageListener;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.disk.SimDisk;
import dev.baton.simulation.disk.SnapshotBodies;
import dev.baton.wire.io.WireWriter;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The storage of one process on its simulated disk. */
final class SimStorage implements Storage {
    private final SimServer server;
    private final SimDisk disk;
    private final StorageCompletions completions;

    SimStorage(SimServer server, StorageCompletions completions) {
        this.server = server;
        this.disk = server.disk();
        this.completions = completions;
    }

    @Override
    public RecoveredState recover() {
        return disk.recover();
    }

    @Override
    public void submit(StorageOp op) {
        server.submit(op);
    }

    /** Passes a report of the disk to the event loop, as the threads of the storage do. */
    void report(Consumer<StorageListener> report) {
        report.accept(completions);
    }

    @Override
    public SnapshotReceiver receiveSnapshot(long zxid) {
        return new Receiver(zxid);
    }

    /** A snapshot that arrives from another member. */
    private final class Receiver implements SnapshotReceiver {
        private final long zxid;
        private final WireWriter body = new WireWriter();
        private boolean complete;
        private boolean aborted;

        Receiver(long zxid) {
            this.zxid = zxid;
        }

        @Override
        public long zxid() {
            return zxid;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            body.writeBytes(bytes, offset, length);
        }

        @Override
        public void finish() {
            complete = true;
            byte[] bytes = body.toByteArray();
            ViolationError.unless(
                    SnapshotBodies.load(bytes, zxid).lastZxid() == zxid,
                    "I13",
                    "a snapshot of %x is of something else",
                    zxid);
            server.later(() -> {
                if (!aborted) {
                    disk.keepReceived(zxid, bytes, server.announcedChain(zxid));
                    completions.snapshotReceived(this, true);
                }
            });
        }

        @Override
        public void abort() {
            aborted = true;
            if (!complete) {
                server.reached(CoveragePoint.SNAPSHOT_TRANSFER_BROKEN);
            }
        }
    }

    @Override
    public LogCursor read(long afterZxid, long upToZxid) {
        List<LogEntry> entries = disk.read(afterZxid, upToZxid);
        if (entries == null) {
            throw new StorageException("the log does not go back to " + Long.toHexString(afterZxid));
        }
        server.reached(CoveragePoint.SYNC_FROM_LOG);
        Iterator<LogEntry> next = entries.iterator();
        return new LogCursor() {
            private long zxid = afterZxid;

            @Override
            public byte @Nullable [] next() {
                if (!next.hasNext()) {
                    return null;
                }
                LogEntry entry = next.next();
                zxid = entry.zxid();
                return entry.bytes();
            }

            @Override
            public long zxid() {
                return zxid;
            }

            @Override
            public void close() {
                // The entries are in memory.
            }
        };
    }

    @Override
    public void close() {
        throw new UnsupportedOperationException("a simulated process never closes its storage");
    }
}
