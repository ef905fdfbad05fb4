package dev.baton.recipes.scheduler;

import static dev.baton.recipes.Seeds.SEEDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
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
 * Simulates several {@link JobMachine}s with random seeds. Clocks differ, writes have unknown outcomes, and instances
 * wait for permits, lose their locks during runs, crash and restart. No scheduled time may start two runs, and none may be skipped except
 * by the misfire policy.
 */
class JobMachineSimTest {
    private static final long EVERY = 10_000;

    /** Closing a job must not wait for a pending read, which can take a long time without a connection. */
    @Test
    void aJobThatOnlyReadsClosesAtOnce() {
        Instance instance = new Fleet(0, MisfirePolicy.RUN_ONCE).instances.get(0);
        instance.isClosed = true;
        instance.machine.stop();
        assertThat(instance.commands).containsExactly("read", "finished");
        instance.commands.clear();
        instance.machine.failed();
        instance.machine.seen(null, true, 1);
        assertThat(instance.commands).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(MisfirePolicy.class)
    void eachTimeStartsOneRunOnAllInstancesTogether(MisfirePolicy misfire) {
        int begun = 0;
        int abandoned = 0;
        int missed = 0;
        int refused = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            Fleet fleet = new Fleet(seed, misfire);
            fleet.shake(2_500);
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
        assertThat(missed > 0).isEqualTo(misfire == MisfirePolicy.SKIP);
    }

    @ParameterizedTest
    @EnumSource(MisfirePolicy.class)
    void aFixedDelayCountsFromTheEndOfTheLastRunOnAnyInstance(MisfirePolicy misfire) {
        int begun = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            Fleet fleet = new Fleet(
                    seed, JobSpec.ofFixedDelay("job", Duration.ofMillis(EVERY)).withMisfire(misfire));
            fleet.shake(500);
            begun += fleet.begun.size();
        }
        assertThat(begun).isGreaterThan(SEEDS);
    }

    /**
     * A request in flight to the ensemble. A read or a lock acquisition can fail; a write picks its own random faults.
     */
    private interface Request {
        void serve(boolean faults, boolean fails);
    }

    private static final class Instance {
        final String name;
        final long skew;
        JobMachine machine;
        final List<String> commands = new ArrayList<>();
        final Deque<Request> requests = new ArrayDeque<>();
        final Deque<Runnable> answers = new ArrayDeque<>();
        final List<JobRun> working = new ArrayList<>();
        final JobPermits permits = new JobPermits(1);
        final Runnable onPermit = () -> answers.add(() -> machine.permitted());
        final Runnable otherJob = () -> {};
        long wakeAt = Long.MAX_VALUE;
        long token;
        int version;
        boolean isClosed;

        Instance(String name, long skew) {
            this.name = name;
            this.skew = skew;
        }
    }

    private static final class Fleet {
        final Random random;
        final long seed;
        final JobSpec spec;
        final MisfirePolicy misfire;
        final List<Instance> instances = new ArrayList<>();
        final List<Long> begun = new ArrayList<>();
        long now = 1_000_000;
        long zxid;
        long holder;
        long newest;

        @Nullable
        JobState state;

        int version;
        int abandoned;
        int missed;
        int refused;

        Fleet(long seed, MisfirePolicy misfire) {
            this(seed, JobSpec.of("job", Duration.ofMillis(EVERY)).withMisfire(misfire));
        }

        Fleet(long seed, JobSpec spec) {
            this.spec = spec;
            this.seed = seed;
            this.random = new Random(seed);
            this.misfire = spec.misfire();
            for (int i = 0; i < 3; i++) {
                Instance instance = new Instance("i" + i, random.nextInt(4_000) - 2_000);
                instances.add(instance);
                start(instance);
            }
        }

        private void start(Instance instance) {
            instance.machine = new JobMachine(spec, 5_000, instance.name, new Driver(instance));
            instance.machine.tick();
        }

        private final class Driver implements JobMachine.Commands {
            private final Instance instance;

            Driver(Instance instance) {
                this.instance = instance;
            }

            @Override
            public void read() {
                instance.commands.add("read");
                instance.requests.add((faults, fails) -> serveRead(instance, fails));
            }

            @Override
            public boolean takePermit() {
                return instance.permits.take(instance.onPermit);
            }

            @Override
            public void releasePermit() {
                instance.permits.release(instance.onPermit);
            }

            @Override
            public void waitingLong(Duration time) {}

            @Override
            public void tryLock() {
                instance.commands.add("tryLock");
                instance.requests.add((faults, fails) -> serveLock(instance, fails));
            }

            @Override
            public void write(JobState next) {
                instance.commands.add("write");
                instance.requests.add((faults, fails) -> commit(instance, instance.machine, next, faults));
            }

            @Override
            public void runTask(JobRun run) {
                instance.commands.add("runTask");
                require(!instance.permits.take(instance.otherJob), "runs beside another job", run);
                instance.permits.release(instance.otherJob);
                require(instance.permits.take(instance.onPermit), "runs without a permit", run);
                require(instance.working.size() < 3, "works too much", run);
                instance.working.add(run);
            }

            @Override
            public void unlock() {
                instance.commands.add("unlock");
                release(instance);
            }

            @Override
            public void waitFor(long millis) {
                instance.commands.add("waitFor");
                instance.wakeAt = now + millis;
            }

            @Override
            public void backOff() {
                waitFor(250);
            }

            @Override
            public void recorded(JobState written) {}

            @Override
            public void rewinding(Instant from, Instant to) {
                require(false, "rewinds although all clocks are nearly right", from);
            }

            @Override
            public void finished() {
                instance.commands.add("finished");
                require(instance.isClosed, "finishes although it is not closed", instance.name);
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
                    case 3 -> {
                        if (random.nextInt(3) == 0) {
                            instance.permits.take(instance.otherJob);
                        } else {
                            instance.permits.release(instance.otherJob);
                        }
                    }
                    default -> progress(instance, true);
                }
            }
        }

        /** Advances an instance by one step. Returns false if it is waiting. */
        private boolean progress(Instance instance, boolean faults) {
            if (!instance.answers.isEmpty()) {
                instance.answers.poll().run();
            } else if (!instance.requests.isEmpty()) {
                instance.requests.poll().serve(faults, faults && random.nextInt(12) == 0);
            } else if (!instance.working.isEmpty()) {
                // A task that has lost its lock often hangs, so that it overlaps with the next run.
                if (!faults || instance.token != 0 || random.nextInt(12) == 0) {
                    work(instance);
                }
            } else if (instance.wakeAt <= now) {
                instance.wakeAt = Long.MAX_VALUE;
                instance.machine.tick();
            } else {
                return false;
            }
            return true;
        }

        private void serveRead(Instance instance, boolean fails) {
            JobMachine machine = instance.machine;
            if (fails) {
                answer(instance, machine, machine::failed);
                return;
            }
            JobState seen = state;
            int seenVersion = version;
            answer(instance, machine, () -> {
                instance.version = seenVersion;
                machine.seen(seen, true, now + instance.skew);
            });
        }

        private void serveLock(Instance instance, boolean fails) {
            JobMachine machine = instance.machine;
            if (fails) {
                answer(instance, machine, machine::failed);
            } else if (holder == 0) {
                holder = ++zxid;
                instance.token = holder;
                long token = holder;
                answer(instance, machine, () -> machine.locked(token, 0));
            } else {
                answer(instance, machine, machine::busy);
            }
        }

        private void answer(Instance instance, JobMachine machine, Runnable step) {
            instance.answers.add(() -> {
                if (instance.machine == machine) {
                    step.run();
                }
            });
        }

        private void commit(Instance instance, JobMachine machine, JobState next, boolean faults) {
            boolean arrives = !faults || random.nextInt(10) != 0;
            boolean answered = !faults || random.nextInt(10) != 0;
            boolean fits = instance.token != 0 && holder == instance.token && version == instance.version;
            if (arrives && fits) {
                written(instance, next);
                state = next;
                version++;
            }
            boolean known = arrives && fits && answered;
            answer(instance, machine, () -> {
                if (known) {
                    instance.version++;
                    machine.committed();
                } else {
                    machine.uncertain();
                }
            });
        }

        private void written(Instance instance, JobState next) {
            if (state == null) {
                return;
            }
            if (!next.history().isEmpty() && !next.history().equals(state.history())) {
                JobRun last = next.history().get(0);
                if (last.outcome() == JobOutcome.ABANDONED) {
                    abandoned++;
                }
                missed += last.outcome() == JobOutcome.MISSED ? 1 : 0;
            }
            JobRun run = next.running();
            if (run == null) {
                return;
            }
            long due = run.due().toEpochMilli();
            require(run.fencingToken() == holder, "begun without the lock", run);
            require(due <= now + instance.skew, "too early", run);
            require(!begun.contains(due), "begun twice", run);
            if (!begun.isEmpty()) {
                long last = begun.get(begun.size() - 1);
                require(due > last, "out of order", run);
                if (spec.hasFixedDelay()) {
                    long ended = next.history().get(0).ended().toEpochMilli();
                    require(due >= ended + EVERY, "no pause after " + ended, run);
                    require(due == Math.max(ended, state.cursorMillis()) + EVERY, "too long after " + ended, run);
                } else if (misfire == MisfirePolicy.RUN_ALL) {
                    require(due == last + EVERY, "left out since " + last, run);
                }
            }
            begun.add(due);
        }

        /** Makes a task write with its fencing token, and sometimes finish. */
        private void work(Instance instance) {
            JobRun run = instance.working.get(0);
            if (run.fencingToken() < newest) {
                refused++;
                require(holder != run.fencingToken(), "refused although it holds", run);
            }
            newest = Math.max(newest, run.fencingToken());
            if (random.nextInt(3) == 0) {
                instance.working.remove(0);
                JobOutcome outcome = random.nextBoolean() ? JobOutcome.DONE : JobOutcome.FAILED;
                instance.machine.ran(outcome, "", "", now + instance.skew);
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
                instance.permits.release(instance.onPermit);
                instance.requests.clear();
                instance.answers.clear();
                instance.working.clear();
                instance.wakeAt = Long.MAX_VALUE;
                start(instance);
            }
        }

        void settle() {
            instances.forEach(instance -> instance.permits.release(instance.otherJob));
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
                for (Instance instance : instances) {
                    boolean free = instance.permits.take(instance.otherJob);
                    require(free || instance.token != 0, "rests with a permit", instance.machine);
                    instance.permits.release(instance.otherJob);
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
