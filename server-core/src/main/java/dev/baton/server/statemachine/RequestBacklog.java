package dev.baton.server.statemachine;

/**
 * Counts the memory of the requests that the server has read from all its connections, and has neither answered nor
 * proposed. While it exceeds {@link MemoryBudget.Share#QUEUED_REQUESTS}, each connection may queue only a few small
 * requests. That is enough for pings, lease renewals and locks, and no client has to wait for another one's queue.
 */
final class RequestBacklog {
    private static final int CONNECTION_BYTES_MAX = 256 << 10;
    private static final int CONNECTION_BYTES_MIN = 2 << 10;

    private final long bytesMax;
    private long bytes;

    RequestBacklog(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    void add(long change) {
        bytes += change;
    }

    boolean isFull() {
        return bytes >= bytesMax;
    }

    /** Returns the memory of a connection's queued requests at which the server stops reading from it. */
    int connectionBytesMax() {
        return isFull() ? CONNECTION_BYTES_MIN : CONNECTION_BYTES_MAX;
    }
}
