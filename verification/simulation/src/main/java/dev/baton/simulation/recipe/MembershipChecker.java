package dev.baton.simulation.recipe;

import dev.baton.server.tree.Znode;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Compares the members that exist in the history with the view of each participant. */
record MembershipChecker(RecipeWorkloads recipeWorkloads) implements RecipeChecker {
    /** Parent of the sequential znodes, relative to the recipe's root. */
    static final String KEPT = "/b";

    private static final String NAMED = "/a";

    /** A participant that registers itself as a member and watches the other members. */
    interface Viewer {
        /**
         * Returns the path of the participant's znode, relative to the recipe's root, or null if it should currently
         * have none.
         */
        @Nullable
        String wanted();

        /** Returns the name of the participant's sequential znode, or null if it should have none. */
        default @Nullable String keeps() {
            return null;
        }

        /** Returns whether the participant's view is current and contains exactly these ids. */
        boolean sees(List<String> ids);
    }

    /** Returns whether all expected members exist and all participants see them. */
    @Override
    public boolean isCalm() {
        TreeSet<String> there = childrenOf(NAMED);
        return there.equals(wanted(Viewer::wanted))
                && childrenOf(KEPT).equals(wanted(Viewer::keeps))
                && recipeWorkloads.programs.stream()
                        .filter(RecipeProgram::isAlive)
                        .allMatch(program -> ((Viewer) program).sees(List.copyOf(there)));
    }

    private TreeSet<String> childrenOf(String parent) {
        Znode node = recipeWorkloads.historyChecker.tree().find(recipeWorkloads.root + parent);
        TreeSet<String> there = new TreeSet<>();
        if (node != null) {
            node.forEachChildName(there::add);
        }
        return there;
    }

    private TreeSet<String> wanted(Function<Viewer, @Nullable String> question) {
        TreeSet<String> wanted = new TreeSet<>();
        for (RecipeProgram program : recipeWorkloads.programs) {
            String own = question.apply((Viewer) program);
            if (program.isAlive() && own != null) {
                wanted.add(own);
            }
        }
        return wanted;
    }
}
