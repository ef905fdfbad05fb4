package dev.baton.client;

/** Determines what happens to a request when the client already has the maximum number of requests in flight. */
public enum OverloadPolicy {
    /** The request fails immediately with an {@link dev.baton.client.error.OverloadedException}. */
    FAIL,
    /**
     * The calling thread blocks until another request completes or this one times out, which applies backpressure. On
     * the callback thread and the event loop the request fails immediately instead, because those threads deliver the
     * replies.
     */
    AWAIT
}
