package dev.baton.simulation.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.simulation.disk.DiskCopy;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.Reconfig;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the loss of a leader whose last proposal has reached only a voter that is being added. The election needs that
 * voter, and it supports no candidate that is behind it, so it has to lead.
 *
 * <p>An old voter that has not seen the new list must take the new leader's address from its votes.
 */
class NewVoterAheadTest {
    private static final long SYNC_LIMIT = 5 * Ensemble.TICK;

    @ParameterizedTest(name = "{0} of 2 followers list it, and its own entry has the host {1}")
    @CsvSource({"2, host4", "1, host4", "1, 0.0.0.0"})
    void aVoterThatIsAddedToTheFilesLeads(int informed, String ownHost) {
        Ensemble ensemble = Ensemble.started(
                1, 3, 0, config -> config.withEnsemble(config.ensemble().withJoinsUnlisted(true)));
        SimServer leader = ensemble.leader();
        // The better candidate comes first. With the old file, it would simply be elected under the old list.
        List<SimServer> followers = List.of(ensemble.follower(1), ensemble.follower(0));
        SimServer joiner = join(ensemble);
        for (SimServer follower : followers.subList(0, informed)) {
            follower.crash();
            ensemble.editConfigFile(follower, joiner.listInFile());
            follower.start();
            ensemble.awaitAllServing();
        }
        joiner.crash();
        ensemble.editConfigFile(
                joiner, EnsembleConfig.parse(joiner.listInFile().text().replace("host4", ownHost)));
        joiner.start();
        ensemble.awaitAllServing();
        ScriptedClient client = ensemble.open(leader);

        followers.forEach(follower -> ensemble.network().cut(leader, follower));
        propose(ensemble, client, ScriptedClient.create("/last", 0), List.of(joiner));
        leader.losePower();

        assertTakesOver(ensemble, joiner);
    }

    @ParameterizedTest(name = "{0} of 2 followers list it")
    @ValueSource(ints = {2, 1})
    void aVoterThatIsAddedByAnUncommittedReconfigLeads(int informed) {
        Ensemble ensemble = Ensemble.reconfigurable(1, 3, 0);
        SimServer leader = ensemble.leader();
        List<SimServer> followers = List.of(ensemble.follower(0), ensemble.follower(1));
        SimServer joiner = join(ensemble);
        ScriptedClient admin = ensemble.open(leader);
        ScriptedClient client = ensemble.open(leader);
        // Without their acknowledgments, the leader cannot commit the change.
        followers.forEach(follower -> ensemble.network().cut(follower, leader));
        followers.stream().skip(informed).forEach(follower -> ensemble.network().cut(leader, follower));
        propose(ensemble, admin, add(joiner), followers.subList(0, informed));

        followers.forEach(follower -> ensemble.network().cut(leader, follower));
        propose(ensemble, client, ScriptedClient.create("/last", 0), List.of(joiner));
        leader.losePower();

        assertTakesOver(ensemble, joiner);
    }

    @Test
    void theSecondVoterLeadsIfTheFirstHasLostItsLastProposal() {
        Ensemble ensemble = Ensemble.reconfigurable(1, 1, 0);
        SimServer first = ensemble.leader();
        SimServer joiner = join(ensemble);
        ScriptedClient admin = ensemble.open(first);
        ScriptedClient client = ensemble.open(first);
        ensemble.network().cut(joiner, first);
        propose(ensemble, admin, add(joiner), List.of(first, joiner));

        // A simulated power cut may keep bytes that were not synced, so the test restores the disk itself.
        DiskCopy synced = first.stored().copy(first.disk());
        propose(ensemble, client, ScriptedClient.create("/last", 0), List.of(joiner));
        first.losePower();
        first.replaceDisk(synced);
        ensemble.heal();
        first.start();

        assertTakesOver(ensemble, joiner);
    }

    private static SimServer join(Ensemble ensemble) {
        ensemble.ok(ensemble.open(ensemble.leader()), ScriptedClient.create("/first", 0));
        SimServer joiner = ensemble.join(true);
        ensemble.awaitEqual();
        return joiner;
    }

    private static Reconfig.Request add(SimServer joiner) {
        return new Reconfig.Request(Ensemble.entry(joiner.address(), true).toString(), null, null, -1);
    }

    /** Sends a write, and waits until these members have its proposal on disk. */
    private static void propose(Ensemble ensemble, ScriptedClient client, OpRequest write, List<SimServer> receivers) {
        long before = ensemble.leader().stored().ordered().lastZxid();
        client.send(write);
        ensemble.await(
                "the proposal",
                () -> receivers.stream().allMatch(member -> member.stored().durableZxid() > before));
    }

    private static void assertTakesOver(Ensemble ensemble, SimServer joiner) {
        long lostAt = ensemble.now();
        ensemble.await("the new voter leads", joiner::isLeader);
        ensemble.awaitAllServing();
        ScriptedClient client = ensemble.open(joiner);
        ensemble.ok(client, ScriptedClient.create("/after", 0));

        assertThat(ensemble.now() - lostAt).isLessThan(4 * SYNC_LIMIT);
        ensemble.ok(client, new Exists.Request("/last", false));
        assertThat(ensemble.historyChecker().quorum().voters()).contains((long) joiner.address());
    }
}
