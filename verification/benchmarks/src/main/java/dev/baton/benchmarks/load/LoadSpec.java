package dev.baton.benchmarks.load;

import java.time.Duration;

/**
 * The size and the durations of a load run.
 *
 * @param connections the number of sessions, with one connection each
 * @param depth the number of requests in flight per connection
 * @param threads the number of load generator threads, which share the connections
 * @param settle the time under load before the measurement window begins
 * @param measure the length of the measurement window
 */
public record LoadSpec(int connections, int depth, int threads, Duration settle, Duration measure) {
    public LoadSpec {
        if (connections < 1 || depth < 1 || threads < 1) {
            throw new IllegalArgumentException("connections, depth and threads must be positive");
        }
    }
}
