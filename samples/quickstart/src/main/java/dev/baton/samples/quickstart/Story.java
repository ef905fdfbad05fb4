package dev.baton.samples.quickstart;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Prints what happens, one line at a time, and measures the time of each hand-over. */
final class Story {

    private final PrintStream out;
    private final long startNanos = System.nanoTime();
    private final List<Long> handOversNanos = new ArrayList<>();
    private long freeSinceNanos;
    private boolean freedByRelease;
    private boolean free;

    Story(PrintStream out) {
        this.out = out;
    }

    synchronized void tell(String who, String what) {
        out.printf("%7.1f ms  %-6s %s%n", (System.nanoTime() - startNanos) / 1e6, who, what);
    }

    /** Records that a worker has acquired the lock. */
    synchronized void acquired(String who, int turn, long token) {
        String handOver = "as the first holder";
        if (free) {
            long nanos = System.nanoTime() - freeSinceNanos;
            handOver = String.format("%.1f ms after the %s", nanos / 1e6, freedByRelease ? "release" : "cut");
            if (freedByRelease) {
                handOversNanos.add(nanos);
            }
        }
        free = false;
        tell(who, String.format("holds the lock, turn %d, token %d, %s", turn, token, handOver));
    }

    /** Records that the holder is about to release the lock. */
    synchronized void releasing() {
        leave(true);
    }

    /** Records that the holder has been cut off. */
    synchronized void cutOff() {
        leave(false);
    }

    private void leave(boolean byRelease) {
        free = true;
        freedByRelease = byRelease;
        freeSinceNanos = System.nanoTime();
    }

    /** Returns the median and the maximum time between a release and the next acquisition. */
    synchronized String handOvers() {
        if (handOversNanos.isEmpty()) {
            return "none";
        }
        List<Long> sorted = new ArrayList<>(handOversNanos);
        Collections.sort(sorted);
        return String.format(
                "%d, median %.1f ms, worst %.1f ms",
                sorted.size(), sorted.get(sorted.size() / 2) / 1e6, sorted.get(sorted.size() - 1) / 1e6);
    }
}
