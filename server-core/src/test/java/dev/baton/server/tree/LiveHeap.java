package dev.baton.server.tree;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;

/** Measures the heap that reachable objects take. */
public final class LiveHeap {
    private LiveHeap() {}

    /** Runs the garbage collector until the used heap stops shrinking, so that other tests' garbage is not counted. */
    public static long bytes() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        long least = Long.MAX_VALUE;
        for (int unchanged = 0; unchanged < 3; ) {
            memory.gc();
            long used = memory.getHeapMemoryUsage().getUsed();
            unchanged = used < least - 100_000 ? 0 : unchanged + 1;
            least = Math.min(least, used);
        }
        return least;
    }
}
