package dev.baton.server.admin;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory held by large responses to four-letter words and HTTP commands that have not been read yet. These
 * responses share the JVM's direct memory with client replies and messages between members. Thread-safe.
 */
public final class AnswerMemory {
    /** The error message for a request that is rejected because of the memory limit. */
    public static final String BUSY =
            "The server is still sending large responses to other connections. Try again in a minute.";

    /** Responses up to this size bypass the limit, so that health checks and monitoring keep working. */
    private static final int FREE_BYTES = 256 << 10;

    /** The memory limit. The last admitted response may exceed it, so that a response of any size can be sent. */
    private static final long BYTES_MAX = 16 << 20;

    private final AtomicLong used = new AtomicLong();

    /**
     * Reserves memory for a response, and returns whether it may be sent. If so, the caller must {@link #release} the
     * memory when the connection closes.
     */
    public boolean reserve(int bytes) {
        return bytes <= FREE_BYTES || used.getAndUpdate(now -> now < BYTES_MAX ? now + bytes : now) < BYTES_MAX;
    }

    public void release(int bytes) {
        if (bytes > FREE_BYTES) {
            used.addAndGet(-bytes);
        }
    }

    boolean isFull() {
        return used.get() >= BYTES_MAX;
    }
}
