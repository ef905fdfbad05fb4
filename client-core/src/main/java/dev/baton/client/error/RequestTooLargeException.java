package dev.baton.client.error;

import java.io.Serial;

/**
 * Thrown when a request exceeds the client's {@code maxFrameBytes} or the server's size limit. The request was not
 * sent.
 */
public final class RequestTooLargeException extends BatonException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final long sizeBytes;
    private final int limitBytes;

    public RequestTooLargeException(ErrorContext context, long sizeBytes, int limitBytes) {
        super(
                context + ": the request is " + sizeBytes + " bytes, which exceeds the limit of " + limitBytes
                        + "; split the data, or raise the limit on the servers (jute.maxbuffer) and the client"
                        + " (maxFrameBytes)",
                context,
                Applied.NO,
                null);
        this.sizeBytes = sizeBytes;
        this.limitBytes = limitBytes;
    }

    /** Creates an exception for a request whose size has repeatedly caused the server to close the connection. */
    public RequestTooLargeException(ErrorContext context, long sizeBytes) {
        super(
                context + ": the request is " + sizeBytes
                        + " bytes, and the server keeps closing the connection on requests of that size; split the"
                        + " data, or raise the limit on the servers (jute.maxbuffer)",
                context,
                Applied.NO,
                null);
        this.sizeBytes = sizeBytes;
        this.limitBytes = (int) Math.min(Integer.MAX_VALUE, sizeBytes - 1);
    }

    @Override
    public boolean retryable() {
        return false;
    }

    /** Returns the size of the request in bytes. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** Returns the size limit in bytes. If the limit is the server's, this is only an upper bound. */
    public int limitBytes() {
        return limitBytes;
    }
}
