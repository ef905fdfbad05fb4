package dev.baton.client.error;

import java.io.Serial;

/** Thrown when a reply exceeds the client's {@code maxFrameBytes}. The client skips the reply and stays connected. */
public final class ResponseTooLargeException extends BatonException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final long sizeBytes;
    private final int limitBytes;

    public ResponseTooLargeException(ErrorContext context, Applied applied, long sizeBytes, int limitBytes) {
        super(
                context + ": the reply is " + sizeBytes + " bytes, which exceeds the client's limit of " + limitBytes
                        + "; split the znode's children or data, or raise maxFrameBytes",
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

    /** Returns the size of the reply in bytes. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** Returns the size limit in bytes. */
    public int limitBytes() {
        return limitBytes;
    }
}
