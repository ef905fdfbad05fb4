package dev.baton.client.error;

import java.io.Serial;

/** Thrown when a reply exceeds the client's {@code maxFrameBytes}. The client skips the reply and stays connected. */
public final class ResponseTooLargeException extends BatonException {
    @Serial
    private static final long serialVersionUID = 1L;

    public ResponseTooLargeException(ErrorContext context, Applied applied, long sizeBytes, int limitBytes) {
        super(
                context + ": the reply is " + sizeBytes + " bytes, which exceeds the client's limit of " + limitBytes
                        + "; split the znode's children or data, or raise maxFrameBytes and, on ZooKeeper, the servers' jute.maxbuffer",
                context,
                applied,
                null);
    }

    @Override
    public boolean retryable() {
        return false;
    }
}
