package dev.baton.recipes.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.recipes.internal.statemachine.JobMachine.Act;
import dev.baton.recipes.internal.statemachine.JobMachine.Misfire;
import dev.baton.recipes.internal.statemachine.JobMachine.Outcome;
import dev.baton.recipes.internal.statemachine.JobMachine.Output;
import dev.baton.recipes.internal.statemachine.JobMachine.State;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Simulates several {@link JobMachine}s with random seeds. Clocks differ, writes have unknown outcomes, instances lose
 * their locks during runs, die and start again. No time starts two runs.
 * No time is skipped, except by the misfire policy.
 */
class JobMachineSimTest {
    private static final int SEEDS = Integer.getInteger("baton.recipes.seeds", 250);
    private static final long EVERY = 10_000;

    /** A read can take long without a connection, and the application must not wait for it. */
    @Test
    void aJobThatOnlyReadsClosesAtOnce() {
        JobMachine machine =
                new JobMachine(after -> after + 1_000, new JobMachine.Rules(Misfire.RUN_ONCE, 0, 10), "instance");
        List<JobMachine.Output> out = new ArrayList<>();
        machine.tick(out);
        machine.stop(out);
        assertThat(out)
                .extracting(JobMachine.Output::act)
                .containsExactly(JobMachine.Act.LOOK, JobMachine.Act.FINISHED);
        out.clear();
        machine.failed(out);
        machine.seen(null, 1, out);
        assertThat(out).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Misfire.class)
    void eachTimeStartsOneRunOnAllInstancesTogether(Misfire misfire) {
        int begun = 0;
        int abandoned = 0;
        int missed = 0;
        int refused = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            Fleet fleet = new Fleet(seed, misfire);
            fleet.shake(500);
            fleet.settle();
            begun += fleet.begun.size();
            abandoned += fleet.abandoned;
            missed += fleet.missed;
            refused += fleet.refused;
        }
        assertThat(begun).isGreaterThan(SEEDS * 10);
        assertThat(abandoned).isGreaterThan(SEEDS / 2);
        assertThat(refused)
                .as("rejected writes of instances that have lost their lock")
                .isPositive();
        assertThat(missed > 0).isEqualTo(misfire == Misfire.SKIP);
    }

    private static final class Instance {
        final String name;
        final long skew;
        JobMachine machine;
        final Deque<Output> requests = new ArrayDeque<>();
        final Deque<Runnable> answers = new ArrayDeque<>();
        final List<JobMachine.Run> working = new ArrayList<>();
        long wakeAt = Long.MAX_VALUE;
        long token;
        int version;

        Instance(String name, long skew, JobMachine machine) {
            this.name = name;
            this.skew = skew;
            this.machine = machine;
        }
    }

    private static final class Fleet {
        final Random random;
        final long seed;
        final Misfire misfire;
        final List<Instance> instances = new ArrayList<>();
        final List<Long> begun = new ArrayList<>();
        long now = 1_000_000;
        long zxid;
        long holder;
        long newest;

        @Nullable
        State state;

        int version;
        int abandoned;
        int missed;
        int refused;

        Fleet(long seed, Misfire misfire) {
            this.seed = seed;
            this.random = new Random(seed);
            this.misfire = misfire;
            for (int i = 0; i < 3; i++) {
                Instance instance = new Instance("i" + i, random.nextInt(4_000) - 2_000, newJob("i" + i));
                instances.add(instance);
                act(instance, instance.machine::tick);
            }
        }

        private JobMachine newJob(String name) {
            JobMachine.Rules rules = new JobMachine.Rules(misfire, 5_000, 20);
            return new JobMachine(time -> (Math.floorDiv(time, EVERY) + 1) * EVERY, rules, name);
        }

        interface Step {
            void take(List<Output> out);
        }

        private void act(Instance instance, Step step) {
            List<Output> out = new ArrayList<>();
            step.take(out);
            for (Output output : out) {
                switch (output.act()) {
                    case LOOK, LOCK, COMMIT -> instance.requests.add(output);
                    case UNLOCK -> release(instance);
                    case WAIT -> instance.wakeAt = now + output.millis();
                    case BACK_OFF -> instance.wakeAt = now + 250;
                    case RUN -> {
                        require(instance.working.size() < 3, "works too much", output);
                        instance.working.add(output.run());
                    }
                    case FINISHED -> throw new AssertionError("no instance is closed");
                }
            }
        }

        private void release(Instance instance) {
            if (holder == instance.token) {
                holder = 0;
            }
            instance.token = 0;
        }

        void shake(int moves) {
            for (int i = 0; i < moves; i++) {
                Instance instance = instances.get(random.nextInt(instances.size()));
                switch (random.nextInt(20)) {
                    case 0 -> loseLock(instance);
                    case 1 -> die(instance);
                    case 2 -> now += random.nextInt(40) == 0 ? 100_000 : random.nextInt(8_000);
                    default -> progress(instance, true);
                }
            }
        }

        /** Makes one step of an instance. Returns false if it waits. */
        private boolean progress(Instance instance, boolean faults) {
            if (!instance.answers.isEmpty()) {
                instance.answers.poll().run();
            } else if (!instance.requests.isEmpty()) {
                serve(instance, instance.requests.poll(), faults);
            } else if (!instance.working.isEmpty()) {
                work(instance);
            } else if (instance.wakeAt <= now) {
                instance.wakeAt = Long.MAX_VALUE;
                act(instance, instance.machine::tick);
            } else {
                return false;
            }
            return true;
        }

        private void serve(Instance instance, Output output, boolean faults) {
            JobMachine machine = instance.machine;
            if (faults && random.nextInt(12) == 0 && output.act() != Act.COMMIT) {
                answer(instance, machine, machine::failed);
                return;
            }
            switch (output.act()) {
                case LOOK -> {
                    State seen = state;
                    int seenVersion = version;
                    answer(instance, machine, out -> {
                        instance.version = seenVersion;
                        machine.seen(seen, now + instance.skew, out);
                    });
                }
                case LOCK -> {
                    if (holder == 0) {
                        holder = ++zxid;
                        instance.token = holder;
                        long token = holder;
                        answer(instance, machine, out -> machine.locked(token, out));
                    } else {
                        answer(instance, machine, machine::busy);
                    }
                }
                default -> commit(instance, machine, output.state(), faults);
            }
        }

        private void answer(Instance instance, JobMachine machine, Step step) {
            instance.answers.add(() -> {
                if (instance.machine == machine) {
                    act(instance, step);
                }
            });
        }

        private void commit(Instance instance, JobMachine machine, State next, boolean faults) {
            boolean arrives = !faults || random.nextInt(10) != 0;
            boolean answered = !faults || random.nextInt(10) != 0;
            boolean first = state == null && instance.token == 0 && next.running() == null;
            boolean held = instance.token != 0 && holder == instance.token && version == instance.version;
            boolean fits = first || (state != null && held);
            if (arrives && fits) {
                written(instance, next);
                state = next;
                version++;
            }
            boolean known = arrives && fits && answered;
            answer(instance, machine, out -> {
                if (known) {
                    instance.version++;
                    machine.committed(out);
                } else {
                    machine.uncertain(out);
                }
            });
        }

        private void written(Instance instance, State next) {
            if (state == null) {
                return;
            }
            if (!next.history().isEmpty() && !next.history().equals(state.history())) {
                JobMachine.Run last = next.history().get(0);
                if (last.outcome() == Outcome.ABANDONED) {
                    abandoned++;
                }
                missed += last.outcome() == Outcome.MISSED ? 1 : 0;
            }
            JobMachine.Run run = next.running();
            if (run == null) {
                return;
            }
            long due = run.dueMillis();
            require(run.fencingToken() == holder, "begun without the lock", run);
            require(due <= now + instance.skew, "too early", run);
            require(!begun.contains(due), "begun twice", run);
            if (!begun.isEmpty()) {
                long last = begun.get(begun.size() - 1);
                require(due > last, "out of order", run);
                if (misfire == Misfire.RUN_ALL) {
                    require(due == last + EVERY, "left out since " + last, run);
                }
            }
            begun.add(due);
        }

        /** Lets a task write with its fencing token, and sometimes ends it. */
        private void work(Instance instance) {
            JobMachine.Run run = instance.working.get(0);
            if (run.fencingToken() < newest) {
                refused++;
                require(holder != run.fencingToken(), "refused although it holds", run);
            }
            newest = Math.max(newest, run.fencingToken());
            if (random.nextInt(3) == 0) {
                instance.working.remove(0);
                Outcome outcome = random.nextBoolean() ? Outcome.DONE : Outcome.FAILED;
                act(instance, out -> instance.machine.ran(outcome, "", now + instance.skew, out));
            }
        }

        /** Takes the lock from an instance, which learns of it later. */
        private void loseLock(Instance instance) {
            if (instance.token != 0) {
                release(instance);
                answer(instance, instance.machine, instance.machine::lost);
            }
        }

        private void die(Instance instance) {
            if (random.nextInt(3) == 0) {
                release(instance);
                instance.requests.clear();
                instance.answers.clear();
                instance.working.clear();
                instance.wakeAt = Long.MAX_VALUE;
                instance.machine = newJob(instance.name);
                act(instance, instance.machine::tick);
            }
        }

        void settle() {
            long end = now + 20 * EVERY;
            while (now < end) {
                boolean moved = true;
                for (int i = 0; moved; i++) {
                    require(i < 10_000, "never comes to rest", instances.get(0).machine);
                    moved = false;
                    for (Instance instance : instances) {
                        moved |= progress(instance, false);
                    }
                }
                now += 500;
            }
            require(state != null && state.running() == null, "a run stays open", state);
            require(state.cursorMillis() > end - 3 * EVERY, "times are left out", state.cursorMillis());
        }

        private void require(boolean condition, String what, Object detail) {
            if (!condition) {
                throw new AssertionError("seed " + seed + " " + misfire + ": " + what + " " + detail + "\nbegun "
                        + begun + "\nstate " + state);
            }
        }
    }
}
