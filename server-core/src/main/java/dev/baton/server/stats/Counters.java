package dev.baton.server.stats;

import java.util.List;

/** The value of each {@link Counter} at one moment, by ordinal. */
public record Counters(List<Long> totals) {
    public long get(Counter counter) {
        return totals.get(counter.ordinal());
    }
}
