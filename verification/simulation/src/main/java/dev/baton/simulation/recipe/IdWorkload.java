package dev.baton.simulation.recipe;

import dev.baton.recipes.atomic.IdAllocator;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Requests ids, which must be unique across participants. */
final class IdWorkload extends RecipeProgram {
    private static final int BLOCK = 4;

    /** All ids that have been issued. */
    static final class Ids implements RecipeChecker {
        private final Set<Long> given = new HashSet<>();
    }

    private final Ids ids;
    private @Nullable IdAllocator allocator;
    private long calls;

    /** The ids in call order. Results can arrive in a different order. */
    private final NavigableMap<Long, Long> byCall = new TreeMap<>();

    IdWorkload(RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random, Ids ids) {
        super(recipeWorkloads, process, random);
        this.ids = ids;
    }

    @Override
    void ready() {
        allocator = IdAllocator.on(client(), root, BLOCK);
    }

    @Override
    void deed() {
        IdAllocator now = allocator;
        if (now != null) {
            long call = ++calls;
            track(now.nextAsync(), id -> {
                recipeWorkloads.reached(CoveragePoint.RECIPE_ID_GIVEN);
                ViolationError.unless(ids.given.add(id), "RECIPE", "%s got id %s, which was already issued", this, id);
                boolean inOrder = byCall.headMap(call).values().stream().allMatch(earlier -> earlier < id)
                        && byCall.tailMap(call).values().stream().allMatch(later -> later > id);
                ViolationError.unless(
                        inOrder,
                        "RECIPE",
                        "%s got id %s for call %s, which is out of order with its other calls: %s",
                        this,
                        id,
                        call,
                        byCall);
                byCall.put(call, id);
            });
        }
    }
}
