package dev.baton.recipes.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.recipes.internal.statemachine.ElectionMachine.Input;
import dev.baton.recipes.internal.statemachine.ElectionMachine.Output;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ElectionMachineTest {
    private final ElectionMachine machine = new ElectionMachine();

    @Test
    void leadsUntilItIsStopped() {
        assertThat(tell(Input.START)).containsExactly(Output.CONTEND);
        assertThat(tell(Input.ADMITTED)).containsExactly(Output.ANNOUNCE);
        assertThat(machine.isLeading()).isTrue();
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

    /** The rejection was under way when the run was withdrawn, and no other input reports its end. */
    @Test
    void takesPartAgainAfterALateRejection() {
        tell(Input.START);
        assertThat(tell(Input.UNHEALTHY)).containsExactly(Output.WITHDRAW);
        assertThat(tell(Input.REFUSED)).isEmpty();
        assertThat(tell(Input.HEALTHY)).containsExactly(Output.CONTEND);
    }

    private List<Output> tell(Input input) {
        List<Output> out = new ArrayList<>();
        machine.step(input, out);
        return out;
    }

    /**
     * Tests every order of inputs. No run begins while another one is alive. The machine announces and ends
     * leaderships in turn. A healthy participant without a cooldown leads in the end.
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
        private final ElectionMachine machine = new ElectionMachine();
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
                        // the loss is reported before the end of the run
                        tell(Input.LOST);
                    }
                    attempt = false;
                    admitted = false;
                    ended = false;
                }
                case PAUSE_OVER -> pausing = false;
                case STOP -> stopped = true;
                case START, HEALTHY, UNHEALTHY, REVOCATION_REQUESTED -> {
                    // the driver has no state for this
                }
            }
            List<Output> out = new ArrayList<>();
            machine.step(input, out);
            out.forEach(this::execute);
            assertThat(machine.isLeading()).as("%s", history).isEqualTo(announced);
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

        /** Checks that the participant leads if it can, when nothing is under way any more. */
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
