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
 * Takes locks of different kinds, holds them for a while, and releases them. Sometimes it asks another holder to
 * release.
 */
final class LockWorkload extends RecipeProgram {
    /** The weight of an exclusive holder. It fills the whole capacity of a lock. */
    static final int WHOLE = 1_000;

    private static final int HAND_OVERS_MAX = 3;

    private final HolderChecker holderChecker;
    private @Nullable DistributedReadWriteLock readWrite;
    private @Nullable CohortLock cohort;
    private @Nullable Mutex first;
    private @Nullable Mutex second;

    /** The fencing token of the cohort's last znode. */
    private long cohortToken;

    LockWorkload(RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random, HolderChecker holderChecker) {
        super(recipeWorkloads, process, random);
        this.holderChecker = holderChecker;
    }

    @Override
    void ready() {
        LockOptions options = LockOptions.DEFAULT;
        if (recipeWorkloads.recipe == Recipe.LIMITED_LOCK) {
            options = options.withMaxHold(timeout().multipliedBy(2));
        } else if (recipeWorkloads.recipe == Recipe.MUTEX) {
            options = options.withRevocationGrace(Duration.ofNanos(recipeWorkloads.workload.paceNanos()));
        }
        first = Mutex.on(client(), root + "/a", options);
        second = Mutex.on(client(), root + "/b", options);
        readWrite = DistributedReadWriteLock.on(client().withTimeout(timeout()), root + "/a", LockOptions.DEFAULT);
        cohort = CohortLock.of(first, HAND_OVERS_MAX);
    }

    @Override
    int pendingMax() {
        return recipeWorkloads.recipe == Recipe.COHORT_LOCK ? 4 : 2;
    }

    @Override
    void deed() {
        Mutex a = first;
        Mutex b = second;
        DistributedReadWriteLock shared = readWrite;
        CohortLock many = cohort;
        if (a == null || b == null || shared == null || many == null) {
            return;
        }
        switch (recipeWorkloads.recipe) {
            case READ_WRITE_LOCK -> {
                boolean writes = random.oneIn(2);
                contend(writes ? shared.writeLock() : shared.readLock(), List.of("a"), writes ? WHOLE : 1);
            }
            case MULTI_LOCK -> {
                switch (random.nextInt(4)) {
                    case 0 -> contend(a, List.of("a"), WHOLE);
                    case 1 -> contend(b, List.of("b"), WHOLE);
                    default -> contend(MultiLock.of(List.of(b, a)), List.of("a", "b"), WHOLE);
                }
            }
            case COHORT_LOCK -> contend(many, List.of("a"), WHOLE);
            default -> {
                contend(a, List.of("a"), WHOLE);
                if (recipeWorkloads.recipe == Recipe.MUTEX && random.oneIn(6)) {
                    track(a.requestRevocationAsync());
                }
            }
        }
    }

    private void contend(FencedLock lock, List<String> names, int weight) {
        long since = recipeWorkloads.context.now();
        if (random.oneIn(5)) {
            CompletableFuture<Optional<LockHandle>> attempt = lock.tryAcquireAsync();
            CallbackFuture.sourceOf(attempt).thenAccept(found -> found.ifPresent(this::checkHandOver));
            track(attempt, found -> found.ifPresent(handle -> held(handle, names, weight, since)));
            return;
        }
        CompletableFuture<LockHandle> call = lock.acquireAsync(patience());
        CallbackFuture.sourceOf(call).thenAccept(this::checkHandOver);
        track(call, handle -> held(handle, names, weight, since), error -> {
            if (error instanceof LockTimeoutException) {
                recipeWorkloads.reached(CoveragePoint.RECIPE_LOCK_TIMEOUT);
            }
        });
        mayCancel(call);
    }

    private void held(LockHandle handle, List<String> names, int weight, long since) {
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
                hold.since(since); // a cohort lock also waits for other threads of its process
            }
            mine.add(hold);
            holderChecker.admitted(name, hold);
        }
        handle.lost().thenAccept(reason -> {
            recipeWorkloads.reached(CoveragePoint.RECIPE_LOCK_LOST);
            mine.forEach(Hold::end);
        });
        soon(2, () -> finished(handle, mine, weight));
    }

    /**
     * Checks a lock that the cohort hands over within the process. This runs at the moment of the hand-over, so the
     * proof must still hold. The callback of the user runs later.
     */
    private void checkHandOver(LockHandle handle) {
        if (recipeWorkloads.recipe != Recipe.COHORT_LOCK) {
            return;
        }
        recipeWorkloads.guarded(() -> ViolationError.unless(
                handle.fencingToken() != cohortToken || handle.isHeld(),
                "G16",
                "%s: the cohort passes on a lock that its client cannot prove: %s",
                id(),
                handle));
        cohortToken = handle.fencingToken();
    }

    /**
     * Returns the hold for one lock. A part of a multi-lock has no separate znode to check, so the proof of the whole
     * counts.
     */
    private Hold holdOf(LockHandle handle, String name, int weight, boolean part) {
        if (part) {
            return new Hold(this, id() + handle.hashCode(), 0, weight, handle::isHeld, () -> false);
        }
        return new Hold(
                        this,
                        name + "/" + handle.fencingToken(),
                        handle.fencingToken(),
                        weight,
                        handle::isHeld,
                        () -> recipeWorkloads.existsBelow(root + "/" + name, handle.fencingToken()))
                .at(handle.path());
    }

    private void finished(LockHandle handle, List<Hold> mine, int weight) {
        DistributedReadWriteLock shared = readWrite;
        if (recipeWorkloads.recipe == Recipe.READ_WRITE_LOCK && weight == WHOLE && shared != null && random.oneIn(2)) {
            track(
                    shared.downgradeAsync(handle),
                    reader -> {
                        recipeWorkloads.reached(CoveragePoint.RECIPE_DOWNGRADED);
                        mine.forEach(Hold::yield);
                        held(reader, List.of("a"), 1, recipeWorkloads.context.now());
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
