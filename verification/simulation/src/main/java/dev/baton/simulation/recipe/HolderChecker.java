package dev.baton.simulation.recipe;

import dev.baton.simulation.check.ZnodeHistory;
import dev.baton.simulation.client.Recipe;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a lock or other resource never has more holders than its capacity, in two ways. In the history, the
 * znodes of admitted holders never exceed the capacity. By the clock, the holders with a valid lease never exceed it.
 * The second check is disabled in runs with fast clocks or manually deleted znodes, since a lease cannot detect either.
 */
final class HolderChecker implements RecipeChecker {
    /**
     * The waiting time after which a participant is assumed to have set a watch on its own znode. It allows for a late
     * timer and the request's round trip.
     */
    private static final long LONG_WAIT_NANOS = SimContext.SECOND;

    /** One holder of the resource. */
    static final class Hold {
        private final RecipeProgram program;
        private final String node;
        private final long token;
        private final BooleanSupplier proven;
        private final BooleanSupplier there;
        private int weight;
        private boolean ended;
        private long sinceNanos = Long.MAX_VALUE;
        private boolean wasUnproven;
        private @Nullable String path;

        /**
         * Creates a holder that was admitted now.
         *
         * @param node identifies the hold; holders with the same value count once
         * @param proven returns whether the holder can prove that it holds the resource now
         * @param there returns whether the holder's znode exists in the history
         */
        Hold(
                RecipeProgram program,
                String node,
                long token,
                int weight,
                BooleanSupplier proven,
                BooleanSupplier there) {
            this.program = program;
            this.node = node;
            this.token = token;
            this.weight = weight;
            this.proven = proven;
            this.there = there;
        }

        /** Sets the path of the holder's znode, if it has its own. */
        Hold at(String nodePath) {
            path = nodePath;
            return this;
        }

        /** Sets when the participant began to wait. By default, it is assumed not to have waited. */
        Hold since(long nanos) {
            sinceNanos = nanos;
            return this;
        }

        /**
         * Returns whether the znode was deleted manually before the participant could have watched it. Such a
         * participant may be admitted much later.
         */
        boolean isDeletedUnseen() {
            long deleted = path == null ? Long.MAX_VALUE : program.recipeWorkloads.deletedByHandAt(path);
            return deleted - LONG_WAIT_NANOS <= sinceNanos;
        }

        /** Marks the hold as released or lost. */
        void end() {
            ended = true;
        }

        /** Stops counting this hold toward the capacity, since another hold of the same process replaces it. */
        void yield() {
            weight = 0;
        }

        boolean isProven() {
            return !ended && program.isAlive() && proven.getAsBoolean();
        }

        @Override
        public String toString() {
            return program.id() + " " + node + " token " + Long.toHexString(token) + " weight " + weight
                    + (there.getAsBoolean() ? " there" : " gone") + (ended ? " ended" : "");
        }
    }

    private final RecipeWorkloads recipeWorkloads;
    private final int capacity;
    private final Map<String, List<Hold>> holds = new TreeMap<>();
    private final Map<String, Long> newest = new TreeMap<>();

    /** The zxids at which the znodes of earlier holders were deleted, by resource and fencing token. */
    private final Map<String, TreeMap<Long, Long>> vacated = new TreeMap<>();

    HolderChecker(RecipeWorkloads recipeWorkloads, int capacity) {
        this.recipeWorkloads = recipeWorkloads;
        this.capacity = capacity;
    }

    int capacity() {
        return capacity;
    }

    /** Records that a participant was admitted. */
    void admitted(String what, Hold hold) {
        long before = newest.getOrDefault(what, 0L);
        if (hold.weight == capacity) {
            ViolationError.unless(
                    !hold.there.getAsBoolean() || hold.token >= before,
                    "G16",
                    "%s acquired %s after the higher fencing token %x was granted",
                    hold,
                    what,
                    before);
            newest.put(what, Math.max(before, hold.token));
            checkTurn(what, hold);
        } else if (recipeWorkloads.recipe == Recipe.READ_WRITE_LOCK) {
            newest.put(what, Math.max(before, hold.token)); // a writer's token exceeds those of earlier readers, too
        }
        holds.computeIfAbsent(what, key -> new ArrayList<>()).add(hold);
        checkOne(what);
    }

    /**
     * Checks that participants become holders in order. A participant may become the holder even if its znode has been
     * deleted, but only if the deletion came after the znode reached the front of the queue. A znode that was deleted
     * manually before the participant watched it is exempt.
     */
    private void checkTurn(String what, Hold hold) {
        noteVacated(what);
        if (recipeWorkloads.vandals && hold.isDeletedUnseen()) {
            return;
        }
        long gone = goneAt(hold);
        long turn = vacated.getOrDefault(what, new TreeMap<>()).headMap(hold.token).values().stream()
                .mapToLong(Long::longValue)
                .max()
                .orElse(0);
        ViolationError.unless(
                gone > turn,
                "G16",
                "%s acquired %s, whose turn came at zxid %x, but its znode was already deleted at zxid %x",
                hold,
                what,
                turn,
                gone);
    }

    private void noteVacated(String what) {
        for (Hold hold : holds.getOrDefault(what, List.of())) {
            long gone = goneAt(hold);
            if (gone < Long.MAX_VALUE) {
                vacated.computeIfAbsent(what, key -> new TreeMap<>()).put(hold.token, gone);
            }
        }
    }

    /**
     * Returns the zxid at which the holder's znode was deleted, or {@link Long#MAX_VALUE} if it exists or is unknown.
     */
    private long goneAt(Hold hold) {
        String path = hold.path;
        if (path == null || hold.there.getAsBoolean()) {
            return Long.MAX_VALUE;
        }
        return recipeWorkloads
                .historyChecker
                .paths()
                .between(path, 0, recipeWorkloads.historyChecker.lastZxid())
                .stream()
                .filter(version -> !version.exists())
                .mapToLong(ZnodeHistory.Version::zxid)
                .max()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns the number of holders that can prove that they hold the resource. */
    long provenCount(String what) {
        return holds.getOrDefault(what, List.of()).stream()
                .filter(Hold::isProven)
                .count();
    }

    @Override
    public void check() {
        holds.keySet().forEach(this::checkOne);
        // Drop empty lists, since this runs after every action and most short-lived names are never used again.
        holds.values().removeIf(List::isEmpty);
    }

    /** Reports a hold that is valid again. The programs themselves report a hold that is lost for good. */
    private void checkNotSuspended(Hold hold) {
        if (!hold.isProven()) {
            hold.wasUnproven = true;
        } else if (hold.wasUnproven) {
            recipeWorkloads.noticed(hold, "it was suspended");
        }
    }

    private void checkOne(String what) {
        List<Hold> all = holds.getOrDefault(what, List.of());
        noteVacated(what);
        all.forEach(this::checkNotSuspended);
        all.removeIf(hold -> !hold.there.getAsBoolean() && !hold.isProven());
        int there = 0;
        int proven = 0;
        int parties = 0;
        Set<String> nodes = new HashSet<>();
        for (Hold hold : all) {
            if (hold.there.getAsBoolean() && nodes.add(hold.node)) {
                there += hold.weight;
            }
            if (hold.isProven()) {
                proven += recipeWorkloads.workload.locks().isLeasePromised(hold.program.process) ? hold.weight : 0;
                parties++;
            }
        }
        ViolationError.unless(
                there <= capacity,
                "G16",
                "%s: the holders whose znodes exist exceed the capacity of %s: %s",
                what,
                capacity,
                all);
        if (!recipeWorkloads.vandals) {
            ViolationError.unless(
                    proven <= capacity,
                    "G16",
                    "%s: the holders with a valid lease exceed the capacity of %s: %s",
                    what,
                    capacity,
                    all);
        }
        if (parties > 1) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_HELD_TOGETHER);
        }
    }
}
