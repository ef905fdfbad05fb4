package dev.baton.benchmarks.clients;

/** The operations that the benchmarks need from a client. The adapters add no measurable cost. */
public interface BenchClient extends AutoCloseable {
    /** A lock that is used by a single thread. */
    interface Lock {
        void acquire() throws Exception;

        void release() throws Exception;
    }

    /** Returns the lock at a path. */
    Lock lock(String path);

    @Override
    void close() throws Exception;
}
