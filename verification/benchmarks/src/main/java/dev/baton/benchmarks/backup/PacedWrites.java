package dev.baton.benchmarks.backup;

import dev.baton.client.BatonClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Sends writes at a constant rate. Latency is measured from when a write was due, so a server pause counts against
 * every write that it delays.
 */
final class PacedWrites {
    private static final int BYTES = 128;
    private static final int HIGHEST_SECONDS = 60;
    private static final int DIGITS = 3;
    private static final String ROOT = "/backup-bench";

    private final BatonClient client;
    private final int znodes;

    private PacedWrites(BatonClient client, int znodes) {
        this.client = client;
        this.znodes = znodes;
    }

    /** Creates the znodes that the writes change. */
    static PacedWrites prepare(BatonClient client, int znodes) {
        client.create(ROOT, null);
        List<CompletableFuture<?>> creates = new ArrayList<>();
        for (int i = 0; i < znodes; i++) {
            creates.add(client.createAsync(ROOT + "/n" + i, new byte[BYTES]));
            if (creates.size() == 1_000) {
                CompletableFuture.allOf(creates.toArray(CompletableFuture[]::new))
                        .join();
                creates.clear();
            }
        }
        CompletableFuture.allOf(creates.toArray(CompletableFuture[]::new)).join();
        return new PacedWrites(client, znodes);
    }

    /** Writes for the given time and returns the latencies in nanoseconds. */
    Histogram run(int perSecond, Duration length) {
        Histogram latencies = new ConcurrentHistogram(TimeUnit.SECONDS.toNanos(HIGHEST_SECONDS), DIGITS);
        long count = perSecond * length.toMillis() / 1_000;
        long interval = TimeUnit.SECONDS.toNanos(1) / perSecond;
        long begun = System.nanoTime();
        CompletableFuture<?> last = CompletableFuture.completedFuture(null);
        for (long i = 0; i < count; i++) {
            long due = begun + i * interval;
            for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
                LockSupport.parkNanos(left);
            }
            last = client.setDataAsync(ROOT + "/n" + i % znodes, new byte[BYTES])
                    .thenRun(() -> latencies.recordValue(
                            Math.min(latencies.getHighestTrackableValue(), System.nanoTime() - due)));
        }
        last.join();
        return latencies;
    }
}
