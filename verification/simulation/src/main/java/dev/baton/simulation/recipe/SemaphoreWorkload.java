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
final class SemaphoreWorkload extends RecipeProgram {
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
                ? DistributedSemaphore.on(client(), root + "/a", root + "/limit", most)
                        .start()
                : DistributedSemaphore.on(client(), root + "/a", most);
    }

    @Override
    int pendingMax() {
        return 3;
    }

    @Override
    void deed() {
        DistributedSemaphore now = semaphore;
        if (now == null) {
            return;
        }
        if (sharedLimitHistory != null && random.oneIn(10)) {
            track(now.setMaxPermitsAsync(random.between(1, holderChecker.capacity())));
            return;
        }
        int count = random.oneIn(4) ? random.between(1, holderChecker.capacity()) : 1;
        if (random.oneIn(5)) {
            track(now.tryAcquireAsync(count), found -> found.ifPresent(this::held));
            return;
        }
        // Several permits need a timeout: a lower limit may never allow so many.
        CompletableFuture<LockHandle> call = now.acquireAsync(count, count == 1 ? patience() : timeout());
        track(call, this::held);
        mayCancel(call);
    }

    private void held(LockHandle permits) {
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
            holderChecker.admitted("permits", hold);
        }
        permits.lost().thenAccept(reason -> mine.forEach(Hold::end));
        soon(3, () -> {
            mine.forEach(Hold::end);
            track(permits.releaseAsync());
        });
    }

    /** Returns the znodes of the permits. The text of a handle names all of them, its path only the newest. */
    private List<String> pathsOf(LockHandle permits) {
        List<String> paths = Pattern.compile(Pattern.quote(ZnodePath.parent(permits.path())) + "/\\S+")
                .matcher(permits.toString())
                .results()
                .map(MatchResult::group)
                .toList();
        ViolationError.unless(
                paths.size() == permits.fence(client().transaction()).size(),
                "RECIPE",
                "%s does not name each permit",
                permits);
        return paths;
    }
}
