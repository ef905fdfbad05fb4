package dev.baton.client.error;

import java.io.Serial;

/** The request is larger than the client's {@code maxFrameBytes}. The client did not send it. */
public final class RequestTooLargeException extends BatonException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final long sizeBytes;
    private final int limitBytes;

    public RequestTooLargeException(ErrorContext context, long sizeBytes, int limitBytes) {
        super(
                context + ": the request takes " + sizeBytes + " bytes, the maximum is " + limitBytes
                        + "; split the data, or raise the maximum on servers (jute.maxbuffer) and client",
                context,
                Applied.NO,
                null);
        this.sizeBytes = sizeBytes;
        this.limitBytes = limitBytes;
    }

    @Override
    public boolean retryable() {
        return false;
    }

    /** Returns the size of the request. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** Returns the maximum size. */
    public int limitBytes() {
        return limitBytes;
    }
}
