package dev.baton.simulation.recipe;

import dev.baton.client.DataCodec;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.node.NodeValue.Versioned;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Increments a number in a {@link NodeValue}. If an update is lost, or two clients replace the same version, then two
 * updates write the same number.
 */
final class ValueWorkload extends RecipeProgram {
    private static final DataCodec<Long> NUMBER = DataCodec.of(
            number -> ByteBuffer.allocate(Long.BYTES).putLong(number).array(),
            bytes -> ByteBuffer.wrap(bytes).getLong());

    /** The numbers that all clients have written. */
    static final class Versions implements RecipeChecker {
        private final Set<Long> written = new HashSet<>();
        private long newest;
    }

    private final Versions versions;
    private @Nullable NodeValue<Long> value;
    private @Nullable Versioned<Long> known;
    private final MonotonicChecker observed = new MonotonicChecker(this);

    ValueWorkload(RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random, Versions versions) {
        super(recipeWorkloads, process, random);
        this.versions = versions;
    }

    @Override
    void ready() {
        NodeValue<Long> made = NodeValue.on(impatientClient(), root, NUMBER);
        value = made;
        var unused = made.addListener(number -> recipeWorkloads.guarded(() -> {
            recipeWorkloads.reached(CoveragePoint.RECIPE_VALUE_WATCHED);
            observed.see(number.orElse(0L));
        }));
    }

    @Override
    void deed() {
        NodeValue<Long> now = value;
        if (now == null) {
            return;
        }
        Versioned<Long> before = known;
        switch (random.nextInt(4)) {
            case 0 -> {
                long atLeast = recipeWorkloads.workload.isSyncReliable() ? versions.newest : 0;
                track(now.getVersionedAsync(), read -> {
                    known = read;
                    ViolationError.unless(
                            read.value().orElse(0L) >= atLeast,
                            "RECIPE",
                            "%s read %s after it had already seen %s",
                            this,
                            read,
                            atLeast);
                });
            }
            case 1 -> {
                if (before != null) {
                    known = null;
                    long next = before.value().orElse(0L) + 1;
                    track(now.compareAndSetAsync(before, next), done -> {
                        if (done) {
                            recipeWorkloads.reached(CoveragePoint.RECIPE_VALUE_SWAPPED);
                            written(next);
                        }
                    });
                }
            }
            default ->
                track(now.updateAndGetAsync(old -> old.orElse(0L) + 1), next -> {
                    recipeWorkloads.reached(CoveragePoint.RECIPE_VALUE_CHANGED);
                    written(next);
                });
        }
    }

    private void written(long number) {
        ViolationError.unless(
                versions.written.add(number),
                "RECIPE",
                "%s wrote %s, which another update had already written",
                this,
                number);
        versions.newest = Math.max(versions.newest, number);
    }
}
