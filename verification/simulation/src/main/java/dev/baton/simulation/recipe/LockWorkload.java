package dev.baton.simulation.recipe;

import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.FencedLock;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.LockTimeoutException;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.Mutex;
import dev.baton.simulation.client.Recipe;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.recipe.HolderChecker.Hold;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Acquires locks of different kinds, holds them for a while, and releases them. Sometimes it asks another holder to
 * release its lock.
 */
final class LockWorkload extends KeyedProgram {
    /** The weight of an exclusive holder. It fills the whole capacity of a lock. */
    static final int WHOLE = 1_000;

    private static final int HAND_OVERS_MAX = 3;
    private static final String SECOND = "-second";

    private final HolderChecker holderChecker;
    private @Nullable Locks fixed;
    private @Nullable Locks latest;

    /** The locks for one name. Only a multi-lock uses the second one. */
    private record Locks(
            String name, Mutex first, Mutex second, DistributedReadWriteLock readWrite, CohortLock cohort) {}

    /** The fencing token that the cohort lock had at its last acquisition. */
    private long cohortToken;

    LockWorkload(RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random, HolderChecker holderChecker) {
        super(recipeWorkloads, process, random);
        this.holderChecker = holderChecker;
    }

    @Override
    void ready() {
        fixed = locks(FIXED_NAME);
    }

    private Locks locks(String name) {
        LockOptions options = LockOptions.DEFAULT;
        if (recipeWorkloads.recipe == Recipe.LIMITED_LOCK) {
            options = options.withMaxHold(timeout().multipliedBy(2));
        } else if (recipeWorkloads.recipe == Recipe.MUTEX) {
            options = options.withRevocationGrace(Duration.ofNanos(recipeWorkloads.workload.paceNanos()));
        }
        String path = root + "/" + name;
        Mutex first = Mutex.on(client(), path, options);
        return new Locks(
                name,
                first,
                Mutex.on(client(), path + SECOND, options),
                DistributedReadWriteLock.on(client().withTimeout(timeout()), path, LockOptions.DEFAULT),
                CohortLock.of(first, HAND_OVERS_MAX));
    }

    @Override
    int pendingMax() {
        return recipeWorkloads.recipe == Recipe.COHORT_LOCK ? 4 : 2;
    }

    @Override
    void use(String name) {
        Locks locks = name.equals(FIXED_NAME) ? fixed : latest;
        if (locks == null || !locks.name().equals(name)) {
            locks = locks(name);
            latest = locks;
        }
        Mutex a = locks.first();
        Mutex b = locks.second();
        List<String> first = List.of(name);
        switch (recipeWorkloads.recipe) {
            case READ_WRITE_LOCK -> {
                boolean writes = random.oneIn(2);
                DistributedReadWriteLock shared = locks.readWrite();
                contend(locks, writes ? shared.writeLock() : shared.readLock(), first, writes ? WHOLE : 1);
            }
            case MULTI_LOCK -> {
                switch (random.nextInt(4)) {
                    case 0 -> contend(locks, a, first, WHOLE);
                    case 1 -> contend(locks, b, List.of(name + SECOND), WHOLE);
                    default -> contend(locks, MultiLock.of(List.of(b, a)), List.of(name, name + SECOND), WHOLE);
                }
            }
            case COHORT_LOCK -> contend(locks, locks.cohort(), first, WHOLE);
            default -> {
                contend(locks, a, first, WHOLE);
                if (recipeWorkloads.recipe == Recipe.MUTEX && random.oneIn(6)) {
                    track(a.requestRevocationAsync());
                }
            }
        }
    }

    private void contend(Locks locks, FencedLock lock, List<String> names, int weight) {
        long since = recipeWorkloads.context.now();
        if (random.oneIn(5)) {
            CompletableFuture<Optional<LockHandle>> attempt = lock.tryAcquireAsync();
            CallbackFuture.sourceOf(attempt).thenAccept(found -> found.ifPresent(this::checkHandOver));
            track(
                    attempt,
                    found -> found.ifPresent(handle -> held(locks, handle, names, weight, since)),
                    this::checkFailure);
            return;
        }
        CompletableFuture<LockHandle> call = lock.acquireAsync(patience());
        CallbackFuture.sourceOf(call).thenAccept(this::checkHandOver);
        track(call, handle -> held(locks, handle, names, weight, since), error -> {
            checkFailure(error);
            if (error instanceof LockTimeoutException) {
                recipeWorkloads.reached(CoveragePoint.RECIPE_LOCK_TIMEOUT);
            }
        });
    }

    private void held(Locks locks, LockHandle handle, List<String> names, int weight, long since) {
        admitted(locks.name());
        recipeWorkloads.reached(
                switch (recipeWorkloads.recipe) {
                    case READ_WRITE_LOCK -> CoveragePoint.RECIPE_READ_WRITE_HELD;
                    case MULTI_LOCK -> CoveragePoint.RECIPE_MULTI_HELD;
                    case COHORT_LOCK -> CoveragePoint.RECIPE_COHORT_HELD;
                    case LIMITED_LOCK -> CoveragePoint.RECIPE_LIMITED_HELD;
                    default -> CoveragePoint.RECIPE_MUTEX_HELD;
                });
        List<Hold> mine = new ArrayList<>();
        for (String name : names) {
            Hold hold = holdOf(handle, name, weight, names.size() > 1);
            if (recipeWorkloads.recipe != Recipe.COHORT_LOCK) {
                // The start of the wait is not recorded for a cohort lock, whose waiting time includes waiting for
                // other threads of the same process.
                hold.since(since);
            }
            mine.add(hold);
            holderChecker.admitted(name, hold);
        }
        handle.lost().thenAccept(reason -> {
            recipeWorkloads.reached(CoveragePoint.RECIPE_LOCK_LOST);
            mine.forEach(Hold::end);
        });
        soon(2, () -> finished(locks, handle, mine, weight));
    }

    /**
     * Checks a cohort lock that is handed from one thread to another within the process. This runs at the moment of the
     * handover, before the user's callback, so the lease must still be valid.
     */
    private void checkHandOver(LockHandle handle) {
        if (recipeWorkloads.recipe != Recipe.COHORT_LOCK) {
            return;
        }
        recipeWorkloads.guarded(() -> ViolationError.unless(
                handle.fencingToken() != cohortToken || handle.isHeld(),
                "G16",
                "%s: the cohort handed over a lock without a valid lease: %s",
                id(),
                handle));
        cohortToken = handle.fencingToken();
    }

    /**
     * Returns the hold for one lock. A part of a multi-lock is identified by its fencing token, because the handle does
     * not expose that part's znode.
     */
    private Hold holdOf(LockHandle handle, String name, int weight, boolean part) {
        String lock = root + "/" + name;
        long token = handle.fencingToken(lock);
        if (part) {
            return new Hold(
                    this,
                    name + "/" + token,
                    token,
                    weight,
                    handle::isHeld,
                    () -> recipeWorkloads.existsBelow(lock, token));
        }
        // A downgraded lock keeps the writer's token, so the token does not identify its znode.
        String node = handle.path();
        return new Hold(
                        this,
                        node,
                        token,
                        weight,
                        handle::isHeld,
                        () -> recipeWorkloads.historyChecker.tree().find(node) != null)
                .at(node);
    }

    private void finished(Locks locks, LockHandle handle, List<Hold> mine, int weight) {
        if (recipeWorkloads.recipe == Recipe.READ_WRITE_LOCK && weight == WHOLE && random.oneIn(2)) {
            track(
                    locks.readWrite().downgradeAsync(handle),
                    reader -> {
                        recipeWorkloads.reached(CoveragePoint.RECIPE_DOWNGRADED);
                        mine.forEach(Hold::yield);
                        held(locks, reader, List.of(locks.name()), 1, recipeWorkloads.context.now());
                    },
                    error -> release(handle, mine));
        } else {
            release(handle, mine);
        }
    }

    private void release(LockHandle handle, List<Hold> mine) {
        mine.forEach(Hold::end);
        track(handle.releaseAsync());
    }
}
