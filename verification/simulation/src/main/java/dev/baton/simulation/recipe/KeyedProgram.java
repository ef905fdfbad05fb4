package dev.baton.simulation.recipe;

import dev.baton.client.ClientOptions;
import dev.baton.client.DeleteOptions;
import dev.baton.client.RequestListener;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NotEmptyException;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.instrument.SimulatedJdk;
import dev.baton.wire.op.OpCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A simulated client that uses a lock with a fixed name and, in some runs, locks with {@link ShortLivedNames}. A random
 * contender would almost never arrive in the milliseconds during which a lock's parent znode is being removed. So
 * whenever a client reads the parents that it is about to remove, this class makes that client and others contend for
 * those locks.
 */
abstract class KeyedProgram extends RecipeProgram {
    static final String FIXED_NAME = "a";

    private static final int CONTENDERS_MAX = 3;
    private static final int REPLACES_ONE_IN = 10;
    private static final int REMOVES_ONE_IN = 10;
    private static final long ARRIVAL_NANOS = 2 * SimContext.MILLI;

    private final ShortLivedNames names;

    KeyedProgram(RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random) {
        super(recipeWorkloads, process, random);
        this.names = recipeWorkloads.shortLivedNames;
    }

    /** Starts one action on the lock with this name. */
    abstract void use(String name);

    @Override
    final ClientOptions customize(ClientOptions options) {
        return names.enabled ? options.withRequestListener(new Removals()) : options;
    }

    @Override
    final void deed() {
        use(names.enabled && !random.oneIn(4) ? names.next(random) : FIXED_NAME);
        if (names.enabled && random.oneIn(REPLACES_ONE_IN)) {
            replaceParent();
        }
        if (names.enabled && random.oneIn(REMOVES_ONE_IN)) {
            removeParent();
        }
    }

    /**
     * Removes the parent znode of a lock that was in use a moment ago, as a closing client or the server may do. Recent
     * users of the lock still assume that the parent exists, so they notice only when creating their own znode fails.
     */
    private void removeParent() {
        List<String> free = names.free();
        if (!free.isEmpty()) {
            String name = free.get(free.size() - 1);
            // The version check protects a parent that an operator replaces in the meantime.
            trackRequest(
                    client().deleteAsync(root + "/" + name, DeleteOptions.DEFAULT.withVersion(0)),
                    done -> {},
                    error -> {});
            sendContender(name);
        }
    }

    /** Replaces a container that is about to be removed with a persistent znode, as an operator might. */
    private void replaceParent() {
        List<String> free = names.free();
        if (free.isEmpty()) {
            return;
        }
        String path = root + "/" + free.get(free.size() - 1);
        // The setData changes the znode's version, which is the only way to make a delete that is already in flight
        // fail.
        var replacement = client().transaction().delete(path).create(path, null).setData(path, null);
        trackRequest(
                replacement.commitAsync(),
                done -> {
                    recipeWorkloads.reached(CoveragePoint.RECIPE_KEY_REPLACED);
                    names.createdByOperator(path);
                },
                error -> {});
    }

    /** Records that the lock with this name was acquired. */
    final void admitted(String name) {
        if (!name.equals(FIXED_NAME)) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_KEY_HELD);
        }
    }

    /** Checks that an acquisition did not fail because its parent znode was removed. */
    final void checkFailure(Throwable error) {
        ViolationError.unless(
                !(error instanceof NoNodeException),
                "RECIPE",
                "%s failed because a parent znode is missing: %s",
                this,
                error);
    }

    private void sendContenders() {
        // Send no more contenders once the run is winding down. Each contender leaves another parent to remove, and
        // each removal triggers more contenders, however slow the workload is. With short epochs, their writes would
        // force elections so often that no abandoned session could ever expire.
        if (recipeWorkloads.isCalming()) {
            return;
        }
        List<String> free = names.free();
        for (String name : free.subList(0, Math.min(CONTENDERS_MAX, free.size()))) {
            if (random.oneIn(2)) {
                sendContender(name);
            }
        }
    }

    private void sendContender(String name) {
        if (random.of(recipeWorkloads.programs) instanceof KeyedProgram other && other.isAlive()) {
            long delay = 1 + random.exponential(ARRIVAL_NANOS);
            SimulatedJdk.as(other.process, () -> other.later(delay, () -> other.arrive(name)));
        }
    }

    private void arrive(String name) {
        if (recipeWorkloads.isOpen() && !client().state().isFinal()) {
            use(name);
        }
    }

    /**
     * Detects when the client removes unused lock parents. Only that cleanup sends a multiRead followed by a
     * transaction with deletes.
     */
    private final class Removals implements RequestListener {
        private boolean justRead;

        @Override
        public @Nullable Pending onStart(String operation, @Nullable String path) {
            boolean deletes = justRead && operation.equals(OpCode.MULTI.spec().userName());
            justRead = false;
            if (operation.equals(OpCode.MULTI_READ.spec().userName())) {
                recipeWorkloads.guarded(KeyedProgram.this::sendContenders);
                return error -> justRead = error == null;
            }
            if (operation.equals(OpCode.CREATE2.spec().userName()) && path != null && path.contains("/_c_")) {
                return this::participantCreated;
            }
            return deletes ? this::deleted : null;
        }

        private void participantCreated(@Nullable BatonException error) {
            if (error instanceof NoNodeException) {
                recipeWorkloads.reached(CoveragePoint.RECIPE_KEY_REMOVED_BEFORE_CONTENDER);
            }
        }

        private void deleted(@Nullable BatonException error) {
            if (error == null) {
                recipeWorkloads.reached(CoveragePoint.RECIPE_KEY_REMOVED);
            } else if (error instanceof NotEmptyException) {
                recipeWorkloads.reached(CoveragePoint.RECIPE_KEY_REMOVAL_PREVENTED);
            }
        }

        @Override
        public void onEnd(String operation, @Nullable String path, long elapsedNanos, @Nullable BatonException error) {
            // The simulated driver reports no errors here.
        }
    }
}
