package dev.baton.benchmarks.load;

/** The CPU time of a server process. The load generator reads it at the start and end of the measurement window. */
public interface ProcessProbe {
    /** Returns the total CPU time of the server so far, including the JIT compiler and the garbage collector. */
    long cpuNanos();
}
