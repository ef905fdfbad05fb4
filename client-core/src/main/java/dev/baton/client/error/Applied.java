package dev.baton.client.error;

/** Indicates whether a failed request changed any data. */
public enum Applied {
    /**
     * The request changed nothing. Failed reads always have this value. A call that works in several transactions, such
     * as a recursive delete or a queue's {@code putAll}, keeps the changes of the transactions before the failed one.
     */
    NO,
    /**
     * The request may have changed data. Read the data before you retry, or make the request safe to retry with an
     * expected version or with protection.
     */
    UNKNOWN
}
