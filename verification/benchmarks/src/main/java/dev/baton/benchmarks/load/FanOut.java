package dev.baton.benchmarks.load;

import dev.baton.wire.op.AddWatch;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A workload in which one client changes a znode that many clients watch with persistent watches. The writer makes the
 * next change once all watchers have received the event. Each event counts as one operation, and latency is the time
 * from a change to its last event. Requires a single generator thread.
 */
public final class FanOut {
    private static final String NODE = Scripts.laneNode(0);
    private static final int PERSISTENT = 0;

    private final int watchers;
    private int told;
    private long changedNanos;

    public FanOut(int watchers) {
        this.watchers = watchers;
        this.told = watchers;
    }

    /** Returns the script of a connection. Connection 0 writes, and all others watch. */
    public Script script(int connection) {
        return connection == 0 ? new Writer() : new Watcher();
    }

    private final class Writer implements Script {
        private final byte[] change = Frames.setData(NODE, Scripts.data(100));

        @Override
        public boolean countsReplies() {
            return false;
        }

        @Override
        public int next(ByteBuffer out) {
            if (told < watchers) {
                return NOTHING;
            }
            told = 0;
            changedNanos = System.nanoTime();
            out.put(change);
            return WRITE;
        }
    }

    private final class Watcher implements Script {
        @Override
        public void prepare(RawConnection connection) throws IOException {
            connection.call(Frames.request(0, new AddWatch.Request(NODE, PERSISTENT)));
        }

        @Override
        public boolean countsReplies() {
            return false;
        }

        @Override
        public int next(ByteBuffer out) {
            return NOTHING;
        }

        @Override
        public void onEvent(ThreadCounters counters, long nowNanos) {
            told++;
            if (told == watchers && counters.inWindow(nowNanos)) {
                counters.latency(WRITE, nowNanos - changedNanos);
                counters.operations(watchers);
            }
        }
    }
}
