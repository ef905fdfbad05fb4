package dev.baton.benchmarks.load;

/** The CPU time of a server process. The generator reads it at both ends of the window. */
public interface ProcessProbe {
    /** Returns the CPU time of all threads of the server so far, with the JIT compiler and the garbage collector. */
    long cpuNanos();
}
