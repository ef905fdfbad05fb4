package dev.baton.benchmarks.compare;

import dev.baton.benchmarks.load.Frames;
import dev.baton.benchmarks.load.OutageProbe;
import dev.baton.benchmarks.load.Scripts;
import dev.baton.benchmarks.server.EnsembleProcesses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Faults of an ensemble's leader while clients write. The benchmark measures how long no write succeeds. */
public enum OutageWorkload {
    /** SIGKILL of the leader. */
    LEADER_KILL("leader-kill", Setup.DIRECT) {
        @Override
        Duration run(EnsembleProcesses ensemble, OutageProbe writers) throws Exception {
            int leader = ensemble.leader();
            Duration gap = writers.gapAfter(
                    WRITES_BEFORE, () -> ensemble.member(leader).kill());
            ensemble.member(leader).restart();
            return gap;
        }
    },
    /** The same with default settings, after saturating load. */
    LEADER_KILL_LOADED("leader-kill-loaded", Setup.LOADED) {
        @Override
        Duration run(EnsembleProcesses ensemble, OutageProbe writers) throws Exception {
            return LEADER_KILL.run(ensemble, writers);
        }
    },
    /** The leader can send, but receives nothing. */
    LEADER_DEAF("leader-deaf", Setup.PROXIED) {
        @Override
        Duration run(EnsembleProcesses ensemble, OutageProbe writers) throws Exception {
            int leader = ensemble.leader();
            Duration gap =
                    writers.gapAfter(WRITES_BEFORE, () -> ensemble.links().holdInbound(leader));
            ensemble.links().heal();
            return gap;
        }
    },
    /** The leader can receive, but everything it sends is lost. */
    LEADER_MUTE("leader-mute", Setup.PROXIED) {
        @Override
        Duration run(EnsembleProcesses ensemble, OutageProbe writers) throws Exception {
            int leader = ensemble.leader();
            Duration gap =
                    writers.gapAfter(WRITES_BEFORE, () -> ensemble.links().holdOutbound(leader));
            ensemble.links().heal();
            return gap;
        }
    };

    /** The ensemble and the writers that a workload needs. */
    enum Setup {
        DIRECT(1, Duration.ofMillis(2)),
        /** The members are connected through proxies, which add latency to every message. */
        PROXIED(1, Duration.ofMillis(2)),
        /** The members have default settings, and a heap and a log that saturating load has filled. */
        LOADED(10, Duration.ofMillis(5));

        private final int writersPerMember;
        private final Duration retryInterval;

        Setup(int writersPerMember, Duration retryInterval) {
            this.writersPerMember = writersPerMember;
            this.retryInterval = retryInterval;
        }
    }

    private static final int WRITES_BEFORE = 300;

    private final String label;
    private final Setup setup;

    OutageWorkload(String label, Setup setup) {
        this.label = label;
        this.setup = setup;
    }

    /** Returns the name used on the command line and in tables. */
    public String label() {
        return label;
    }

    Setup setup() {
        return setup;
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
            ports.addAll(Collections.nCopies(
                    setup.writersPerMember, ensemble.member(id).port()));
        }
        try (OutageProbe writers = new OutageProbe(ports, setup.retryInterval)) {
            Duration gap = run(ensemble, writers);
            ensemble.awaitServing(root);
            return gap;
        }
    }
}
