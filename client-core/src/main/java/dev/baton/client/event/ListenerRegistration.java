package dev.baton.client.event;

/** The registration of a listener or watcher. Closing it removes the listener. */
public interface ListenerRegistration extends AutoCloseable {
    /** Removes the listener and returns immediately. No new call to the listener starts afterwards. Idempotent. */
    @Override
    void close();
}
