package dev.baton.benchmarks.compare;

import dev.baton.benchmarks.load.LoadSpec;
import java.time.Duration;

/**
 * The sizes and durations of a comparison.
 *
 * @param connections number of connections of a saturated workload
 * @param depth requests in flight per connection
 * @param threads number of generator threads
 * @param watchers number of watchers in the fan-out workload
 * @param znodes number of znodes in the workload that fills the tree
 * @param settle time under load before each window
 * @param measure length of each window
 * @param rounds number of windows for each server and workload
 * @param warmUp time under load for each server before the first window, divided among the workloads
 * @param members number of servers of each kind: one server, or an ensemble
 * @param outages number of outages for each ensemble and fault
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

    Plan withMeasure(Duration duration) {
        return new Plan(
                connections, depth, threads, watchers, znodes, settle, duration, rounds, warmUp, members, outages);
    }
}
