package dev.baton.benchmarks.compare;

import dev.baton.benchmarks.load.Frames;
import dev.baton.benchmarks.load.OutageProbe;
import dev.baton.benchmarks.load.Scripts;
import dev.baton.benchmarks.server.EnsembleProcesses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Faults of an ensemble's leader while clients write. The benchmark measures how long no write succeeds. */
public enum OutageWorkload {
    LEADER_KILL("leader-kill", "SIGKILL of the leader", false) {
        @Override
        Duration run(EnsembleProcesses ensemble, OutageProbe writers) throws Exception {
            int leader = ensemble.leader();
            Duration gap = writers.gapAfter(
                    WRITES_BEFORE, () -> ensemble.member(leader).kill());
            ensemble.member(leader).restart();
            return gap;
        }
    },
    LEADER_DEAF("leader-deaf", "the leader can send, but receives nothing", true) {
        @Override
        Duration run(EnsembleProcesses ensemble, OutageProbe writers) throws Exception {
            int leader = ensemble.leader();
            Duration gap =
                    writers.gapAfter(WRITES_BEFORE, () -> ensemble.links().holdInbound(leader));
            ensemble.links().heal();
            return gap;
        }
    },
    LEADER_MUTE("leader-mute", "the leader can receive, but everything it sends is lost", true) {
        @Override
        Duration run(EnsembleProcesses ensemble, OutageProbe writers) throws Exception {
            int leader = ensemble.leader();
            Duration gap =
                    writers.gapAfter(WRITES_BEFORE, () -> ensemble.links().holdOutbound(leader));
            ensemble.links().heal();
            return gap;
        }
    };

    private static final int WRITES_BEFORE = 300;

    private final String label;
    private final String description;
    private final boolean proxied;

    OutageWorkload(String label, String description, boolean proxied) {
        this.label = label;
        this.description = description;
        this.proxied = proxied;
    }

    /** Returns the name used on the command line and in tables. */
    public String label() {
        return label;
    }

    public String description() {
        return description;
    }

    /** Returns whether the fault needs proxies between the members, which add latency to every message. */
    boolean isProxied() {
        return proxied;
    }

    /**
     * Causes one outage in a healthy ensemble. Clears the fault afterwards, but does not wait for the affected member
     * to serve again.
     */
    abstract Duration run(EnsembleProcesses ensemble, OutageProbe writers) throws Exception;

    /** Prepares and causes one outage. Returns when all members serve again. */
    Duration runOn(EnsembleProcesses ensemble) throws Exception {
        byte[] root = Frames.getData(Scripts.ROOT);
        ensemble.awaitServing(root);
        List<Integer> ports = new ArrayList<>();
        for (int id = 1; id <= ensemble.size(); id++) {
            ports.add(ensemble.member(id).port());
        }
        try (OutageProbe writers = new OutageProbe(ports)) {
            Duration gap = run(ensemble, writers);
            ensemble.awaitServing(root);
            return gap;
        }
    }
}
