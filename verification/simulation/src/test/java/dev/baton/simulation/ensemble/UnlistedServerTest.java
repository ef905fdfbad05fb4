package dev.baton.simulation.ensemble;

import static dev.baton.simulation.ensemble.Ensemble.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.zab.PeerVersion;
import dev.baton.server.zab.ZabConfig;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.Exists;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a fourth server whose file has the entries of three members and one for itself. */
class UnlistedServerTest {
    private static final String REFUSAL = "this member stays out of the ensemble and takes none of its data";

    private Ensemble ensemble;
    private boolean joinsUnlisted;

    private void start(UnaryOperator<ZabConfig> change) {
        ensemble = Ensemble.started(
                1,
                3,
                0,
                config -> config.withEnsemble(change.apply(config.ensemble().withJoinsUnlisted(joinsUnlisted))));
        ensemble.ok(ensemble.open(ensemble.leader()), ScriptedClient.create("/secret", 0));
    }

    private static EnsembleConfig listOfFour(boolean asVoter) {
        return EnsembleConfig.of(LongStream.rangeClosed(1, 4)
                .mapToObj(id -> Ensemble.entry(id, id < 4 || asVoter))
                .toList());
    }

    private void assertHasTheData(SimServer server) {
        ensemble.awaitEqual();
        ensemble.ok(ensemble.open(server), new Exists.Request("/secret", false));
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void itGetsNoDataAndNamesTheOption(boolean asVoter, boolean apache) {
        start(zab -> apache && zab.self() < 4 ? zab.withPeerVersion(PeerVersion.APACHE) : zab);
        long epoch = ensemble.leader().stats().epoch();

        SimServer stranger = ensemble.join(asVoter);
        stranger.expectError(REFUSAL);
        ensemble.run(10 * SECOND);
        assertThat(ensemble.leader().stats().epoch()).isEqualTo(epoch);
        ensemble.leader().crash();
        ensemble.run(10 * SECOND);

        ensemble.ok(ensemble.open(ensemble.leader()), new Exists.Request("/secret", false));
        assertThat(stranger.isServing()).isFalse();
        assertThat(stranger.stored().ordered().lastZxid()).isZero();
        assertThat(ensemble.events(stranger, "ensembleProblem[ERROR"))
                .isNotEmpty()
                .allMatch(line -> line.contains("no entry server.4") && line.contains("joinUnlisted=true"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void itJoinsWithTheOptionAndNeedsItNoMoreOnceItHasData(boolean asVoter) {
        start(zab -> zab);
        joinsUnlisted = true;
        SimServer joiner = ensemble.join(asVoter);
        assertHasTheData(joiner);

        joiner.crash();
        ensemble.editZab(joiner, zab -> zab.withJoinsUnlisted(false));
        joiner.start();

        assertHasTheData(joiner);
    }

    /** The operator has begun with the old members, and has not reached the leader yet. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void itJoinsAsSoonAsOneMemberListsIt(boolean asVoter) {
        start(zab -> zab);
        SimServer joiner = ensemble.join(asVoter);
        joiner.expectError(REFUSAL);
        ensemble.run(5 * SECOND);

        SimServer follower = ensemble.follower();
        follower.crash();
        ensemble.editConfigFile(follower, listOfFour(asVoter));
        follower.start();

        assertHasTheData(joiner);
    }

    @Test
    void itGetsNoDataAlthoughItHasLedAnEmptyEnsembleOfItsOwn() {
        start(zab -> zab);
        SimServer stranger = ensemble.join(true);
        stranger.expectError(REFUSAL);
        stranger.crash();
        ensemble.allowFork();
        ensemble.editConfigFile(stranger, EnsembleConfig.of(List.of(Ensemble.entry(4, true))));
        stranger.start();
        ensemble.await("its own ensemble", stranger::isServing);

        stranger.crash();
        ensemble.resetConfigFile(stranger);
        stranger.start();
        ensemble.run(10 * SECOND);

        assertThat(stranger.stored().ordered().lastZxid()).isZero();
    }

    @Test
    void twoStrangersThatListEachOtherGetNoData() {
        start(zab -> zab.self() < 4
                ? zab
                : zab.withEnsembleConfig(EnsembleConfig.of(LongStream.rangeClosed(1, 5)
                        .mapToObj(id -> Ensemble.entry(id, true))
                        .toList())));

        SimServer first = ensemble.join(true);
        SimServer second = ensemble.join(true);
        first.expectError(REFUSAL);
        second.expectError(REFUSAL);
        ensemble.run(10 * SECOND);

        assertThat(first.stored().ordered().lastZxid()).isZero();
        assertThat(second.stored().ordered().lastZxid()).isZero();
    }
}
