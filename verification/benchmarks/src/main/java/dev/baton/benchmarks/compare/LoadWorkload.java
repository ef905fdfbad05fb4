package dev.baton.benchmarks.compare;

import dev.baton.benchmarks.load.BenchNodes;
import dev.baton.benchmarks.load.FanOut;
import dev.baton.benchmarks.load.ListScript;
import dev.baton.benchmarks.load.LoadResult;
import dev.baton.benchmarks.load.LoadRun;
import dev.baton.benchmarks.load.LoadSpec;
import dev.baton.benchmarks.load.Scripts;
import dev.baton.benchmarks.load.SessionChurn;
import dev.baton.benchmarks.server.Deployment;

/**
 * Workloads for running, warmed-up servers. A saturating workload uses the plan's full number of connections and
 * pipeline depth.
 */
public enum LoadWorkload {
    /** Reads of 128 B, saturated. */
    GET_DATA_128("getData-128") {
        @Override
        LoadResult run(Deployment server, Plan plan) throws Exception {
            return LoadRun.measure(server::port, plan.saturated(), lane -> Scripts.reads(lane, 128), server);
        }
    },
    /** Reads of 1 KiB, saturated. */
    GET_DATA_1K("getData-1k") {
        @Override
        LoadResult run(Deployment server, Plan plan) throws Exception {
            return LoadRun.measure(server::port, plan.saturated(), lane -> Scripts.reads(lane, 1024), server);
        }
    },
    /** Reads of 1 KiB, one connection, one at a time. */
    GET_DATA_1K_DEPTH1("getData-1k-depth1") {
        @Override
        LoadResult run(Deployment server, Plan plan) throws Exception {
            return LoadRun.measure(server::port, plan.single(), lane -> Scripts.reads(lane, 1024), server);
        }
    },
    /** Writes of 1 KiB, synced, saturated. */
    SET_DATA_1K("setData-1k") {
        @Override
        LoadResult run(Deployment server, Plan plan) throws Exception {
            return LoadRun.measure(server::port, plan.saturated(), lane -> Scripts.writes(lane, 1024), server);
        }
    },
    /** Writes of 1 KiB, synced, one connection, one at a time. */
    SET_DATA_1K_DEPTH1("setData-1k-depth1") {
        @Override
        LoadResult run(Deployment server, Plan plan) throws Exception {
            return LoadRun.measure(server::port, plan.single(), lane -> Scripts.writes(lane, 1024), server);
        }
    },
    /** Create and delete of ephemeral sequential nodes of 100 B, saturated. */
    EPHEMERAL("ephemeral") {
        @Override
        LoadResult run(Deployment server, Plan plan) throws Exception {
            return LoadRun.measure(server::port, plan.saturated(), Scripts::ephemerals, server);
        }
    },
    /** 90 % getData, 10 % setData of 1 KiB, saturated. */
    MIX_90_10("mix-90-10") {
        @Override
        LoadResult run(Deployment server, Plan plan) throws Exception {
            return LoadRun.measure(server::port, plan.saturated(), lane -> Scripts.mixed(lane, 1024, 90), server);
        }
    },
    /** Sessions opened and closed. */
    SESSIONS("sessions") {
        @Override
        LoadResult run(Deployment server, Plan plan) throws Exception {
            return SessionChurn.measure(server.port(0), plan.saturated(), server);
        }
    },
    /** Notifications to persistent watchers on one node; latency until the last is notified. */
    WATCH_FANOUT("watch-fanout") {
        @Override
        LoadResult run(Deployment server, Plan plan) throws Exception {
            var spec = new LoadSpec(plan.watchers() + 1, 1, 1, plan.settle(), plan.measure());
            return LoadRun.measure(server::port, spec, new FanOut(plan.watchers())::script, server);
        }
    },
    /** Pings, saturated. */
    PING("ping") {
        @Override
        LoadResult run(Deployment server, Plan plan) throws Exception {
            return LoadRun.measure(server::port, plan.saturated(), lane -> Scripts.pings(), server);
        }
    },
    /** Listing 10,000 unchanged children. */
    LIST_10K("list-10k") {
        @Override
        LoadResult run(Deployment server, Plan plan) throws Exception {
            return LoadRun.measure(server::port, plan.fewReaders(), lane -> new ListScript(10_000, false), server);
        }
    },
    /** Listing 100,000 unchanged children. */
    LIST_100K("list-100k") {
        @Override
        LoadResult run(Deployment server, Plan plan) throws Exception {
            return LoadRun.measure(server::port, plan.fewReaders(), lane -> new ListScript(100_000, false), server);
        }
    },
    /** Alternating between a write and listing 10,000 children. */
    LIST_10K_CHANGING("list-10k-changing") {
        @Override
        LoadResult run(Deployment server, Plan plan) throws Exception {
            return LoadRun.measure(server::port, plan.single(), lane -> new ListScript(10_000, true), server);
        }
    },
    /** Alternating between a write and listing 100,000 children. */
    LIST_100K_CHANGING("list-100k-changing") {
        @Override
        LoadResult run(Deployment server, Plan plan) throws Exception {
            return LoadRun.measure(server::port, plan.single(), lane -> new ListScript(100_000, true), server);
        }
    },
    /** 2,000 writes of 1 KiB per second, synced, in an open loop. */
    STEADY("steady") {
        @Override
        void prepare(Deployment server, Plan plan) throws Exception {
            if (!plan.warmUp().isZero()) {
                LoadRun.measure(server::port, plan.steadyWarmUp(), lane -> Scripts.writes(lane, 1024), server);
            }
        }

        @Override
        LoadResult run(Deployment server, Plan plan) throws Exception {
            return LoadRun.measure(server::port, plan.steady(), lane -> Scripts.writes(lane, 1024), server);
        }
    },
    /** The same load on a tree of 500,000 znodes of 100 B, whose snapshots take longer. */
    STEADY_500K("steady-500k") {
        @Override
        void prepare(Deployment server, Plan plan) throws Exception {
            int znodes = Math.min(500_000, plan.znodes());
            BenchNodes.createGroups(server.port(0), znodes);
            BenchNodes.fill(server.port(0), znodes, server);
            STEADY.prepare(server, plan);
        }

        @Override
        LoadResult run(Deployment server, Plan plan) throws Exception {
            return STEADY.run(server, plan);
        }
    };

    private final String label;

    LoadWorkload(String label) {
        this.label = label;
    }

    /** Returns the name used on the command line and in tables. */
    public String label() {
        return label;
    }

    /**
     * Returns whether the workload lists a znode with many children. Those children stay in the tree, and would affect
     * other workloads.
     */
    boolean lists() {
        return label.startsWith("list-");
    }

    /** Returns whether the workload has a fixed rate. It reports memory, so it needs servers of its own. */
    boolean isSteady() {
        return this == STEADY || this == STEADY_500K;
    }

    /** Fills and warms up the servers of a steady workload, once for all rounds. */
    void prepare(Deployment server, Plan plan) throws Exception {}

    /** Runs the workload once. The server must have the znodes of {@link BenchNodes}. */
    abstract LoadResult run(Deployment server, Plan plan) throws Exception;
}
