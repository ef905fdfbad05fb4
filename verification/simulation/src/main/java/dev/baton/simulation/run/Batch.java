package dev.baton.simulation.run;

import dev.baton.simulation.check.Searches;
import dev.baton.simulation.context.Coverage;
import dev.baton.simulation.fault.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Runs many seeds on several cores. The runs are independent of each other. */
public final class Batch {
    private static final double NANOS_PER_HOUR = 3_600e9;

    /**
     * The results of a batch. Simulated time counts each seed once, even if it ran twice.
     *
     * @param runs number of runs; more than the seeds if some of them ran twice
     * @param wallNanos real time
     */
    public record Report(
            long seeds,
            long runs,
            long simulatedNanos,
            long steps,
            long decided,
            long epochs,
            Searches searches,
            long wallNanos,
            Coverage coverage,
            List<SimulationFailedError> failures) {
        public double simulatedHours() {
            return simulatedNanos / NANOS_PER_HOUR;
        }

        /** Returns the simulated time of all seeds, each counted once, divided by the elapsed real time. */
        public double speed() {
            return (double) simulatedNanos / wallNanos;
        }

        /** Returns the sum of this report and a later one. */
        public Report plus(Report other) {
            Coverage all = new Coverage();
            all.add(coverage);
            all.add(other.coverage);
            List<SimulationFailedError> failed = new ArrayList<>(failures);
            failed.addAll(other.failures);
            return new Report(
                    seeds + other.seeds,
                    runs + other.runs,
                    simulatedNanos + other.simulatedNanos,
                    steps + other.steps,
                    decided + other.decided,
                    epochs + other.epochs,
                    searches.plus(other.searches),
                    wallNanos + other.wallNanos,
                    all,
                    failed);
        }

        /** Returns a one-line summary. */
        public String summary() {
            return String.format(
                    "%d seeds, %d runs, %.1f simulated hours, %d steps, %d transactions, %d epochs, %s, %.1f s,"
                            + " %.0f x real time, %d failures",
                    seeds,
                    runs,
                    simulatedHours(),
                    steps,
                    decided,
                    epochs,
                    searches,
                    wallNanos / 1e9,
                    speed(),
                    failures.size());
        }
    }

    private final Mode mode;
    private final long firstSeed;
    private final long seedsMax;
    private final long twiceMax;
    private final boolean untilFailure;
    private final BooleanSupplier goesOn;

    private final AtomicLong next = new AtomicLong();
    private final Coverage coverage = new Coverage();
    private final List<SimulationFailedError> failures = new ArrayList<>();
    private long seeds;
    private long runs;
    private long simulatedNanos;
    private long steps;
    private long decided;
    private long epochs;
    private Searches searches = Searches.NONE;

    /**
     * @param twiceMax how many seeds, counting from the first, are run twice to check that they are deterministic
     * @param untilFailure whether to stop at the first failure
     * @param goesOn returns whether to start another seed
     */
    public Batch(
            Mode mode, long firstSeed, long seedsMax, long twiceMax, boolean untilFailure, BooleanSupplier goesOn) {
        this.mode = mode;
        this.firstSeed = firstSeed;
        this.seedsMax = seedsMax;
        this.twiceMax = twiceMax;
        this.untilFailure = untilFailure;
        this.goesOn = goesOn;
    }

    /** Runs the seeds, and returns when all workers have stopped. */
    public Report run(int workers) throws InterruptedException {
        long begun = System.nanoTime();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < workers; i++) {
            Thread thread = new Thread(this::work, "simulation-" + i);
            thread.start();
            threads.add(thread);
        }
        for (Thread thread : threads) {
            thread.join();
        }
        long took = System.nanoTime() - begun;
        return new Report(
                seeds, runs, simulatedNanos, steps, decided, epochs, searches, took, coverage, List.copyOf(failures));
    }

    private void work() {
        while (goesOn.getAsBoolean() && !(untilFailure && hasFailed())) {
            long index = next.getAndIncrement();
            if (index >= seedsMax) {
                return;
            }
            one(firstSeed + index, index < twiceMax);
        }
    }

    private void one(long seed, boolean twice) {
        List<Fault> faults = Simulation.faultsOf(seed, mode);
        try {
            Simulation.Result result = mode.run(seed, faults, false);
            if (twice) {
                Simulation.Result again = mode.run(seed, faults, false);
                if (!again.isSameAs(result)) {
                    throw new SimulationFailedError(
                            seed,
                            mode,
                            result.steps(),
                            result.nanos(),
                            faults,
                            new IllegalStateException("two runs of the same seed differ: " + result + " and " + again));
                }
            }
            add(result, twice);
        } catch (SimulationFailedError e) {
            add(e);
        }
    }

    private synchronized void add(Simulation.Result result, boolean twice) {
        seeds++;
        runs += twice ? 2 : 1;
        simulatedNanos += result.nanos();
        steps += result.steps();
        decided += result.decided();
        epochs += result.epochs();
        searches = searches.plus(result.searches());
        coverage.add(result.coverage());
    }

    private synchronized boolean hasFailed() {
        return !failures.isEmpty();
    }

    private synchronized void add(SimulationFailedError failure) {
        seeds++;
        failures.add(failure);
    }
}
