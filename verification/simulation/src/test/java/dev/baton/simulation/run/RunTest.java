package dev.baton.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.fault.Fault;
import dev.baton.simulation.fault.FaultKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a run depends only on its seed and its schedule, and that a failure can be repeated. */
class RunTest {
    private static final long SEED = 4_711;

    @Test
    @Tag("extended") // every build already checks determinism in SimulationTest
    void onlyTheSameSeedWithTheSameFaultsIsTheSameRun() {
        List<Fault> faults = Simulation.faultsOf(SEED);
        Simulation.Result first = new Simulation(SEED, faults, false).run();
        Simulation.Result second = new Simulation(SEED, faults, false).run();
        assertThat(second.isSameAs(first)).isTrue();
        assertThat(first.decided()).isPositive();
        assertThat(new Simulation(SEED, faults.subList(1, faults.size()), false)
                        .run()
                        .isSameAs(first))
                .isFalse();
        assertThat(new Simulation(SEED + 1, Simulation.faultsOf(SEED + 1), false)
                        .run()
                        .isSameAs(first))
                .isFalse();
    }

    @Test
    void aScheduleIsAWordAndBack() {
        List<Fault> faults = Simulation.faultsOf(SEED);
        assertThat(faults).isNotEmpty();
        assertThat(Fault.parse(Fault.format(faults))).isEqualTo(faults);
        assertThat(Fault.parse(Fault.format(List.of()))).isEmpty();
        assertThatThrownBy(() -> Fault.parse("12:CRASH:1")).isInstanceOf(IllegalArgumentException.class);
    }

    /**
     * The epochs in this run have a hundred transactions and are shorter than the session timeout. A dead client's
     * ephemeral znodes must be deleted all the same.
     */
    @Test
    @Tag("extended")
    void whatADeadClientHasIsFreeInTheEndAlthoughEpochsAreShort() {
        List<Fault> faults = Fault.parse("262000:CLIENT_CRASH:103:1:1000:1,"
                + "263000:CLIENT_CRASH:104:1:1000:1,264000:CLIENT_CRASH:105:1:1000:1");
        Simulation.Result result = new Simulation(186_736, faults, false).run();
        assertThat(result.decided()).isGreaterThan(500);
        assertThat(result.decided() / result.epochs()).isLessThanOrEqualTo(100);
    }

    /**
     * After a lost reply, two barrier phases complete before the participant can check whether its arrival has
     * counted. It finds no trace of its phase, but must not arrive a second time.
     */
    @Test
    @Tag("extended")
    void anArrivalWhoseAnswerWasLostIsNotCountedTwice() {
        List<Fault> faults = Fault.parse("14373:SLOW_DISK:-1:3:6574:6,16603:COUP:3:1:1974:4");
        assertThat(new Simulation(1_495, faults, false).run().decided()).isPositive();
    }

    /**
     * A participant withdraws its arrival at the barrier, but the reply is lost. When the others then complete the
     * phase, it must not be counted as present.
     */
    @Test
    @Tag("extended")
    void aParticipantThatWithdrewIsNotCountedAsPresent() {
        List<Fault> faults =
                Fault.parse("64971:CRASH:3:2:8577:0,67370:VOTES_LOST:2:2:19085:22,69183:ISOLATE_OUT:1:2:28477:0,"
                        + "76680:SLOW_NETWORK:3:1:32362:18,77930:STALLED_OTHERS:3:4:4883:0,101497:LAGGARD:-1:1:3437:6,"
                        + "138456:ISOLATE_OUT:3:3:34688:0,159417:COUP:3:1:4006:10");
        assertThat(new Simulation(10_810, faults, false).run().decided()).isPositive();
    }

    @Test
    void programsSlowDownSoFarThatAnEpochOutlastsSessions() {
        SimOptions options = SimOptions.draw(186_736);
        assertThat(options.sessionMillis()).isEqualTo(30_000);
        assertThat(options.slowness(1e-9))
                .as("90 transactions in three timeouts fit into an epoch")
                .isEqualTo(1);
        assertThat(options.slowness(5e-9))
                .as("450 transactions in three timeouts need five epochs")
                .isEqualTo(5);
    }

    @Test
    void theShrinkerLeavesWhatIsNeeded() {
        List<Fault> faults = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            faults.add(new Fault(i, FaultKind.CRASH, 1, 0, 1, 0));
        }
        SimulationFailedError first = failure(faults);
        SimulationFailedError smallest = new Shrinker(RunTest::failsWithBoth, 1_000).smallest(first);
        assertThat(smallest.faults()).containsExactly(faults.get(7), faults.get(41));
        assertThat(smallest.replay()).contains("--seed 1 ").contains("7:CRASH:1:0:1:0,41:CRASH:1:0:1:0");
    }

    @Test
    void theShrinkerStopsWhenItsRunsAreUsed() {
        List<Fault> faults = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            faults.add(new Fault(i, FaultKind.CRASH, 1, 0, 1, 0));
        }
        SimulationFailedError smallest = new Shrinker(RunTest::failsWithBoth, 3).smallest(failure(faults));
        assertThat(smallest.faults()).contains(faults.get(7), faults.get(41)).hasSizeGreaterThan(2);
    }

    /** Simulates a bug that only the combination of two faults triggers. */
    private static @Nullable SimulationFailedError failsWithBoth(List<Fault> faults) {
        boolean both = faults.stream().anyMatch(fault -> fault.atMillis() == 7)
                && faults.stream().anyMatch(fault -> fault.atMillis() == 41);
        return both ? failure(faults) : null;
    }

    private static SimulationFailedError failure(List<Fault> faults) {
        return new SimulationFailedError(1, Mode.BATON, 2, 3, faults, new ViolationError("I0", "made up"));
    }
}
