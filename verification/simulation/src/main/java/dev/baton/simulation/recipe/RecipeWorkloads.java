package dev.baton.simulation.recipe;

import dev.baton.client.error.BatonException;
import dev.baton.server.tree.Znode;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.check.ZnodeHistory;
import dev.baton.simulation.client.Program;
import dev.baton.simulation.client.Recipe;
import dev.baton.simulation.client.RecipeWorkload;
import dev.baton.simulation.client.SharedWorkload;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * All client programs of a run that use the same recipe. {@code InstrumentingClassLoader} creates this class by its
 * name.
 */
public final class RecipeWorkloads implements RecipeWorkload {
    private static final int VANDALS_ONE_IN = 3;

    final SharedWorkload workload;
    final SimContext context;
    final HistoryChecker historyChecker;
    final Recipe recipe;
    final String root;

    /** Whether programs sometimes delete znodes by hand, which a lease cannot detect. */
    final boolean vandals;

    final List<RecipeProgram> programs = new ArrayList<>();
    final ShortLivedNames shortLivedNames;
    private final Map<String, Long> deletedByHand = new HashMap<>();
    private final RecipeChecker checker;
    private final BiFunction<SimClient, SeededRandom, RecipeProgram> maker;
    private @Nullable Throwable failure;
    private int size;
    private boolean calming;

    public RecipeWorkloads(SharedWorkload workload, Recipe recipe) {
        this.workload = workload;
        this.context = workload.context();
        this.historyChecker = workload.historyChecker();
        this.recipe = recipe;
        this.root = ZnodeHistory.RECIPES + recipe.name().toLowerCase(Locale.ROOT);
        SeededRandom random = context.chance("troupe " + recipe);
        this.vandals = bearsVandals(recipe) && random.oneIn(VANDALS_ONE_IN) && !workload.isRoutine();
        this.shortLivedNames = new ShortLivedNames(this, context.chance("names " + recipe));
        switch (recipe) {
            case MUTEX, READ_WRITE_LOCK, MULTI_LOCK, COHORT_LOCK, LIMITED_LOCK -> {
                HolderChecker holderChecker = new HolderChecker(this, LockWorkload.WHOLE);
                checker = holderChecker;
                maker = (client, own) -> new LockWorkload(this, client, own, holderChecker);
            }
            case SEMAPHORE -> {
                boolean shared = random.oneIn(2);
                HolderChecker holderChecker = new HolderChecker(this, random.between(1, 3));
                SharedLimitHistory sharedLimitHistory =
                        shared ? new SharedLimitHistory(this, root + "/limit", holderChecker.capacity()) : null;
                checker = holderChecker;
                maker = (client, own) -> new SemaphoreWorkload(this, client, own, holderChecker, sharedLimitHistory);
            }
            case LEADER -> {
                HolderChecker holderChecker = new HolderChecker(this, 1);
                boolean selectors = random.oneIn(2);
                LeaderWorkload.OneLeader election = new LeaderWorkload.OneLeader(holderChecker, selectors);
                checker = election;
                maker = (client, own) -> new LeaderWorkload(this, client, own, election);
            }
            case BARRIER -> {
                checker = new RecipeChecker() {};
                maker = (client, own) -> new BarrierWorkload(this, client, own);
            }
            case DOUBLE_BARRIER -> {
                DoubleBarrierWorkload.Rounds rounds = new DoubleBarrierWorkload.Rounds(this, random.oneIn(2));
                checker = rounds;
                maker = (client, own) -> new DoubleBarrierWorkload(this, client, own, rounds);
            }
            case COUNTDOWN -> {
                CountDownLatchWorkload.Counts counts = new CountDownLatchWorkload.Counts();
                checker = counts;
                maker = (client, own) -> new CountDownLatchWorkload(this, client, own, counts);
            }
            case COUNTER -> {
                CounterWorkload.Sum sum = new CounterWorkload.Sum(this);
                checker = sum;
                maker = (client, own) -> new CounterWorkload(this, client, own, sum);
            }
            case SHARED_VALUE -> {
                ValueWorkload.Versions versions = new ValueWorkload.Versions();
                checker = versions;
                maker = (client, own) -> new ValueWorkload(this, client, own, versions);
            }
            case IDS -> {
                IdWorkload.Ids ids = new IdWorkload.Ids();
                checker = ids;
                maker = (client, own) -> new IdWorkload(this, client, own, ids);
            }
            case SIMPLE_QUEUE -> {
                QueueChecker queueChecker = new QueueChecker(this, root);
                checker = queueChecker;
                maker = (client, own) -> new SimpleQueueWorkload(this, client, own, queueChecker);
            }
            case WORK_QUEUE -> {
                QueueChecker queueChecker = new QueueChecker(this, root);
                boolean hasDueTimes = random.oneIn(2);
                int handlers = random.oneIn(2) ? 0 : random.between(1, 2);
                AttemptChecker attempts = new AttemptChecker(this, queueChecker, random.between(1, 3), handlers);
                boolean hasOutage = random.oneIn(2);
                checker = attempts;
                maker = (client, own) -> handlers > 0
                        ? new ConsumerWorkload(this, client, own, queueChecker, attempts)
                        : new WorkQueueWorkload(this, client, own, queueChecker, attempts, hasDueTimes, hasOutage);
            }
            case GROUP, DISCOVERY -> {
                MembershipChecker membershipChecker = new MembershipChecker(this);
                checker = membershipChecker;
                maker = (client, own) -> recipe == Recipe.GROUP
                        ? new GroupWorkload(this, client, own)
                        : new DiscoveryWorkload(this, client, own);
            }
            case PARTITIONER -> {
                HolderChecker holderChecker = new HolderChecker(this, 1);
                checker = new PartitionWorkload.AllHeld(this, holderChecker);
                maker = (client, own) -> new PartitionWorkload(this, client, own, holderChecker);
            }
            case SCHEDULER -> {
                JobChecker runs = new JobChecker(this, random);
                checker = runs;
                maker = (client, own) -> new JobWorkload(this, client, own, runs);
            }
            case CONFIG -> {
                ConfigWorkload.Numbers numbers = new ConfigWorkload.Numbers(this);
                checker = numbers;
                maker = (client, own) -> new ConfigWorkload(this, client, own, numbers);
            }
            default -> throw new IllegalArgumentException("no program for recipe " + recipe);
        }
    }

    /** Records that a program is about to delete a znode by hand. */
    void deletingByHand(String path) {
        deletedByHand.putIfAbsent(path, context.now());
    }

    /** Returns the time of the first attempt to delete the znode by hand, or {@link Long#MAX_VALUE}. */
    long deletedByHandAt(String path) {
        return deletedByHand.getOrDefault(path, Long.MAX_VALUE);
    }

    /**
     * Returns whether programs may manually delete the recipe's ephemeral znodes. For other recipes, this would destroy
     * the data that the run checks: the value, the items or the history.
     */
    private static boolean bearsVandals(Recipe recipe) {
        return switch (recipe) {
            case MUTEX, READ_WRITE_LOCK, MULTI_LOCK, COHORT_LOCK, LIMITED_LOCK, SEMAPHORE, LEADER -> true;
            case DOUBLE_BARRIER, WORK_QUEUE, GROUP, PARTITIONER, SCHEDULER, DISCOVERY -> true;
            case BARRIER, COUNTDOWN, COUNTER, SHARED_VALUE, IDS, SIMPLE_QUEUE, CONFIG -> false;
        };
    }

    @Override
    public Program join(SimClient client, SeededRandom random) {
        if (programs.removeIf(other -> other.process == client)) {
            context.reached(CoveragePoint.RECIPE_PROCESS_REPLACED);
        }
        RecipeProgram made = maker.apply(client, random);
        programs.add(made);
        return made;
    }

    /** Sets the number of participating processes. */
    @Override
    public void expect(int processes) {
        size = processes;
    }

    int size() {
        return size;
    }

    @Override
    public void check() {
        Throwable wrong = failure;
        if (wrong instanceof ViolationError violation) {
            throw violation;
        }
        if (wrong != null) {
            ViolationError violation = new ViolationError("HALT", recipe + ": " + wrong);
            violation.initCause(wrong);
            throw violation;
        }
        checker.check();
        shortLivedNames.check();
    }

    @Override
    public void calmDown() {
        calming = true;
    }

    @Override
    public boolean isCalm() {
        return checker.isCalm();
    }

    @Override
    public boolean canStay(String path) {
        return checker.canStay(path);
    }

    @Override
    public void finish() {
        check();
        checker.finish();
    }

    @Override
    public String toString() {
        return recipe + (vandals ? " with manual deletions " : " ") + programs;
    }

    // ---- for programs ----

    /**
     * Returns whether the simulated clients must stop leaving, resigning and deleting znodes, so that liveness can be
     * checked.
     */
    boolean isCalming() {
        return calming;
    }

    /** Reports something that an application notices, which breaks the rule of a run with only routine faults. */
    void noticed(Object program, Object what) {
        guarded(() ->
                ViolationError.unless(!workload.isRoutine(), "ROUTINE", "%s noticed a short fault: %s", program, what));
    }

    boolean isOpen() {
        return workload.isOpen();
    }

    void reached(CoveragePoint what) {
        context.reached(what);
    }

    /** Runs an action and saves any failure for the next check, because futures and timers would swallow it. */
    void guarded(Runnable action) {
        try {
            action.run();
        } catch (AssertionError | RuntimeException e) {
            if (failure == null) {
                failure = e;
            }
        }
    }

    /** Returns the error if a recipe is allowed to fail with it. Any other error is a violation. */
    static Throwable expected(Throwable wrapped) {
        Throwable error =
                wrapped instanceof CompletionException && wrapped.getCause() != null ? wrapped.getCause() : wrapped;
        if (error instanceof BatonException || error instanceof CancellationException) {
            return error;
        }
        ViolationError violation = new ViolationError("HALT", "a recipe failed unexpectedly with " + error);
        violation.initCause(error);
        throw violation;
    }

    /** Returns whether the znode that was created at this zxid exists in the history. */
    boolean exists(String path, long czxid) {
        Znode node = historyChecker.tree().find(path);
        return node != null && node.czxid() == czxid;
    }

    /** Returns whether a child that was created at this zxid exists in the history. */
    boolean existsBelow(String parent, long czxid) {
        Znode node = historyChecker.tree().find(parent);
        boolean[] found = new boolean[1];
        if (node != null) {
            node.forEachChild(child -> found[0] |= child.czxid() == czxid);
        }
        return found[0];
    }
}
