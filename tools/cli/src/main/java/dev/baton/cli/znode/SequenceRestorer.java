package dev.baton.cli.znode;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.client.BatonClient;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.QuotaExceededException;
import dev.baton.server.backup.Difference;
import dev.baton.server.backup.ProgressListener;
import dev.baton.server.backup.Undo;
import dev.baton.server.tree.SequenceCounter;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import picocli.CommandLine.Option;

/**
 * Restores znodes together with the {@linkplain SequenceCounter sequence counters} of their parents. A parent whose
 * counter is behind would repeat numbers, and would refuse all sequential creates once it reaches a restored name.
 *
 * <p>The caller first describes the whole job with {@link #need} and {@link #plan}, then passes the steps to
 * {@link #write} in one or more parts, and calls {@link #finish}.
 */
public final class SequenceRestorer {
    private static final int STEPS_PER_SEND = 4096;

    @Option(
            names = "--max-sequence-steps",
            paramLabel = "N",
            description = "The limit for advancing a sequence counter in single steps, as is necessary on Apache"
                    + " ZooKeeper or without the admin permission. Default: 1000000.")
    private int stepsMax = 1_000_000;

    /** The value that the counter of each parent must reach. */
    private final Map<String, Integer> needed = new TreeMap<>();

    /** The value that each counter will have after the planned creates alone, as far as it is known. */
    private final Map<String, Long> expected = new HashMap<>();

    private final List<String> problems = new ArrayList<>();

    /** Records that the counter of a znode must reach a value. */
    public void need(String parent, int value) {
        if (value > 0) {
            needed.merge(parent, value, Math::max);
        }
    }

    /** Records the counter that a znode has now. */
    public void found(String parent, int value) {
        if (value > 0) {
            expected.merge(parent, (long) value, Long::sum);
        }
    }

    /** Records steps that will be written. Each create advances the counter of its parent by one. */
    public void plan(List<Difference> steps) {
        steps.stream()
                .filter(step -> step.before() == null)
                .forEach(step -> expected.merge(ZnodePath.parent(step.path()), 1L, Long::sum));
    }

    private boolean isBehind(String parent) {
        return needed.getOrDefault(parent, 0) > expected.getOrDefault(parent, 0L);
    }

    /** Returns the number of counters that must still be advanced. */
    public long pendingCount() {
        return needed.keySet().stream().filter(this::isBehind).count();
    }

    /**
     * Writes steps, and advances each counter right after the first restored child. If that happened later, running
     * producers could take the names of the other children; if earlier, the server could delete the parent as an empty
     * container.
     */
    public void write(BatonClient client, List<Difference> steps, ProgressListener progress) {
        Set<String> parents = new TreeSet<>();
        Set<String> early = new HashSet<>();
        for (Difference step : steps) {
            String path = step.path();
            if (step.before() == null && isBehind(ZnodePath.parent(path)) && parents.add(ZnodePath.parent(path))) {
                while (early.add(path) && !path.equals(ZnodePath.ROOT)) {
                    path = ZnodePath.parent(path);
                }
            }
        }
        List<Difference> first =
                steps.stream().filter(step -> early.contains(step.path())).toList();
        List<Difference> rest =
                steps.stream().filter(step -> !early.contains(step.path())).toList();
        BulkWriter.send(client, Undo.requests(first), ProgressListener.NONE, "");
        advance(client, parents);
        BulkWriter.send(client, Undo.requests(rest), progress, "Writing");
    }

    /** Advances the counters of the parents that got no children. */
    public void finish(BatonClient client) {
        advance(client, needed.keySet().stream().filter(this::isBehind).toList());
    }

    /** Fails if a counter is still behind. This is checked only after writing, because the data matters more. */
    public void requireComplete() {
        if (!problems.isEmpty()) {
            throw new CommandException(
                    ExitCode.FAILED,
                    String.join("\n", problems)
                            + "\nThe znodes were written, but sequential creates under these parents may fail"
                            + " or reuse numbers. Fix the problems above and run the command again.");
        }
    }

    private void advance(BatonClient client, Collection<String> parents) {
        for (String parent : parents) {
            int value = needed.getOrDefault(parent, 0);
            needed.remove(parent);
            String problem = "Cannot advance the sequence counter of " + parent + " to " + value + ": ";
            try {
                int left = advance(client, parent, value);
                if (left > 0) {
                    problems.add(problem + "this takes " + left + " single steps. Raise --max-sequence-steps.");
                }
            } catch (NoAuthException e) {
                problems.add(problem + "this needs the create and delete permissions. Add --auth.");
            } catch (QuotaExceededException e) {
                problems.add(problem + "its quota is exhausted. Raise the quota.");
            } catch (NoNodeException e) {
                // The parent was deleted meanwhile, and its counter with it.
            }
        }
    }

    /** Advances a parent's sequence counter to a value, and returns how far it is still behind afterwards. */
    private int advance(BatonClient client, String parent, int value) {
        // Start with a single step. A Baton leader then moves the counter straight to the value, whereas other servers
        // advance it by one per step.
        int steps = Math.min(1, distance(client, parent, value));
        while (steps > 0) {
            List<OpRequest> requests = new ArrayList<>();
            for (int i = 0; i < steps; i++) {
                requests.addAll(Undo.advanceSequence(parent, value));
            }
            BulkWriter.send(client, requests, ProgressListener.NONE, "");
            int left = distance(client, parent, value);
            if (left > stepsMax) {
                return left;
            }
            steps = Math.min(STEPS_PER_SEND, left);
        }
        return 0;
    }

    private static int distance(BatonClient client, String parent, int value) {
        return client.exists(parent)
                .map(stat -> Math.max(0, value - SequenceCounter.of(stat)))
                .orElse(0);
    }
}
