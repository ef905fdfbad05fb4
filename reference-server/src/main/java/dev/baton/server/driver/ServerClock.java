package dev.baton.server.driver;

/** A server's monotonic clock and wall clock. A simulation replaces them. */
public interface ServerClock {
    /** The clocks of the operating system. */
    ServerClock SYSTEM = new ServerClock() {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public long currentTimeMillis() {
            return System.currentTimeMillis();
        }
    };

    /** Returns nanoseconds since an arbitrary origin. This clock is monotonic. */
    long nanoTime();

    /** Returns milliseconds since the epoch. This clock may go backwards. */
    long currentTimeMillis();
}
