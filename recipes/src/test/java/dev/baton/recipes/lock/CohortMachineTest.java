package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

class CohortMachineTest {
    private static final Throwable REFUSAL = new IllegalStateException("refused");

    private final List<String> out = new ArrayList<>();
    private final CohortMachine<Long> machine = new CohortMachine<>(
            2, new Recorder((command, contender) -> out.add(contender < 0 ? command : command + " " + contender)));

    /** Passes the name of each command to a consumer, together with its contender or -1 if it has none. */
    private record Recorder(BiConsumer<String, Long> commands) implements CohortMachine.Commands<Long> {
        @Override
        public void acquire(Long first) {
            commands.accept("acquire", first);
        }

        @Override
        public void cancel() {
            commands.accept("cancel", -1L);
        }

        @Override
        public void release() {
            commands.accept("release", -1L);
        }

        @Override
        public void grant(Long contender) {
            commands.accept("grant", contender);
        }

        @Override
        public void refuse(Long contender, Throwable error) {
            commands.accept("refuse", contender);
        }
    }

    @Test
    void releasesTheLockAfterTheLastHandOver() {
        for (long contender = 0; contender < 5; contender++) {
            machine.join(contender);
        }
        machine.granted();
        machine.leave(0L);
        machine.leave(1L);
        machine.leave(2L);
        assertThat(out).containsExactly("acquire 0", "grant 0", "grant 1", "grant 2", "release", "acquire 3");
    }

    @Test
    void releasesTheLockAfterARecall() {
        for (long contender = 0; contender < 3; contender++) {
            machine.join(contender);
        }
        machine.granted();
        machine.recall();
        machine.leave(0L);
        machine.granted();
        machine.leave(1L);
        assertThat(out).containsExactly("acquire 0", "grant 0", "release", "acquire 1", "grant 1", "grant 2");
    }

    @Test
    void aFailedAcquisitionFailsAllContenders() {
        machine.join(1L);
        machine.join(2L);
        machine.refused(REFUSAL);
        assertThat(out).containsExactly("acquire 1", "refuse 1", "refuse 2");
    }

    /** Tests every order of three contenders' calls and of the ensemble's results. */
    @Test
    void everyOrder() {
        Set<String> seen = new HashSet<>();
        Deque<List<String>> open = new ArrayDeque<>();
        open.add(List.of());
        while (!open.isEmpty()) {
            List<String> history = open.poll();
            World world = World.after(history);
            if (seen.add(world.toString())) {
                World.after(history).settles();
                for (String fact : world.possible()) {
                    List<String> longer = new ArrayList<>(history);
                    longer.add(fact);
                    open.add(longer);
                }
            }
        }
        assertThat(seen).hasSizeGreaterThan(100);
    }

    /** A model of three contenders that each join and leave once, and of the remote lock. */
    private static final class World {
        private final CohortMachine<Long> machine = new CohortMachine<>(1, new Recorder(this::execute));
        private final List<String> history = new ArrayList<>();
        private final Set<Long> joined = new HashSet<>();
        private final Set<Long> left = new HashSet<>();
        private boolean acquiring;
        private boolean remote;
        private boolean recalled;
        private long holder = -1;

        static World after(List<String> facts) {
            World world = new World();
            facts.forEach(world::tell);
            return world;
        }

        List<String> possible() {
            List<String> facts = new ArrayList<>();
            for (long contender = 0; contender < 3; contender++) {
                if (!joined.contains(contender)) {
                    facts.add("join " + contender);
                } else if (!left.contains(contender)) {
                    facts.add("leave " + contender);
                }
            }
            if (acquiring) {
                facts.add("granted -");
                facts.add("refused -");
            }
            if (remote) {
                facts.add("lost -");
                facts.add("recall -");
            }
            return facts;
        }

        void tell(String text) {
            history.add(text);
            String[] fact = text.split(" ");
            long contender = fact[1].equals("-") ? -1 : Long.parseLong(fact[1]);
            switch (fact[0]) {
                case "join" -> {
                    joined.add(contender);
                    machine.join(contender);
                }
                case "leave" -> {
                    left.add(contender);
                    holder = holder == contender ? -1 : holder;
                    machine.leave(contender);
                }
                case "granted" -> {
                    acquiring = false;
                    remote = true;
                    recalled = false;
                    machine.granted();
                }
                case "recall" -> {
                    recalled = true;
                    machine.recall();
                }
                case "refused" -> {
                    acquiring = false;
                    machine.refused(REFUSAL);
                }
                case "lost" -> {
                    remote = false;
                    left.add(holder);
                    holder = -1;
                    machine.lost();
                }
                default -> throw new IllegalArgumentException(text);
            }
        }

        private void execute(String command, long contender) {
            switch (command) {
                case "acquire" -> {
                    assertThat(acquiring || remote).as("%s", history).isFalse();
                    acquiring = true;
                }
                case "release" -> {
                    assertThat(remote && holder == -1).as("%s", history).isTrue();
                    remote = false;
                }
                case "grant" -> {
                    assertThat(remote && holder == -1 && !recalled)
                            .as("%s", history)
                            .isTrue();
                    assertThat(joined.contains(contender) && !left.contains(contender))
                            .as("%s", history)
                            .isTrue();
                    holder = contender;
                }
                case "refuse" -> left.add(contender);
                default -> assertThat(acquiring).as("%s", history).isTrue();
            }
        }

        /** Checks that each waiting contender gets the lock, and that no lock stays held. */
        void settles() {
            for (int i = 0; i < 30; i++) {
                if (holder != -1) {
                    tell("leave " + holder);
                } else if (acquiring) {
                    tell("granted -");
                }
            }
            assertThat(left.containsAll(joined)).as("%s %s", history, machine).isTrue();
            assertThat(acquiring || remote).as("%s %s", history, machine).isFalse();
        }

        @Override
        public String toString() {
            return machine + " " + joined + left + acquiring + remote + recalled + holder;
        }
    }
}
