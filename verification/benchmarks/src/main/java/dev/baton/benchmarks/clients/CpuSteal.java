package dev.baton.benchmarks.clients;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * This machine's CPU time since boot, and the part of it that the hypervisor gave to other machines. Steal time accrues
 * only while this machine has work to do, so it cannot be measured ahead of a window.
 *
 * @param ticks total time of all processors
 * @param stolen the part of these ticks that the hypervisor gave to other machines
 */
public record CpuSteal(long ticks, long stolen) {
    private static final Path STAT = Path.of("/proc/stat");

    /**
     * The number of relevant fields: user, nice, system, idle, iowait, irq, softirq and steal. The remaining fields are
     * already included in the first two.
     */
    private static final int KINDS = 8;

    /** Reads the current counters. */
    public static CpuSteal now() {
        try {
            return parse(Files.readAllLines(STAT).get(0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static CpuSteal parse(String line) {
        String[] words = line.split(" +");
        long ticks = 0;
        for (int i = 1; i <= KINDS; i++) {
            ticks += Long.parseLong(words[i]);
        }
        return new CpuSteal(ticks, Long.parseLong(words[KINDS]));
    }

    /** Returns the fraction of CPU time that was stolen since an earlier reading, from 0 to 1. */
    public double shareSince(CpuSteal then) {
        return ticks == then.ticks ? 0 : (double) (stolen - then.stolen) / (ticks - then.ticks);
    }
}
