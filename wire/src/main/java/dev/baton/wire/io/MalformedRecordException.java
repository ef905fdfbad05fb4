package dev.baton.wire.io;

/**
 * Thrown when bytes do not form a valid record. Decoders throw it before allocating memory for an invalid length. The
 * reader's position is undefined afterwards, but the input is unchanged. The exception has no stack trace, because the
 * fault is the peer's and a flood of malformed frames must be cheap to reject.
 */
public final class MalformedRecordException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MalformedRecordException(String message) {
        super(message, null, false, false);
    }
}
