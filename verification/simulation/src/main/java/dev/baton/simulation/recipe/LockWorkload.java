package dev.baton.simulation.recipe;

import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.FencedLock;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.LockTimeoutException;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.MultiLockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.simulation.client.Recipe;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.recipe.HolderChecker.Hold;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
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
                DistributedReadWriteLock.on(impatientClient(), path, LockOptions.DEFAULT),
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
        switch (recipeWorkloads.recipe) {
            case READ_WRITE_LOCK -> {
                boolean writes = random.oneIn(2);
                DistributedReadWriteLock shared = locks.readWrite();
                contend(locks, writes ? shared.writeLock() : shared.readLock(), name, writes ? WHOLE : 1);
            }
            case MULTI_LOCK -> {
                switch (random.nextInt(4)) {
                    case 0 -> contend(locks, a, name, WHOLE);
                    case 1 -> contend(locks, b, name + SECOND, WHOLE);
                    default -> contendForBoth(locks);
                }
            }
            case COHORT_LOCK -> contend(locks, locks.cohort(), name, WHOLE);
            default -> {
                contend(locks, a, name, WHOLE);
                if (recipeWorkloads.recipe == Recipe.MUTEX && random.oneIn(6)) {
                    track(a.requestRevocationAsync());
                }
            }
        }
    }

    private void contend(Locks locks, FencedLock lock, String name, int weight) {
        long since = recipeWorkloads.context.now();
        acquire(
                lock::tryAcquireAsync,
                lock::acquireAsync,
                this::checkHandOver,
                handle -> held(locks, handle, name, weight, since));
    }

    private void contendForBoth(Locks locks) {
        long since = recipeWorkloads.context.now();
        MultiLock both = MultiLock.of(List.of(locks.second(), locks.first()));
        acquire(both::tryAcquireAsync, both::acquireAsync, handle -> {}, handle -> {
            List<Hold> mine = Stream.of(locks.name(), locks.name() + SECOND)
                    .map(name -> admit(name, holdOfPart(handle, name), since))
                    .toList();
            follow(locks, handle.lost(), mine);
            soon(2, () -> release(handle::releaseAsync, mine));
        });
    }

    /**
     * Acquires a lock with or without waiting.
     *
     * @param granted runs at the moment of the grant
     * @param held runs when the user's callback would
     */
    private <H> void acquire(
            Supplier<CompletableFuture<Optional<H>>> withoutWaiting,
            Function<Duration, CompletableFuture<H>> waiting,
            Consumer<H> granted,
            Consumer<H> held) {
        if (random.oneIn(5)) {
            CompletableFuture<Optional<H>> attempt = withoutWaiting.get();
            CallbackFuture.sourceOf(attempt).thenAccept(found -> found.ifPresent(granted));
            track(attempt, found -> found.ifPresent(held), this::checkFailure);
            return;
        }
        CompletableFuture<H> call = waiting.apply(patience());
        CallbackFuture.sourceOf(call).thenAccept(granted);
        track(call, held, error -> {
            checkFailure(error);
            if (error instanceof LockTimeoutException) {
                recipeWorkloads.reached(CoveragePoint.RECIPE_LOCK_TIMEOUT);
            }
        });
    }

    private void held(Locks locks, LockHandle handle, String name, int weight, long since) {
        List<Hold> mine = List.of(admit(name, holdOf(handle, weight), since));
        follow(locks, handle.lost(), mine);
        soon(2, () -> finished(locks, handle, mine, weight));
    }

    private Hold admit(String name, Hold hold, long since) {
        if (recipeWorkloads.recipe != Recipe.COHORT_LOCK) {
            // The start of the wait is not recorded for a cohort lock, whose waiting time includes waiting for other
            // threads of the same process.
            hold.since(since);
        }
        holderChecker.admitted(name, hold);
        return hold;
    }

    /** Records an acquisition, and ends its holds if it is lost. */
    private void follow(Locks locks, CompletableFuture<LostReason> lost, List<Hold> mine) {
        admitted(locks.name());
        recipeWorkloads.reached(
                switch (recipeWorkloads.recipe) {
                    case READ_WRITE_LOCK -> CoveragePoint.RECIPE_READ_WRITE_HELD;
                    case MULTI_LOCK -> CoveragePoint.RECIPE_MULTI_HELD;
                    case COHORT_LOCK -> CoveragePoint.RECIPE_COHORT_HELD;
                    case LIMITED_LOCK -> CoveragePoint.RECIPE_LIMITED_HELD;
                    default -> CoveragePoint.RECIPE_MUTEX_HELD;
                });
        lost.thenAccept(reason -> {
            recipeWorkloads.reached(CoveragePoint.RECIPE_LOCK_LOST);
            if (reason != LostReason.HELD_TOO_LONG && reason != LostReason.REVOKED) {
                recipeWorkloads.noticed(this, reason);
            }
            mine.forEach(Hold::end);
        });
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

    /** A part of a multi-lock is identified by its fencing token, because the handle does not expose its znode. */
    private Hold holdOfPart(MultiLockHandle handle, String name) {
        String lock = root + "/" + name;
        long token = handle.fencingToken(lock);
        return new Hold(
                this, name + "/" + token, token, WHOLE, handle::isHeld, () -> recipeWorkloads.existsBelow(lock, token));
    }

    private Hold holdOf(LockHandle handle, int weight) {
        long token = handle.fencingToken();
        // A downgraded lock keeps the writer's token, so the token does not identify its znode.
        String node = handle.participantPath();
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
                        held(locks, reader, locks.name(), 1, recipeWorkloads.context.now());
                    },
                    error -> release(handle::releaseAsync, mine));
        } else {
            release(handle::releaseAsync, mine);
        }
    }

    private void release(Supplier<CompletableFuture<Void>> release, List<Hold> mine) {
        mine.forEach(Hold::end);
        track(release.get());
    }
}
