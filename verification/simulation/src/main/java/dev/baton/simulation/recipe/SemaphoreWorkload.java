package dev.baton.simulation.recipe;

import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.server.tree.Znode;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.recipe.HolderChecker.Hold;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Takes one or more permits and releases them. If the limit is shared, it sometimes changes the limit. */
final class SemaphoreWorkload extends KeyedProgram {
    private final HolderChecker holderChecker;
    private final @Nullable SharedLimitHistory sharedLimitHistory;
    private long begunZxid;
    private @Nullable DistributedSemaphore semaphore;

    SemaphoreWorkload(
            RecipeWorkloads recipeWorkloads,
            SimClient process,
            SeededRandom random,
            HolderChecker holderChecker,
            @Nullable SharedLimitHistory sharedLimitHistory) {
        super(recipeWorkloads, process, random);
        this.holderChecker = holderChecker;
        this.sharedLimitHistory = sharedLimitHistory;
    }

    @Override
    void ready() {
        int most = holderChecker.capacity();
        begunZxid = recipeWorkloads.historyChecker.lastZxid();
        semaphore = sharedLimitHistory != null
                ? DistributedSemaphore.on(client(), root + "/" + FIXED_NAME, root + "/limit", most)
                : DistributedSemaphore.on(client(), root + "/" + FIXED_NAME, most);
    }

    @Override
    int pendingMax() {
        return 3;
    }

    @Override
    void use(String wanted) {
        // Runs with a shared limit always use the fixed name, because the limit's history tracks a single semaphore.
        String name = sharedLimitHistory == null ? wanted : FIXED_NAME;
        DistributedSemaphore now = name.equals(FIXED_NAME)
                ? semaphore
                : DistributedSemaphore.on(client(), root + "/" + name, holderChecker.capacity());
        if (now == null) {
            return;
        }
        if (sharedLimitHistory != null && random.oneIn(10)) {
            track(now.setMaxPermitsAsync(random.between(1, holderChecker.capacity())));
            return;
        }
        int count = random.oneIn(4) ? random.between(1, holderChecker.capacity()) : 1;
        if (random.oneIn(5)) {
            track(
                    now.tryAcquireAsync(count),
                    found -> found.ifPresent(permits -> held(name, permits)),
                    this::checkFailure);
            return;
        }
        // Acquiring several permits needs a timeout, because a lowered limit may never allow that many.
        CompletableFuture<LockHandle> call = now.acquireAsync(count, count == 1 ? patience() : timeout());
        track(call, permits -> held(name, permits), this::checkFailure);
    }

    private void held(String name, LockHandle permits) {
        admitted(name);
        recipeWorkloads.reached(CoveragePoint.RECIPE_PERMITS_HELD);
        List<Hold> mine = new ArrayList<>();
        for (String path : pathsOf(permits)) {
            Znode node = recipeWorkloads.historyChecker.tree().find(path);
            long token = node == null ? -1 : node.czxid();
            Hold hold = new Hold(this, path, token, 1, permits::isHeld, () -> recipeWorkloads.exists(path, token));
            mine.add(hold);
            if (sharedLimitHistory != null) {
                sharedLimitHistory.granted(path, begunZxid);
            }
            holderChecker.admitted("permits of " + name, hold);
        }
        permits.lost().thenAccept(reason -> mine.forEach(Hold::end));
        soon(3, () -> {
            if (!permits.isHeld()) {
                recipeWorkloads.noticed(this, permits + " is not held");
            }
            mine.forEach(Hold::end);
            track(permits.releaseAsync());
        });
    }

    /** Returns the znodes of the permits. A handle's string form lists all of them, but its path is only the newest. */
    private List<String> pathsOf(LockHandle permits) {
        List<String> paths = Pattern.compile(Pattern.quote(ZnodePath.parent(permits.participantPath())) + "/\\S+")
                .matcher(permits.toString())
                .results()
                .map(MatchResult::group)
                .toList();
        ViolationError.unless(
                paths.size() == permits.fence(client().transaction()).size(),
                "RECIPE",
                "%s does not list the znode of every permit",
                permits);
        return paths;
    }
}
