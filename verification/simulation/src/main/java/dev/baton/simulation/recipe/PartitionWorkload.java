package dev.baton.simulation.recipe;

import dev.baton.recipes.group.Partition;
import dev.baton.recipes.group.PartitionAssigner;
import dev.baton.recipes.group.PartitionAssignerOptions;
import dev.baton.recipes.group.PartitionListener;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.recipe.HolderChecker.Hold;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Shares partitions with other participants, leaves, and joins again. */
final class PartitionWorkload extends RecipeProgram {
    private static final List<String> PARTITIONS = List.of("a", "b", "c", "d", "e");

    /** Checks that each partition has at most one owner at any time, and exactly one at the end. */
    record AllHeld(RecipeWorkloads recipeWorkloads, HolderChecker holderChecker) implements RecipeChecker {
        @Override
        public void check() {
            holderChecker.check();
        }

        @Override
        public boolean isCalm() {
            return PARTITIONS.stream().allMatch(partition -> holderChecker.provenCount(partition) == 1);
        }
    }

    private final HolderChecker holderChecker;
    private final Map<String, Hold> mine = new TreeMap<>();
    private @Nullable PartitionAssigner partitionAssigner;
    private boolean leaving;

    PartitionWorkload(
            RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random, HolderChecker holderChecker) {
        super(recipeWorkloads, process, random);
        this.holderChecker = holderChecker;
    }

    @Override
    void ready() {
        leaving = false;
        Duration quiet = Duration.ofNanos(recipeWorkloads.workload.paceNanos() / 2);
        PartitionAssignerOptions options = PartitionAssignerOptions.of(id()).withQuietPeriod(quiet);
        partitionAssigner = PartitionAssigner.join(client(), root, PARTITIONS, options, new PartitionListener() {
            @Override
            public void onAssigned(Partition partition) {
                recipeWorkloads.guarded(() -> assigned(partition));
            }

            @Override
            public CompletionStage<Void> onEnded(Partition partition, boolean lost) {
                CompletableFuture<Void> ended = new CompletableFuture<>();
                recipeWorkloads.guarded(() -> revoked(partition, lost, ended));
                return ended;
            }
        });
    }

    private void assigned(Partition partition) {
        recipeWorkloads.reached(CoveragePoint.RECIPE_PARTITION_ASSIGNED);
        String claims = root + "/claims/" + partition.name();
        Hold hold = new Hold(
                this,
                partition.name() + "/" + partition.fencingToken(),
                partition.fencingToken(),
                1,
                partition::isHeld,
                () -> recipeWorkloads.existsBelow(claims, partition.fencingToken()));
        Hold before = mine.put(partition.name(), hold);
        ViolationError.unless(before == null, "RECIPE", "%s was assigned %s twice", this, partition);
        holderChecker.admitted(partition.name(), hold);
    }

    private void revoked(Partition partition, boolean lost, CompletableFuture<Void> ended) {
        recipeWorkloads.reached(lost ? CoveragePoint.RECIPE_PARTITION_LOST : CoveragePoint.RECIPE_PARTITION_MOVED);
        if (lost) {
            recipeWorkloads.noticed(this, partition + " is lost");
        }
        Runnable end = () -> {
            Hold hold = mine.remove(partition.name());
            if (hold != null) {
                hold.end();
            }
            ended.complete(null);
        };
        if (random.oneIn(2)) {
            end.run();
        } else {
            soon(1, end);
        }
    }

    @Override
    void deed() {
        PartitionAssigner now = partitionAssigner;
        if (now != null && !leaving && !recipeWorkloads.isCalming() && random.oneIn(15)) {
            leaving = true;
            afterClosing(now::closeAsync, () -> {
                if (recipeWorkloads.isOpen()) {
                    ready();
                }
            });
        }
    }

    @Override
    void stop() {
        PartitionAssigner now = partitionAssigner;
        if (now != null && !leaving) {
            leaving = true;
            track(now.closeAsync());
        }
    }
}
