package dev.baton.integration.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.integration.harness.ClientKind;
import dev.baton.integration.harness.ClientUnderTest;
import dev.baton.integration.storage.TreeImage;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.ServerUnderTest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks that an ensemble serves, and verifies its data after the writes have stopped. */
final class EnsembleChecks {
    /** The ensemble's configuration znode, which members do not replicate unless reconfiguration is enabled. */
    private static final String LOCAL = "/zookeeper/config";

    private EnsembleChecks() {}

    /**
     * Checks that an ensemble of three replicates the writes of all members, first while the last member leads, and then
     * while another one does.
     */
    static void servesWithTwoLeaders(EnsembleUnderTest ensemble) {
        letLastMemberLead(ensemble);
        writeThroughAll(ensemble, "first");
        ensemble.kill(3);
        ensemble.awaitServing();
        ensemble.restart(3);
        assertThat(ensemble.leader().orElseThrow()).isLessThan(3);
        writeThroughAll(ensemble, "second");
        equalTrees(ensemble);
    }

    /** Returns how many elections each member has started. */
    static List<String> electionCounts(EnsembleUnderTest ensemble) {
        return ensemble.running().stream()
                .map(member -> member.monitored("zk_looking_count"))
                .toList();
    }

    /**
     * Makes the last member the leader. The others may have elected one before it started, but with equal histories it
     * wins the next election.
     */
    static void letLastMemberLead(EnsembleUnderTest ensemble) {
        int first = ensemble.leader().orElseThrow();
        if (first != 3) {
            ensemble.kill(first);
            ensemble.awaitServing();
            ensemble.restart(first);
        }
        assertThat(ensemble.leader()).contains(3);
    }

    /** Writes one znode through each running member. */
    static void writeThroughAll(EnsembleUnderTest ensemble, String name) {
        for (ServerUnderTest member : ensemble.running()) {
            try (ClientUnderTest client = ClientKind.BATON.connect(member.connectString())) {
                client.create("/" + name + "-" + member.port(), "x");
            }
        }
    }

    /** Checks that all running members have the same znodes and stats after a sync. Returns the number of znodes. */
    static int equalTrees(EnsembleUnderTest ensemble) {
        Map<String, TreeImage> images = new TreeMap<>();
        for (ServerUnderTest member : ensemble.running()) {
            try (ClientUnderTest client = ClientKind.BATON.connect(member.connectString())) {
                client.sync("/");
            }
        }
        for (ServerUnderTest member : ensemble.running()) {
            images.put(member.toString(), TreeImage.of(member));
        }
        TreeImage first = images.values().iterator().next();
        images.forEach((member, image) -> assertThat(differences(first, image))
                .as(images.keySet().iterator().next() + " against " + member)
                .isEmpty());
        return first.size();
    }

    /** Returns the differences in both directions, ignoring the znode that each member fills in locally. */
    private static Set<String> differences(TreeImage one, TreeImage other) {
        Set<String> all = new TreeSet<>(one.nodes().keySet());
        all.addAll(other.nodes().keySet());
        all.remove(LOCAL);
        Set<String> different = new TreeSet<>();
        for (String path : all) {
            String here = one.nodes().get(path);
            String there = other.nodes().get(path);
            if (!Objects.equals(here, there)) {
                different.add(path + ": " + here + " | " + there);
            }
        }
        return different;
    }

    /** Checks that each member has all acknowledged znodes. */
    static void nothingLost(EnsembleUnderTest ensemble, Set<String> acknowledged) {
        for (ServerUnderTest member : ensemble.running()) {
            Set<String> there = new TreeSet<>();
            try (ClientUnderTest client = ClientKind.BATON.connect(member.connectString())) {
                client.sync(Ledger.BASE);
                client.getChildren(Ledger.BASE).names().forEach(name -> there.add(Ledger.BASE + "/" + name));
            }
            Set<String> lost = new TreeSet<>(acknowledged);
            lost.removeAll(there);
            assertThat(lost).as("acknowledged but missing at " + member).isEmpty();
        }
    }
}
