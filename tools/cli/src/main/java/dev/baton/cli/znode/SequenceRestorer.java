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
import dev.baton.server.tree.ZnodeLifetime;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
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

    /** The value that each parent's sequence counter must reach. */
    private final Map<String, Integer> needed = new TreeMap<>();

    /** The value that each counter had before the restore, as far as it is known. */
    private final Map<String, Integer> current = new HashMap<>();

    /** The number of children that will be created under each parent. */
    private final Map<String, Long> creates = new HashMap<>();

    /** The parents under which children with sequence numbers will be created. */
    private final Set<String> queues = new HashSet<>();

    private final List<Problem> problems = new ArrayList<>();

    private record Problem(String parent, int value, String reason) {
        String message() {
            return "Cannot advance the sequence counter of " + parent + " to " + value + ": " + reason;
        }
    }

    /** Records that a znode's sequence counter must reach a value. */
    public void need(String parent, int value) {
        if (value > 0) {
            needed.merge(parent, value, Math::max);
        }
    }

    /** Records the current value of a znode's sequence counter. */
    public void found(String parent, int value) {
        if (value > 0) {
            current.put(parent, value);
        }
    }

    /** Records steps that will be written. Each create advances the counter of its parent by one. */
    public void plan(List<Difference> steps) {
        for (Difference step : steps) {
            if (step.before() == null) {
                creates.merge(ZnodePath.parent(step.path()), 1L, Long::sum);
                if (SequenceCounter.numberOf(step.path()) >= 0) {
                    queues.add(ZnodePath.parent(step.path()));
                }
            }
        }
    }

    private boolean isBehind(String parent) {
        // If the children have sequence numbers, don't rely on their creates to advance the counter: running producers
        // could meanwhile take the names of the children that are not restored yet.
        long planned = queues.contains(parent) ? 0 : creates.getOrDefault(parent, 0L);
        return needed.getOrDefault(parent, 0) > current.getOrDefault(parent, 0) + planned;
    }

    /** Returns the number of sequence counters that must still be advanced. */
    public long pendingCount() {
        return needed.keySet().stream().filter(this::isBehind).count();
    }

    /**
     * Writes the changes. A single transaction creates a new parent, advances its sequence counter and creates its
     * first child. If the counter were advanced later, running producers could take the names of the other children. If
     * the first child were created later, the server could delete the parent as an empty container.
     */
    public void write(BatonClient client, List<Difference> steps, ProgressListener progress) {
        Map<String, Difference> unwritten = new LinkedHashMap<>();
        steps.forEach(step -> unwritten.put(step.path(), step));
        // Descendants go first, because writing them also advances the counters of their new ancestors.
        firstCreates(steps).descendingMap().forEach((parent, first) -> {
            if (isBehind(parent)) {
                writeWithAncestors(client, first, unwritten);
            }
        });
        BulkWriter.send(client, Undo.requests(List.copyOf(unwritten.values())), progress, "Writing");
    }

    /**
     * Maps each znode whose sequence counter must be advanced to the first child that will be created under it. A new
     * znode that gets no children maps to itself.
     */
    private NavigableMap<String, String> firstCreates(List<Difference> steps) {
        NavigableMap<String, String> first = new TreeMap<>();
        List<Difference> created =
                steps.stream().filter(step -> step.before() == null).toList();
        created.forEach(step -> first.putIfAbsent(ZnodePath.parent(step.path()), step.path()));
        created.stream()
                .filter(this::mayAdvanceWhileEmpty)
                .forEach(step -> first.putIfAbsent(step.path(), step.path()));
        first.keySet().removeIf(parent -> !isBehind(parent));
        return first;
    }

    private boolean mayAdvanceWhileEmpty(Difference step) {
        return queues.contains(step.path())
                || step.after() != null && step.after().owner() != ZnodeLifetime.CONTAINER_OWNER;
    }

    /** Creates a znode and its missing ancestors, and advances the counters along the way. */
    private void writeWithAncestors(BatonClient client, String leaf, Map<String, Difference> unwritten) {
        List<Difference> changed = new ArrayList<>();
        List<Difference> created = new ArrayList<>();
        for (String path = leaf; ; path = ZnodePath.parent(path)) {
            Difference step = unwritten.remove(path);
            if (step != null) {
                (step.before() == null ? created : changed).add(0, step);
            }
            if (path.equals(ZnodePath.ROOT)) {
                break;
            }
        }
        // The creates may depend on the restored ACL of an ancestor.
        BulkWriter.send(client, Undo.requests(changed), ProgressListener.NONE, "");
        int count = created.size();
        while (count > 0 && !tryCreateAndAdvance(client, created.subList(0, count))) {
            count--;
        }
        BulkWriter.send(client, Undo.requests(created.subList(count, created.size())), ProgressListener.NONE, "");
        advance(client, countersOf(created));
    }

    /** Creates znodes and advances their counters atomically. Returns false if that is too large or not allowed. */
    private boolean tryCreateAndAdvance(BatonClient client, List<Difference> created) {
        List<OpRequest> requests = new ArrayList<>(Undo.requests(created));
        for (String parent : countersOf(created)) {
            int value = needed.getOrDefault(parent, 0);
            long children = created.stream()
                    .filter(step -> ZnodePath.parent(step.path()).equals(parent))
                    .count();
            if (value > current.getOrDefault(parent, 0) + children) {
                requests.addAll(Undo.advanceSequence(parent, value));
            }
        }
        if (!BulkWriter.fitsOneTransaction(requests)) {
            return false;
        }
        try {
            BulkWriter.send(client, requests, ProgressListener.NONE, "");
            return true;
        } catch (NoAuthException | QuotaExceededException e) {
            return false;
        }
    }

    /** Returns the znodes whose counters must advance together with these creates. */
    private Set<String> countersOf(List<Difference> created) {
        Set<String> parents = new TreeSet<>();
        created.forEach(step -> parents.add(ZnodePath.parent(step.path())));
        created.stream().filter(this::mayAdvanceWhileEmpty).forEach(step -> parents.add(step.path()));
        parents.removeIf(parent -> !isBehind(parent));
        return parents;
    }

    /** Advances the counters of the parents for which no children were created. */
    public void finish(BatonClient client) {
        advance(client, needed.keySet().stream().filter(this::isBehind).toList());
        // The restored children may have advanced a counter far enough by themselves.
        problems.removeIf(problem -> isSolved(client, problem));
    }

    private static boolean isSolved(BatonClient client, Problem problem) {
        try {
            return distance(client, problem.parent(), problem.value()) == 0;
        } catch (NoAuthException e) {
            return false;
        }
    }

    /**
     * Fails if any sequence counter is still too low. This is checked only after the znodes have been written, because
     * restoring their data matters more.
     *
     * @param rerunAdvice tells the operator how to run the command again
     */
    public void requireComplete(String rerunAdvice) {
        if (!problems.isEmpty()) {
            throw new CommandException(
                    ExitCode.FAILED,
                    String.join("\n", problems.stream().map(Problem::message).toList())
                            + "\nThe znodes were written, but sequential creates under these parents may fail"
                            + " or reuse numbers. Fix the problems above. " + rerunAdvice);
        }
    }

    private void advance(BatonClient client, Collection<String> parents) {
        for (String parent : parents) {
            int value = needed.getOrDefault(parent, 0);
            needed.remove(parent);
            try {
                int left = advance(client, parent, value);
                if (left > 0) {
                    problems.add(new Problem(
                            parent, value, "this takes " + left + " individual steps. Raise --max-sequence-steps."));
                }
            } catch (NoAuthException e) {
                problems.add(new Problem(parent, value, "this needs the create and delete permissions. Add --auth."));
            } catch (QuotaExceededException e) {
                problems.add(new Problem(parent, value, "its quota is exhausted. Raise the quota."));
            } catch (NoNodeException e) {
                // The parent was deleted meanwhile, and its counter with it.
            }
        }
    }

    /** Advances a parent's sequence counter to a value, and returns how far it is still behind afterwards. */
    private int advance(BatonClient client, String parent, int value) {
        // Start with a single step, which creates and deletes a temporary child. On Baton, that sets the counter
        // directly to the target value, whereas other servers advance it by only one per child.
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
