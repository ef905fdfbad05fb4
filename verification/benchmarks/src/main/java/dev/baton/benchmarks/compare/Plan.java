package dev.baton.benchmarks.compare;

import dev.baton.benchmarks.load.LoadSpec;
import java.time.Duration;

/**
 * The sizes and durations of a comparison.
 *
 * @param connections the number of connections in a saturating workload
 * @param depth the number of requests in flight per connection
 * @param threads the number of load generator threads
 * @param watchers the number of watchers in the fan-out workload
 * @param znodes the number of znodes in the workload that fills the tree
 * @param settle the time under load before each measurement window
 * @param measure the length of each measurement window
 * @param rounds the number of measurement windows for each server and workload
 * @param warmUp each server's time under load before its first measurement, divided among the workloads
 * @param members the number of servers of each kind: 1 for a standalone server, otherwise the ensemble size
 * @param outages the number of outages for each ensemble and fault
 */
public record Plan(
        int connections,
        int depth,
        int threads,
        int watchers,
        int znodes,
        Duration settle,
        Duration measure,
        int rounds,
        Duration warmUp,
        int members,
        int outages) {

    static final int STEADY_SESSIONS = 60;
    private static final int STEADY_RATE = 2_000;

    /** Lasts for a stall of two seconds, and still fits into a connection's send buffer. */
    private static final int STEADY_DEPTH = 64;

    /** Returns a workload's name in tables, which differs between standalone servers and ensembles. */
    String labelOf(String workload) {
        return members == 1 ? workload : workload + " x" + members;
    }

    LoadSpec saturated() {
        return new LoadSpec(connections, depth, threads, settle, measure);
    }

    /** Returns a load for large replies: up to eight connections with one request at a time. */
    LoadSpec fewReaders() {
        return new LoadSpec(Math.min(8, connections), 1, threads, settle, measure);
    }

    LoadSpec single() {
        return new LoadSpec(1, 1, 1, settle, measure);
    }

    /** Returns an open loop. It settles longer, because the servers have been idle for the other kind's long window. */
    LoadSpec steady() {
        return new LoadSpec(STEADY_SESSIONS, STEADY_DEPTH, 1, settle.multipliedBy(4), measure, STEADY_RATE);
    }

    /** Returns the warm-up for {@link #steady()}: a closed loop, since the JIT compiler needs many requests. */
    LoadSpec steadyWarmUp() {
        return new LoadSpec(STEADY_SESSIONS, 4, 1, Duration.ZERO, warmUp);
    }

    Plan withMeasure(Duration duration) {
        return new Plan(
                connections, depth, threads, watchers, znodes, settle, duration, rounds, warmUp, members, outages);
    }
}
