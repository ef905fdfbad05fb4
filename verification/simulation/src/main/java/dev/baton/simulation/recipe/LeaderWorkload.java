package dev.baton.simulation.recipe;

import dev.baton.recipes.leader.EndReason;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderListener;
import dev.baton.recipes.leader.LeaderOptions;
import dev.baton.recipes.leader.Leadership;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.recipe.HolderChecker.Hold;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Takes part in an election throughout the run, occasionally resigns, and leaves at the end. In half of the runs, all
 * participants use the layout of Curator's {@code LeaderSelector}. Some of these have a task, which an executor runs
 * later.
 */
final class LeaderWorkload extends RecipeProgram {
    private static final String TERM = "term";

    /** Checks that there is at most one leader at any time, and exactly one at the end. */
    static final class OneLeader implements RecipeChecker {
        private final HolderChecker holderChecker;
        private final boolean selectors;

        private long newestWork;

        OneLeader(HolderChecker holderChecker, boolean selectors) {
            this.holderChecker = holderChecker;
            this.selectors = selectors;
        }

        @Override
        public void check() {
            holderChecker.check();
        }

        @Override
        public boolean isCalm() {
            return holderChecker.provenCount(TERM) == 1;
        }
    }

    private final OneLeader election;
    private @Nullable LeaderLatch latch;
    private @Nullable Hold leading;

    LeaderWorkload(RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random, OneLeader election) {
        super(recipeWorkloads, process, random);
        this.election = election;
    }

    @Override
    void ready() {
        LeaderOptions options = LeaderOptions.of(id());
        boolean hasTask = election.selectors && random.oneIn(2);
        LeaderOptions.Layout layout = election.selectors ? LeaderOptions.Layout.SELECTOR : LeaderOptions.Layout.LATCH;
        LeaderLatch made = LeaderLatch.on(client(), root + "/a", options.withLayout(layout));
        var unused = made.addListener(new Terms());
        latch = hasTask ? made.runWhileLeader(this::work, this::whenThereIsRoom) : made.start();
    }

    private void whenThereIsRoom(Runnable task) {
        soon(3, task);
    }

    /**
     * Does the leader's task, which takes no time here. Among the leaders whose znodes exist, only the newest may run
     * it.
     */
    private void work(Leadership leadership) {
        recipeWorkloads.guarded(() -> {
            recipeWorkloads.reached(CoveragePoint.RECIPE_SELECTOR_WORKED);
            ViolationError.unless(
                    !leadership.ended().isDone(),
                    "G16",
                    "%s ran its task under %s, which has already ended",
                    this,
                    leadership);
            ViolationError.unless(
                    !recipeWorkloads.exists(leadership.participantPath(), leadership.fencingToken())
                            || leadership.fencingToken() > election.newestWork,
                    "G16",
                    "%s ran its task in term %x after a task of term %x",
                    this,
                    leadership.fencingToken(),
                    election.newestWork);
            election.newestWork = Math.max(election.newestWork, leadership.fencingToken());
        });
    }

    private final class Terms implements LeaderListener {
        @Override
        public void onElected(Leadership leadership) {
            recipeWorkloads.guarded(() -> elected(leadership));
        }

        @Override
        public void onEnded(Leadership leadership, EndReason reason) {
            if (reason != EndReason.RESIGNED && reason != EndReason.CLOSED) {
                recipeWorkloads.noticed(LeaderWorkload.this, reason);
            }
            recipeWorkloads.guarded(() -> revoked());
        }

        @Override
        public void onSuspended(Leadership leadership) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_LEADER_SUSPENDED);
            recipeWorkloads.noticed(LeaderWorkload.this, "its leadership is suspended");
        }
    }

    private void elected(Leadership leadership) {
        recipeWorkloads.reached(CoveragePoint.RECIPE_LEADER_ELECTED);
        ViolationError.unless(leading == null, "G16", "%s was elected while it was already the leader", this);
        Hold hold = new Hold(
                        this,
                        leadership.participantPath(),
                        leadership.fencingToken(),
                        1,
                        leadership::isHeld,
                        () -> recipeWorkloads.exists(leadership.participantPath(), leadership.fencingToken()))
                .at(leadership.participantPath());
        leading = hold;
        election.holderChecker.admitted(TERM, hold);
    }

    private void revoked() {
        recipeWorkloads.reached(CoveragePoint.RECIPE_LEADER_REVOKED);
        Hold hold = leading;
        if (hold != null) {
            hold.end();
        }
        leading = null;
    }

    @Override
    void deed() {
        LeaderLatch now = latch;
        if (now == null) {
            return;
        }
        if (now.isLeader() && !recipeWorkloads.isCalming() && random.oneIn(6)) {
            now.resign(Duration.ofNanos(recipeWorkloads.workload.paceNanos()));
        } else if (random.oneIn(4)) {
            track(now.participantsAsync());
        }
    }

    @Override
    void stop() {
        LeaderLatch now = latch;
        if (now != null) {
            track(now.closeAsync());
        }
    }
}
