package dev.baton.client.error;

import java.io.Serial;

/** The reply is larger than the client's {@code maxFrameBytes}. The client skipped it and keeps the connection. */
public final class ResponseTooLargeException extends BatonException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final long sizeBytes;
    private final int limitBytes;

    public ResponseTooLargeException(ErrorContext context, Applied applied, long sizeBytes, int limitBytes) {
        super(
                context + ": the reply takes " + sizeBytes + " bytes, the client's maximum is " + limitBytes
                        + "; split the children or the data of the znode, or raise maxFrameBytes",
                context,
                applied,
                null);
        this.sizeBytes = sizeBytes;
        this.limitBytes = limitBytes;
    }

    @Override
    public boolean retryable() {
        return false;
    }

    /** Returns the size of the reply. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** Returns the maximum size. */
    public int limitBytes() {
        return limitBytes;
    }
}
