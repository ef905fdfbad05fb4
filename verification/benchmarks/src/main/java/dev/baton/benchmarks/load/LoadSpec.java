package dev.baton.benchmarks.load;

import java.time.Duration;

/**
 * The size and the durations of a run.
 *
 * @param connections number of sessions, with one connection each
 * @param depth requests in flight per connection
 * @param threads number of generator threads, which share the connections
 * @param settle time under load before the window begins
 * @param measure length of the window
 */
public record LoadSpec(int connections, int depth, int threads, Duration settle, Duration measure) {
    public LoadSpec {
        if (connections < 1 || depth < 1 || threads < 1) {
            throw new IllegalArgumentException("connections, depth and threads must be positive");
        }
    }
}
