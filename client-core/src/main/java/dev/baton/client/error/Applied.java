package dev.baton.client.error;

/** Indicates whether a failed request changed any data. */
public enum Applied {
    /**
     * The request changed nothing. This is always the case for a failed read. A call that spans several transactions,
     * such as a recursive delete or a queue's {@code putAll}, does not roll back the transactions that had already
     * committed.
     */
    NO,
    /**
     * The request may have changed data. Read the data before you retry, or make the request safe to retry with an
     * expected version or with protection.
     */
    UNKNOWN
}
