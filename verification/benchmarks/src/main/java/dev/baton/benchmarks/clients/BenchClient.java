package dev.baton.benchmarks.clients;

import org.jspecify.annotations.Nullable;

/** The operations that the benchmarks need from a client. The adapters add no measurable cost. */
public interface BenchClient extends AutoCloseable {
    /** Called once when an operation completes, on one of the client's threads. */
    interface Done {
        void done(@Nullable Throwable failure);
    }

    /** A lock that is used by a single thread. */
    interface Lock {
        void acquire() throws Exception;

        void release() throws Exception;
    }

    void getData(String path, Done done) throws Exception;

    void setData(String path, byte[] data, Done done) throws Exception;

    /** Reads the data of a znode and waits for the reply. */
    void getDataAndWait(String path) throws Exception;

    /**
     * Opens a cache of a znode and all its descendants. Returns when the cache has loaded at least {@code nodes}
     * znodes, or null if this client has no caches.
     */
    @Nullable
    AutoCloseable warmCache(String root, int nodes) throws Exception;

    /** Returns a lock, or null if this client has no locks. */
    @Nullable
    Lock lock(String path);

    @Override
    void close() throws Exception;
}
