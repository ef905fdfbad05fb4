package dev.baton.server.net.client;

import java.util.ArrayDeque;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Limits the bytes of large frames that the event loop decodes before it polls its sockets again. The frames of many
 * connections can become complete at the same moment, and each can take tens of milliseconds. Confined to the event
 * loop.
 */
final class LargeFrameGate {
    /**
     * The size at which a frame counts as large. Smaller frames always pass, since they are bounded by the size of one
     * socket read.
     */
    static final int LARGE_BYTES = 64 << 10;

    private static final int ROUND_BYTES_MAX = 1 << 20;

    private final ScheduledExecutorService eventLoop;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private long roundBytes;

    LargeFrameGate(ScheduledExecutorService eventLoop) {
        this.eventLoop = eventLoop;
    }

    /** Returns whether a frame may be decoded now. If not, the caller must {@link #await} the next opportunity. */
    boolean tryPass(int frameBytes) {
        if (frameBytes < LARGE_BYTES) {
            return true;
        }
        if (roundBytes >= ROUND_BYTES_MAX) {
            return false;
        }
        if (roundBytes == 0) {
            // Unlike a plain task, a timer runs only after the event loop has polled its sockets.
            eventLoop.schedule(this::nextRound, 1, TimeUnit.NANOSECONDS);
        }
        roundBytes += frameBytes;
        return true;
    }

    /** Runs an action as soon as a large frame may pass. Actions run in the order in which they were registered. */
    void await(Runnable retry) {
        waiting.add(retry);
    }

    private void nextRound() {
        roundBytes = 0;
        while (roundBytes < ROUND_BYTES_MAX && !waiting.isEmpty()) {
            waiting.remove().run();
        }
    }
}
