package dev.baton.simulation.run;

import dev.baton.simulation.check.Searches;
import dev.baton.simulation.fault.Fault;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs the simulator from the command line.
 *
 * <pre>
 * --mode M             baton (default), apache, liveness, routine, routine-apache or explorer; see {@link Mode}
 * --seeds N            how many seeds (100)
 * --from S             the first one (1)
 * --workers W          threads (one per core)
 * --seconds T          stop after so many seconds
 * --until-failure      stop at the first failure
 * --once               do not run each seed twice
 * --seed S             run this seed alone; print each step if --print is given
 * --faults LIST        use this schedule instead of the one of the seed
 * </pre>
 *
 * The exit code is 1 if a run failed, if no seed ran, if a long run has missed a coverage point, or if too many searches
 * for a linearization gave up. For a failure, the simulator prints the shrunk schedule and the command that repeats it.
 */
public final class SimulationMain {
    private static final int SHRINK_RUNS_MAX = 300;
    private static final int FAILURES_SHOWN = 3;
    private static final long COVERED_BY = 500;

    /** The number of seeds between two progress reports. */
    private static final long CHUNK = 100;

    private static final long EXPLORER_CHUNK = 10_000;

    private static final List<String> OPTIONS = List.of(
            "mode",
            "seed",
            "faults",
            "print",
            "seeds",
            "from",
            "seconds",
            "workers",
            "once",
            "until-failure",
            "no-shrink");

    private SimulationMain() {}

    /** Runs the command. See the class documentation for the arguments. */
    @SuppressWarnings("SystemOut")
    public static void main(String[] arguments) throws InterruptedException {
        Map<String, String> options = parse(arguments);
        boolean good = options.containsKey("seed") ? one(options) : many(options);
        if (!good) {
            System.exit(1);
        }
    }

    private static Map<String, String> parse(String[] arguments) {
        Map<String, String> options = new TreeMap<>();
        for (int i = 0; i < arguments.length; i++) {
            String name = arguments[i];
            if (!name.startsWith("--") || !OPTIONS.contains(name.substring(2))) {
                throw new IllegalArgumentException(
                        "Unknown option '" + name + "': expected one of --" + String.join(", --", OPTIONS));
            }
            boolean hasValue = i + 1 < arguments.length && !arguments[i + 1].startsWith("--");
            options.put(name.substring(2), hasValue ? arguments[++i] : "");
        }
        return options;
    }

    private static Mode mode(Map<String, String> options) {
        return Mode.parse(options.getOrDefault("mode", Mode.BATON.toString()));
    }

    private static long number(Map<String, String> options, String name, long otherwise) {
        String text = options.get(name);
        return text == null ? otherwise : Long.parseLong(text);
    }

    @SuppressWarnings("SystemOut")
    private static boolean one(Map<String, String> options) {
        long seed = number(options, "seed", 0);
        String given = options.get("faults");
        List<Fault> faults = given == null ? Simulation.faultsOf(seed, mode(options)) : Fault.parse(given);
        try {
            Simulation.Result result = mode(options).run(seed, faults, options.containsKey("print"));
            System.out.println("seed " + seed + ": " + result);
            return areDecided(result.searches());
        } catch (SimulationFailedError e) {
            tell(e, !options.containsKey("print") && !options.containsKey("no-shrink"));
            return false;
        }
    }

    @SuppressWarnings("SystemOut")
    private static boolean many(Map<String, String> options) throws InterruptedException {
        long seeds = number(options, "seeds", 100);
        int workers = (int) number(options, "workers", Runtime.getRuntime().availableProcessors());
        long deadline = System.nanoTime() + number(options, "seconds", Integer.MAX_VALUE) * 1_000_000_000L;
        long first = number(options, "from", 1);
        boolean twice = !options.containsKey("once");
        boolean untilFailure = options.containsKey("until-failure");
        boolean explores = mode(options) == Mode.EXPLORER;
        long chunkSeeds = explores ? EXPLORER_CHUNK : CHUNK;
        Batch.Report report = null;
        for (long done = 0; done < seeds && System.nanoTime() < deadline; done += chunkSeeds) {
            Batch chunk = new Batch(
                    mode(options),
                    first + done,
                    Math.min(chunkSeeds, seeds - done),
                    twice ? chunkSeeds : 0,
                    untilFailure,
                    () -> System.nanoTime() < deadline);
            Batch.Report part = chunk.run(workers);
            report = report == null ? part : report.plus(part);
            if (untilFailure && !report.failures().isEmpty()) {
                break;
            }
            if (seeds > chunkSeeds && !untilFailure) {
                System.out.println("so far: " + report.summary());
                part.failures().forEach(failure -> System.out.println("failed: " + failure.replay()));
            }
        }
        if (report == null || report.seeds() == 0) {
            System.out.println("FAILED no seed has run: --seeds and --seconds must be positive");
            return false;
        }
        System.out.println(report.summary());
        System.out.println("reached: " + report.coverage());
        for (SimulationFailedError failure : report.failures()
                .subList(0, Math.min(FAILURES_SHOWN, report.failures().size()))) {
            tell(failure, !options.containsKey("no-shrink"));
        }
        boolean tame = (mode(options) == Mode.BATON || mode(options) == Mode.APACHE)
                && report.seeds() >= COVERED_BY
                && !report.coverage().missing().isEmpty();
        if (tame) {
            System.out.println("never reached: " + report.coverage().missing());
        }
        return areDecided(report.searches()) && report.failures().isEmpty() && !tame;
    }

    @SuppressWarnings("SystemOut")
    private static boolean areDecided(Searches searches) {
        if (searches.gaveUpTooOften()) {
            System.out.println("FAILED LIN more than one search in " + Searches.RARE + " gave up: " + searches);
        }
        return !searches.gaveUpTooOften();
    }

    @SuppressWarnings("SystemOut")
    private static void tell(SimulationFailedError failure, boolean shrink) {
        System.out.println("FAILED " + failure.rule() + " " + failure.getMessage());
        @Nullable Throwable cause = failure.getCause();
        if (cause != null) {
            StackTraceElement[] stack = cause.getStackTrace();
            for (int i = 0; i < Math.min(12, stack.length); i++) {
                System.out.println("    at " + stack[i]);
            }
        }
        SimulationFailedError smallest = shrink ? Shrinker.shrink(failure, SHRINK_RUNS_MAX) : failure;
        System.out.println("  with " + smallest.faults().size() + " of "
                + failure.faults().size() + " faults: " + smallest.getMessage());
        System.out.println("  replay: " + smallest.replay());
    }
}
