package dev.baton.benchmarks.load;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Determines the requests of one connection. Only the thread of the connection calls it, except for {@link #prepare}.
 */
public interface Script {
    /** Returned by {@link #next} if there is nothing to send now. The connection asks again later. */
    int NOTHING = -1;

    /** A read request. The results show the latencies of each kind of request separately. */
    int READ = 0;

    int WRITE = 1;

    /** A ping request, which uses a reserved xid. */
    int PING = 2;

    /** Makes requests on the connection before the load starts. */
    default void prepare(RawConnection connection) throws IOException {}

    /**
     * Returns whether each reply counts as one operation in the results. If not, the script counts watch events
     * instead; see {@link #onEvent}.
     */
    default boolean countsReplies() {
        return true;
    }

    /** Returns the size of the largest reply that the script expects. */
    default int replyBytesMax() {
        return 64 * 1024;
    }

    /** Appends one request frame and returns its kind. The connection sets the xid. */
    int next(ByteBuffer out);

    /** Receives a reply without an error. The body is in {@code in} from {@code start} to {@code end}. */
    default void onReply(ByteBuffer in, int start, int end) {}

    /**
     * Handles a watch event. The load generator then polls the first connection's script again for a request to send.
     */
    default void onEvent(ThreadCounters counters, long nowNanos) {
        throw new LoadFailedException("received a watch event although no watch was set");
    }
}
