package dev.baton.server.driver;

/** The clocks of a server, which a simulation replaces. */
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
