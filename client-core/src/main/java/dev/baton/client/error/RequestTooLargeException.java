package dev.baton.client.error;

import java.io.Serial;

/**
 * Thrown when a request exceeds the client's {@code maxFrameBytes} or the server's size limit. The request was not
 * sent.
 */
public final class RequestTooLargeException extends BatonException {
    @Serial
    private static final long serialVersionUID = 1L;

    public RequestTooLargeException(ErrorContext context, long sizeBytes, int limitBytes) {
        super(
                context + ": the request is " + sizeBytes + " bytes, which exceeds the limit of " + limitBytes
                        + "; split the data, or raise the limit on the servers (jute.maxbuffer) and the client"
                        + " (maxFrameBytes)",
                context,
                Applied.NO,
                null);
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
    }

    @Override
    public boolean retryable() {
        return false;
    }
}
