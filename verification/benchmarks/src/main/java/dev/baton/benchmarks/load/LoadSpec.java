package dev.baton.benchmarks.load;

import java.time.Duration;

/**
 * The size and the durations of a load run.
 *
 * @param connections the number of sessions, with one connection each
 * @param depth the number of requests in flight per connection; with a rate, their maximum
 * @param threads the number of load generator threads, which share the connections
 * @param settle the time under load before the measurement window begins
 * @param measure the length of the measurement window
 * @param rate the requests per second of all connections together, or 0 to send a request for each reply
 */
public record LoadSpec(int connections, int depth, int threads, Duration settle, Duration measure, int rate) {
    public LoadSpec {
        if (connections < 1 || depth < 1 || threads < 1) {
            throw new IllegalArgumentException("connections, depth and threads must be positive");
        }
        if (rate < 0 || (rate > 0 && threads > 1)) {
            throw new IllegalArgumentException("rate must be 0, or positive with one thread");
        }
    }

    /** Creates a closed loop, in which each reply triggers the next request. */
    public LoadSpec(int connections, int depth, int threads, Duration settle, Duration measure) {
        this(connections, depth, threads, settle, measure, 0);
    }
}
