package dev.baton.simulation.recipe;

import dev.baton.client.error.ClientClosedException;
import dev.baton.recipes.barrier.DistributedDoubleBarrier;
import dev.baton.recipes.barrier.DoubleBarrierEntry;
import dev.baton.server.tree.Znode;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Enters a double barrier with all other participants, and leaves it with them, round after round. In half of the runs
 * the barrier is crowded: there are more participants than it needs, and all rounds use one znode. A round may then
 * begin while a participant is still cleaning up the previous one.
 */
final class DoubleBarrierWorkload extends RecipeProgram {
    private static final String READY = "ready";

    /** Records how many participants are in the barrier at each zxid. */
    static final class Rounds implements RecipeChecker {
        private final RecipeWorkloads recipeWorkloads;
        private final Map<Integer, TreeMap<Long, Integer>> seats = new TreeMap<>();
        private final boolean crowd;
        private int round;

        /**
         * The participants that have entered since all faults were healed: in the current round, or in any round if the
         * barrier is crowded.
         */
        private final Set<String> letIn = new TreeSet<>();

        /**
         * The {@code ready} znodes that may be left behind, because a participant closed its client inside the barrier
         * or did not leave it in time.
         */
        private final Set<String> abandoned = new TreeSet<>();

        /** The {@code ready} znode of the barrier that each participant is currently entering or leaving. */
        private final Map<DoubleBarrierWorkload, String> inside = new LinkedHashMap<>();

        private boolean complete;

        Rounds(RecipeWorkloads recipeWorkloads, boolean crowd) {
            this.recipeWorkloads = recipeWorkloads;
            this.crowd = crowd;
            recipeWorkloads.historyChecker.watch(this::onDecided);
        }

        private void onDecided(long zxid) {
            Znode node = recipeWorkloads.historyChecker.tree().find(recipeWorkloads.root + "/" + round);
            if (node != null) {
                int[] count = new int[1];
                node.forEachChildName(name -> count[0] += name.equals(READY) ? 0 : 1);
                TreeMap<Long, Integer> counts = seats.computeIfAbsent(round, key -> new TreeMap<>());
                if (counts.isEmpty() || counts.lastEntry().getValue() != count[0]) {
                    counts.put(zxid, count[0]);
                }
            }
        }

        /**
         * Returns whether the barrier has made the expected progress. A participant may time out while another one is
         * missing, but with all faults healed and all participants present, all of them must enter.
         */
        @Override
        public boolean isCalm() {
            boolean allTakePart = recipeWorkloads.programs.size() == recipeWorkloads.size()
                    && recipeWorkloads.programs.stream()
                            .allMatch(program -> program.isAlive()
                                    && !program.client().state().isFinal());
            return !allTakePart || complete;
        }

        /**
         * Returns whether a {@code ready} znode may be left behind. No other client deletes it if the last member of a
         * round closes its client or crashes, and members stop retrying two session timeouts after they should have
         * left.
         */
        @Override
        public boolean canStay(String path) {
            return abandoned.contains(path)
                    || inside.entrySet().stream()
                            .anyMatch(one ->
                                    !one.getKey().isAlive() && one.getValue().equals(path));
        }

        private int members() {
            return crowd ? Math.max(1, recipeWorkloads.size() - 1) : recipeWorkloads.size();
        }

        private void over(int which) {
            if (!crowd && which >= round) {
                round = which + 1;
                letIn.clear();
            }
        }

        private void letIn(String who, int which) {
            if (which == round) {
                letIn.add(who);
                complete |= letIn.size() >= recipeWorkloads.size();
            }
        }

        /**
         * Returns the largest number of participants that were in a round's barrier at the same time, since the given
         * zxid.
         */
        private int most(int which, long from) {
            TreeMap<Long, Integer> counts = seats.getOrDefault(which, new TreeMap<>());
            Map.Entry<Long, Integer> at = counts.floorEntry(from);
            int most = at == null ? 0 : at.getValue();
            for (int count : counts.tailMap(from, false).values()) {
                most = Math.max(most, count);
            }
            return most;
        }
    }

    private final Rounds rounds;

    DoubleBarrierWorkload(RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random, Rounds rounds) {
        super(recipeWorkloads, process, random);
        this.rounds = rounds;
    }

    @Override
    int pendingMax() {
        return 1;
    }

    @Override
    void deed() {
        int round = rounds.round;
        String barrier = root + "/" + round;
        long asked = recipeWorkloads.historyChecker.lastZxid();
        boolean calm = recipeWorkloads.isCalming();
        DistributedDoubleBarrier recipe = DistributedDoubleBarrier.on(client(), barrier, rounds.members());
        rounds.inside.put(this, barrier + "/" + READY);
        track(
                recipe.enterAsync(timeout().multipliedBy(2)),
                entry -> {
                    if (calm) {
                        rounds.letIn(id(), round);
                    }
                    entered(entry, round, asked);
                },
                error -> {
                    rounds.inside.remove(this);
                    if (error instanceof ClientClosedException) {
                        rounds.abandoned.add(barrier + "/" + READY);
                    }
                });
    }

    private void entered(DoubleBarrierEntry entry, int round, long asked) {
        // Check only the current round. Once other participants have left a round, its entries are no longer counted.
        if (round == rounds.round) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_DOUBLE_BARRIER_FULL);
            ViolationError.unless(
                    rounds.most(round, asked) >= rounds.members(),
                    "RECIPE",
                    "%s entered the barrier with at most %s participants present since zxid %x, but %s are required",
                    this,
                    rounds.most(round, asked),
                    asked,
                    rounds.members());
        }
        track(
                entry.leaveAsync(timeout().multipliedBy(2)),
                allLeft -> {
                    rounds.inside.remove(this);
                    if (allLeft) {
                        recipeWorkloads.reached(CoveragePoint.RECIPE_DOUBLE_BARRIER_LEFT);
                    } else {
                        rounds.abandoned.add(root + "/" + round + "/" + READY);
                    }
                    rounds.over(round);
                },
                error -> {
                    rounds.abandoned.add(root + "/" + round + "/" + READY);
                    rounds.over(round);
                });
    }
}
