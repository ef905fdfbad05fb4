package dev.baton.simulation.recipe;

import dev.baton.server.tree.Znode;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import java.util.ArrayList;
import java.util.List;

/**
 * Lock names that are each used only briefly, as in an application with one lock per order. Also checks that no client
 * deletes a parent that an operator has created.
 */
final class ShortLivedNames {
    private final RecipeWorkloads recipeWorkloads;
    private final List<String> names = new ArrayList<>();
    private final List<String> operatorsPaths = new ArrayList<>();

    /** Whether the run uses such names at all. The other runs keep all contention on one name. */
    final boolean enabled;

    ShortLivedNames(RecipeWorkloads recipeWorkloads, SeededRandom random) {
        this.recipeWorkloads = recipeWorkloads;
        this.enabled = random.oneIn(2);
    }

    /** Returns a new name, or sometimes repeats the last one. Some names are nested below a parent of their own. */
    String next(SeededRandom random) {
        if (names.isEmpty() || !random.oneIn(3)) {
            names.add("k" + names.size() + (random.oneIn(4) ? "/nested" : ""));
        }
        return names.get(names.size() - 1);
    }

    /** Returns the names whose znodes exist but have no participants, the oldest first. */
    List<String> free() {
        List<String> free = new ArrayList<>();
        for (String name : names) {
            String path = recipeWorkloads.root + "/" + name;
            Znode node = recipeWorkloads.historyChecker.tree().find(path);
            if (node != null && !hasParticipants(node) && !operatorsPaths.contains(path)) {
                free.add(name);
            }
        }
        return free;
    }

    private static boolean hasParticipants(Znode node) {
        boolean[] found = new boolean[1];
        node.forEachChild(child -> found[0] |= child.name().startsWith("_c_") || hasParticipants(child));
        return found[0];
    }

    /** Records that an operator has created a persistent parent, which must stay. */
    void createdByOperator(String path) {
        operatorsPaths.add(path);
    }

    void check() {
        for (String path : operatorsPaths) {
            ViolationError.unless(
                    recipeWorkloads.historyChecker.tree().find(path) != null,
                    "RECIPE",
                    "a client deleted %s, which an operator had created",
                    path);
        }
    }
}
