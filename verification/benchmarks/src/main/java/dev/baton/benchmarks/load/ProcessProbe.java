package dev.baton.benchmarks.load;

/** The CPU time of a server process. The generator reads it at both ends of the window. */
public interface ProcessProbe {
    /** Returns the total CPU time of the server so far, including the JIT compiler and the garbage collector. */
    long cpuNanos();
}
