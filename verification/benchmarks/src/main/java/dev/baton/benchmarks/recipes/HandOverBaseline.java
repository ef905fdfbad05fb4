package dev.baton.benchmarks.recipes;

import dev.baton.benchmarks.load.Frames;
import dev.baton.benchmarks.load.RawConnection;
import dev.baton.data.CreateMode;
import dev.baton.wire.op.Exists;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Measures the share of a handover that is spent in the server and its disk. One raw connection deletes the leader's
 * znode, and another receives the event. A single thread drives both, so no client can be faster.
 */
final class HandOverBaseline {
    private static final String NODE = "/bare-leader";

    private HandOverBaseline() {}

    /** Runs for a warm-up period and then for one measurement window. */
    static Measurement run(int port, double seconds, Duration rest) throws Exception {
        Histogram handOvers = new Histogram(3);
        long inAll = 0;
        int limitMillis = (int) RecipeLibrary.LIMIT.toMillis();
        try (RawConnection leader = RawConnection.open(port, limitMillis);
                RawConnection next = RawConnection.open(port, limitMillis)) {
            long start = System.nanoTime();
            while (handOvers.getTotalCount() == 0
                    || secondsSince(start) < seconds * (1 + RecipeBenchmarks.SETTLE_SHARE)) {
                leader.call(Frames.create(NODE, null, CreateMode.EPHEMERAL.flag()));
                next.call(Frames.request(0, new Exists.Request(NODE, true)));
                TimeUnit.NANOSECONDS.sleep(rest.toNanos());

                boolean settled = secondsSince(start) > seconds * RecipeBenchmarks.SETTLE_SHARE;
                long sent = System.nanoTime();
                leader.send(Frames.delete(NODE));
                next.awaitEvent();
                long took = System.nanoTime() - sent;

                leader.awaitReply();
                inAll++;
                if (settled) {
                    handOvers.recordValue(took);
                }
            }
        }
        return new Measurement(handOvers.getValueAtPercentile(50) / 1e3, inAll);
    }

    private static double secondsSince(long start) {
        return (System.nanoTime() - start) / 1e9;
    }
}
