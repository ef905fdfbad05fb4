package dev.baton.recipes.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectionMachineTest {
    /** The events of the state machine as values, so that a test can enumerate their orders. */
    private enum Input {
        START,
        STOP,
        HEALTHY,
        UNHEALTHY,
        RESIGN,
        COOLED_DOWN,
        ADMITTED,
        REVOCATION_REQUESTED,
        LOST,
        FINISHED,
        REFUSED,
        PAUSE_OVER
    }

    private enum Output {
        CONTEND,
        ANNOUNCE,
        END,
        WITHDRAW,
        PAUSE
    }

    /** A state machine that records its commands in a list. */
    private static final class Recorder implements ElectionMachine.Commands {
        private final ElectionMachine machine = new ElectionMachine(this);
        private final List<Output> out = new ArrayList<>();
        private final List<EndReason> reasons = new ArrayList<>();

        List<Output> tell(Input input) {
            out.clear();
            switch (input) {
                case START -> machine.start();
                case STOP -> machine.stop(EndReason.CLOSED);
                case HEALTHY -> machine.healthChecked(true);
                case UNHEALTHY -> machine.healthChecked(false);
                case RESIGN -> machine.resign(EndReason.RESIGNED);
                case COOLED_DOWN -> machine.cooledDown();
                case ADMITTED -> machine.admitted();
                case REVOCATION_REQUESTED -> machine.revocationRequested();
                case LOST -> machine.lost(EndReason.SESSION_LOST);
                case FINISHED -> machine.finished();
                case REFUSED -> machine.refused();
                case PAUSE_OVER -> machine.backoffElapsed();
            }
            return List.copyOf(out);
        }

        @Override
        public void contend() {
            out.add(Output.CONTEND);
        }

        @Override
        public void announce() {
            out.add(Output.ANNOUNCE);
        }

        @Override
        public void withdraw() {
            out.add(Output.WITHDRAW);
        }

        @Override
        public void pause() {
            out.add(Output.PAUSE);
        }

        @Override
        public void end(EndReason reason) {
            out.add(Output.END);
            reasons.add(reason);
        }
    }

    private final Recorder recorder = new Recorder();
    private final ElectionMachine machine = recorder.machine;

    @ParameterizedTest
    @CsvSource({
        "STOP, CLOSED",
        "UNHEALTHY, UNHEALTHY",
        "RESIGN, RESIGNED",
        "REVOCATION_REQUESTED, PREEMPTED",
        "LOST, SESSION_LOST"
    })
    void namesWhyALeadershipEnds(Input input, EndReason reason) {
        tell(Input.START);
        tell(Input.ADMITTED);
        tell(input);
        assertThat(recorder.reasons).containsExactly(reason);
    }

    @Test
    void leadsUntilItIsStopped() {
        assertThat(tell(Input.START)).containsExactly(Output.CONTEND);
        assertThat(tell(Input.ADMITTED)).containsExactly(Output.ANNOUNCE);
        assertThat(tell(Input.STOP)).containsExactly(Output.END, Output.WITHDRAW);
        assertThat(tell(Input.FINISHED)).isEmpty();
        assertThat(tell(Input.START)).isEmpty();
    }

    @Test
    void takesPartAgainAfterALossWhenItsNodeIsGone() {
        tell(Input.START);
        tell(Input.ADMITTED);
        assertThat(tell(Input.LOST)).containsExactly(Output.END);
        assertThat(tell(Input.FINISHED)).containsExactly(Output.CONTEND);
    }

    @Test
    void coolsDownAfterAResignation() {
        tell(Input.START);
        tell(Input.ADMITTED);
        assertThat(tell(Input.RESIGN)).containsExactly(Output.END, Output.WITHDRAW);
        assertThat(tell(Input.FINISHED)).isEmpty();
        assertThat(tell(Input.COOLED_DOWN)).containsExactly(Output.CONTEND);
        assertThat(tell(Input.RESIGN))
                .as("who does not lead has nothing to resign")
                .isEmpty();
    }

    @Test
    void doesNotLeadWhileUnhealthy() {
        tell(Input.UNHEALTHY);
        assertThat(tell(Input.START)).isEmpty();
        assertThat(tell(Input.HEALTHY)).containsExactly(Output.CONTEND);
        assertThat(tell(Input.UNHEALTHY)).containsExactly(Output.WITHDRAW);
        assertThat(tell(Input.ADMITTED)).as("too late").isEmpty();
        assertThat(tell(Input.HEALTHY)).isEmpty();
        assertThat(tell(Input.FINISHED)).containsExactly(Output.CONTEND);
    }

    @Test
    void leavesAfterARequestForRevocation() {
        tell(Input.START);
        tell(Input.ADMITTED);
        assertThat(tell(Input.REVOCATION_REQUESTED)).containsExactly(Output.END, Output.WITHDRAW);
    }

    @Test
    void triesAgainAfterARejection() {
        tell(Input.START);
        assertThat(tell(Input.REFUSED)).containsExactly(Output.PAUSE);
        assertThat(tell(Input.FINISHED)).isEmpty();
        assertThat(tell(Input.PAUSE_OVER)).containsExactly(Output.CONTEND);
    }

    /**
     * A participant must rejoin the election even if the server's rejection arrives after it has withdrawn. In that
     * case the rejection is the only input that reports the end of its attempt.
     */
    @Test
    void takesPartAgainAfterALateRejection() {
        tell(Input.START);
        assertThat(tell(Input.UNHEALTHY)).containsExactly(Output.WITHDRAW);
        assertThat(tell(Input.REFUSED)).isEmpty();
        assertThat(tell(Input.HEALTHY)).containsExactly(Output.CONTEND);
    }

    private List<Output> tell(Input input) {
        return recorder.tell(input);
    }

    /**
     * Tests every order of inputs. No attempt starts while another is active, leaderships are announced and ended
     * alternately, and a healthy participant without a cooldown eventually leads.
     */
    @Test
    void everyOrderOfInputs() {
        Set<String> seen = new HashSet<>();
        Deque<List<Input>> open = new ArrayDeque<>();
        open.add(List.of());
        while (!open.isEmpty()) {
            List<Input> history = open.poll();
            World world = World.after(history);
            if (seen.add(world.toString())) {
                World.after(history).settles();
                for (Input input : Input.values()) {
                    if (world.possible(input)) {
                        List<Input> longer = new ArrayList<>(history);
                        longer.add(input);
                        open.add(longer);
                    }
                }
            }
        }
        assertThat(seen).hasSizeGreaterThan(25);
    }

    /** A participant, and the state of its driver. */
    private static final class World {
        private final Recorder recorder = new Recorder();
        private final ElectionMachine machine = recorder.machine;
        private final List<Input> history = new ArrayList<>();
        private boolean attempt;
        private boolean admitted;
        private boolean ended;
        private boolean announced;
        private boolean pausing;
        private boolean cooling;
        private boolean stopped;

        static World after(List<Input> inputs) {
            World world = new World();
            inputs.forEach(world::tell);
            return world;
        }

        boolean possible(Input input) {
            return switch (input) {
                case START, STOP, HEALTHY, UNHEALTHY, RESIGN -> true;
                case COOLED_DOWN -> cooling;
                case ADMITTED -> attempt && !admitted && !ended;
                case REVOCATION_REQUESTED -> admitted && !ended;
                case LOST -> admitted && !ended;
                case FINISHED -> attempt;
                case REFUSED -> attempt && !admitted;
                case PAUSE_OVER -> pausing;
            };
        }

        void tell(Input input) {
            history.add(input);
            switch (input) {
                case ADMITTED -> admitted = true;
                case LOST -> ended = true;
                case RESIGN -> cooling |= announced;
                case COOLED_DOWN -> cooling = false;
                case FINISHED, REFUSED -> {
                    if (announced) {
                        // The driver reports the loss before it reports that the attempt has finished.
                        tell(Input.LOST);
                    }
                    attempt = false;
                    admitted = false;
                    ended = false;
                }
                case PAUSE_OVER -> pausing = false;
                case STOP -> stopped = true;
                case START, HEALTHY, UNHEALTHY, REVOCATION_REQUESTED -> {
                    // These inputs do not change the driver's state.
                }
            }
            recorder.tell(input).forEach(this::execute);
        }

        private void execute(Output output) {
            switch (output) {
                case CONTEND -> {
                    assertThat(attempt || pausing || stopped).as("%s", history).isFalse();
                    attempt = true;
                }
                case ANNOUNCE -> {
                    assertThat(announced || !admitted || ended)
                            .as("%s", history)
                            .isFalse();
                    announced = true;
                }
                case END -> {
                    assertThat(announced).as("%s", history).isTrue();
                    announced = false;
                }
                case WITHDRAW -> {
                    assertThat(attempt).as("%s", history).isTrue();
                    assertThat(announced).as("%s", history).isFalse();
                    ended = true;
                }
                case PAUSE -> pausing = true;
            }
        }

        /** Checks that, once nothing is in flight, the participant leads if it is able to. */
        void settles() {
            tell(Input.START);
            tell(Input.HEALTHY);
            for (int i = 0; i < 8 && !announced; i++) {
                if (cooling) {
                    tell(Input.COOLED_DOWN);
                } else if (pausing) {
                    tell(Input.PAUSE_OVER);

                } else if (attempt && (ended || admitted || stopped)) {
                    tell(Input.FINISHED);
                } else if (attempt) {
                    tell(Input.ADMITTED);
                }
            }
            assertThat(announced).as("%s", history).isEqualTo(!stopped);
        }

        @Override
        public String toString() {
            return machine + " " + attempt + admitted + ended + announced + pausing + cooling + stopped;
        }
    }
}
