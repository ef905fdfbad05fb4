package dev.baton.simulation.explorer;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.simulation.context.SeededRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** An impatient operator, who moves several voters at once and begins each change as soon as that is allowed. */
final class ListChanges {
    private final Cluster cluster;
    private final SeededRandom random;
    private int changesLeft;

    /** The list that the operator is writing to the files. */
    private EnsembleConfig target;

    ListChanges(Cluster cluster, SeededRandom random, EnsembleConfig first, int changes) {
        this.cluster = cluster;
        this.random = random;
        target = first;
        changesLeft = changes;
    }

    /** Returns a member list with these voters and no observers. */
    static EnsembleConfig listOf(Collection<Long> voters) {
        return EnsembleConfig.of(voters.stream().map(ListChanges::entry).toList());
    }

    private static EnsembleMember entry(long id) {
        return EnsembleMember.of(id, "host" + id, 2888, 3888);
    }

    /** Takes a step that concerns this machine, if there is one. */
    void step(Member machine) {
        if (cluster.byFiles) {
            editFile(machine);
        } else if (changesLeft > 0) {
            reconfigure(machine);
        }
    }

    /** Starts a machine. If it is not in service, its file gets the current voters and the machine itself. */
    void start(Member machine) {
        if (machine.file() == null) {
            SortedSet<Long> listed = new TreeSet<>(
                    cluster.byFiles ? target.voters() : cluster.history.quorum().voters());
            listed.add((long) machine.id);
            machine.writeFile(listOf(listed));
        }
        cluster.start(machine);
    }

    private void reconfigure(Member machine) {
        Member leader = cluster.leader();
        if (machine.file() == null) {
            start(machine);
        } else if (leader != null && !leader.zab().status().isReconfiguring()) {
            EnsembleConfig next = anyList(machine);
            // The server refuses a list that has no quorum of serving members.
            if (QuorumVerifier.of(next)
                    .isQuorum(id -> id == leader.id || leader.zab().status().servesFollower(id))) {
                changesLeft--;
                cluster.reconfigure(leader, next);
            }
        }
    }

    private EnsembleConfig anyList(Member voter) {
        List<EnsembleMember> entries = new ArrayList<>();
        for (Member machine : cluster.members()) {
            if (machine == voter || random.oneIn(2)) {
                entries.add(entry(machine.id));
            } else if (random.oneIn(4)) {
                entries.add(entry(machine.id).asObserver());
            }
        }
        return EnsembleConfig.of(entries);
    }

    private void editFile(Member machine) {
        boolean listed = target.isVoter(machine.id);
        if (listed && !target.equals(machine.file())) {
            machine.crash(false, random);
            machine.writeFile(target);
            cluster.start(machine);
        } else if (!listed && machine.file() != null && random.oneIn(4)) {
            machine.crash(false, random);
            machine.writeFile(null);
        } else if (changesLeft > 0 && isComplete()) {
            changesLeft--;
            target = nextFile();
        }
    }

    private boolean isComplete() {
        return cluster.history.quorum().voters().equals(target.voters())
                && target.voters().stream()
                        .map(cluster::member)
                        .allMatch(voter -> target.equals(voter.file()) && voter.disk.durableCurrentEpoch() > 0);
    }

    /**
     * Draws a list in which the voters that stay are a majority of both lists. Otherwise the new members, which have no
     * data, could form an ensemble on their own.
     */
    private EnsembleConfig nextFile() {
        while (true) {
            SortedSet<Long> next = anyList(random.of(cluster.members())).voters();
            long staying = next.stream().filter(target::isVoter).count();
            if (2 * staying > Math.max(next.size(), target.voters().size())) {
                return listOf(next);
            }
        }
    }
}
