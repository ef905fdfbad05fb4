package dev.baton.benchmarks.clients;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** Provides wall-clock time and CPU time for the benchmarks. */
final class Clocks {
    /** The warm-up period before each measurement window, as a fraction of the window's length. */
    private static final double SETTLE_SHARE = 0.25;

    private Clocks() {}

    static long settleNanos(double seconds) {
        return (long) (seconds * SETTLE_SHARE * 1e9);
    }

    static long nanos(double seconds) {
        return (long) (seconds * 1e9);
    }

    /** Returns the CPU time of all threads of this process. */
    static long processCpuNanos() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime();
    }
}
