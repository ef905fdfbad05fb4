package dev.baton.cli.backup;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.output.OutputFormat;
import dev.baton.cli.output.Printer;
import dev.baton.cli.output.Table;
import dev.baton.cli.znode.BulkWriter;
import dev.baton.cli.znode.SequenceRestorer;
import dev.baton.cli.znode.Subtree;
import dev.baton.client.BatonClient;
import dev.baton.client.error.BatonException;
import dev.baton.server.backup.Change;
import dev.baton.server.backup.Difference;
import dev.baton.server.backup.Difference.Kind;
import dev.baton.server.backup.History;
import dev.baton.server.backup.PastTree;
import dev.baton.server.backup.Undo;
import dev.baton.server.backup.ZnodeState;
import dev.baton.server.tree.SequenceCounter;
import dev.baton.server.tree.ZnodeLifetime;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Restores znodes in the running ensemble to their state at an earlier point in time. */
@Command(
        name = "undo",
        description = {
            "Reverts a subtree to an earlier time in the running ensemble.",
            "Restores data and ACLs, recreates deleted znodes and deletes newer ones. Sequence counters never decrease.",
            "Ephemeral znodes and /zookeeper are left unchanged.",
            "Stops if another client modifies one of the znodes concurrently."
        },
        footer = {
            "",
            "Examples:",
            "  baton undo /config --at 5m --from /var/lib/zookeeper --dry-run",
            "  baton undo /config --at '2026-12-20 12:30' --from /var/lib/zookeeper"
        })
public final class UndoCommand implements Callable<Integer> {
    private static final int CHANGES_SHOWN = 20;
    private static final String RERUN_ADVICE = "Running the command again also reverts what clients have written in the"
            + " meantime, so stop them and check with --dry-run first.";

    private final BatonCommand baton;

    @Mixin
    private Source source = new Source();

    @Mixin
    private SequenceRestorer sequences = new SequenceRestorer();

    @Parameters(paramLabel = "PATH")
    private String path = "";

    @Option(names = "--at", paramLabel = "TIME", required = true, description = Moment.HELP)
    private String at = "";

    @Option(names = "--no-children", description = "Revert only this znode, not its descendants.")
    private boolean noChildren;

    @Option(
            names = "--dry-run",
            description =
                    "Show what would change. A table has a summary per subtree and the first 20 changes; other formats have all changes.")
    private boolean dryRun;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    /** The transaction that created a znode, and the {@linkplain ZnodeState#owner() owner} that encodes its type. */
    private record Creation(long zxid, long owner) {}

    public UndoCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        baton.access().refuseChroot(path);
        Moment moment = Moment.parse(baton, at);
        BatonClient client = baton.client();
        SortedMap<String, ZnodeState> past;
        ZnodeState pastParent;
        Map<String, Creation> recreated = new HashMap<>();
        try (History history = source.open(baton.output().progress())) {
            String gap = moment.gapIn(history);
            if (gap != null) {
                throw new CommandException(
                        ExitCode.FAILED,
                        "Refused: " + gap + " Use the files of a member that is in sync, or pass a zxid to --at.");
            }
            PastTree tree = Source.treeAt(baton, history, moment.zxidIn(history));
            past = tree.subtree(path);
            pastParent = past.isEmpty() || path.equals(ZnodePath.ROOT) ? null : tree.find(ZnodePath.parent(path));
            history.forEachChange(tree.zxid() + 1, Long.MAX_VALUE, change -> {
                if (change.operation() == Change.Operation.CREATE && past.containsKey(change.path())) {
                    recreated.put(change.path(), new Creation(change.zxid(), change.owner()));
                }
            });
        }
        SortedMap<String, ZnodeState> present = readPresent(client);
        if (noChildren) {
            past.keySet().retainAll(Set.of(path));
        }
        if (present.isEmpty()) {
            requireRestorable(client, past, moment);
        }
        List<Difference> steps = Undo.steps(present, past);
        planSequences(present, past, pastParent, steps);
        noteKept(Undo.kept(present, past));
        boolean hasWrongTypes = noteWrongTypes(present, past, recreated);
        Map<String, Object> counts = new TreeMap<>(Map.of(
                "create",
                count(steps, Kind.CREATED),
                "change",
                count(steps, Kind.CHANGED),
                "delete",
                count(steps, Kind.DELETED)));
        String summary = counts.get("create") + " znodes to create, " + counts.get("change") + " to change, "
                + counts.get("delete") + " to delete"
                + (sequences.pendingCount() == 0
                        ? ""
                        : ", " + sequences.pendingCount() + " sequence counters to advance");
        if (dryRun) {
            preview(steps);
            baton.output().printNote("Would change the ensemble: " + summary + ".");
            return ExitCode.OK;
        }
        if (!steps.isEmpty() && !yes) {
            baton.confirmation().require(false, "There are " + summary + ". Continue?");
            refuseRecreated(steps, readPresent(client));
        }
        try {
            sequences.write(client, steps, baton.output().progress());
            sequences.finish(client);
        } catch (BatonException e) {
            baton.output()
                    .printNote("Stopped. Some znodes may already have been reverted. " + BulkWriter.remedyFor(e)
                            + RERUN_ADVICE);
            throw e;
        }
        sequences.requireComplete(RERUN_ADVICE);
        if (hasWrongTypes) {
            throw new CommandException(
                    ExitCode.FAILED,
                    "The data was restored, but the server may delete the recreated znodes above once they have no"
                            + " children. To restore their types, remove them with 'baton deleteall' and repeat the undo. "
                            + RERUN_ADVICE);
        }
        baton.printer().print("Done: " + summary + ".", counts);
        return ExitCode.OK;
    }

    /**
     * Fails if a path that is currently missing cannot be restored, because it did not exist in the earlier state
     * either, or because its parent is also missing.
     */
    private void requireRestorable(BatonClient client, SortedMap<String, ZnodeState> past, Moment moment) {
        if (past.isEmpty()) {
            throw new CommandException(
                    ExitCode.NO_ZNODE, path + " does not exist, and did not exist at " + moment + ".");
        }
        String missing = path;
        while (client.exists(ZnodePath.parent(missing)).isEmpty()) {
            missing = ZnodePath.parent(missing);
        }
        if (!missing.equals(path)) {
            throw new CommandException(
                    ExitCode.NO_ZNODE,
                    "The parent of " + path + " does not exist. Undo " + missing + " instead, or first restore only the"
                            + " parents with --no-children.");
        }
    }

    private void planSequences(
            SortedMap<String, ZnodeState> present,
            SortedMap<String, ZnodeState> past,
            @Nullable ZnodeState pastParent,
            List<Difference> steps) {
        present.values().forEach(node -> sequences.found(node.path(), SequenceCounter.of(node.stat())));
        past.values().stream()
                .filter(node -> !ZnodePath.isWithin(node.path(), "/zookeeper"))
                .forEach(node -> sequences.need(node.path(), SequenceCounter.of(node.stat())));
        if (pastParent != null && SequenceCounter.numberOf(path) >= 0) {
            // The path is a sequential znode, so also restore its parent's sequence counter. The parent is outside the
            // subtree being restored, but its counter was reset if it has been recreated.
            sequences.need(pastParent.path(), SequenceCounter.of(pastParent.stat()));
        }
        sequences.plan(steps);
    }

    /**
     * Reports the znodes that were recreated as containers or TTL nodes since the earlier state, and returns whether
     * any were found. Servers show such znodes as persistent, so only the log reveals their type. Changing the type
     * back would mean deleting the whole subtree, including any held locks, so that is left to the operator.
     */
    private boolean noteWrongTypes(
            Map<String, ZnodeState> present, Map<String, ZnodeState> past, Map<String, Creation> recreated) {
        boolean found = false;
        List<String> unknown = new ArrayList<>();
        for (ZnodeState now : present.values()) {
            ZnodeState then = past.get(now.path());
            if (then == null
                    || then.stat().czxid() == now.stat().czxid()
                    || then.stat().ephemeralOwner() != 0
                    || now.stat().ephemeralOwner() != 0) {
                continue;
            }
            Creation creation = recreated.get(now.path());
            if (creation == null || creation.zxid() != now.stat().czxid()) {
                unknown.add(now.path());
            } else if (creation.owner() != 0 && ZnodeLifetime.of(creation.owner()) != ZnodeLifetime.of(then.owner())) {
                found = true;
                baton.output()
                        .printNote(now.path() + " was recreated as a "
                                + (creation.owner() == ZnodeLifetime.CONTAINER_OWNER ? "container" : "TTL node")
                                + ", and an undo cannot change its type.");
            }
        }
        if (!unknown.isEmpty()) {
            baton.output()
                    .printNote(
                            "Warning: " + unknown.size() + " znodes were recreated after these files end, for example "
                                    + unknown.get(0)
                                    + ", so their types are unknown. If they are now containers or TTL nodes, the"
                                    + " server may delete them. To be sure, remove them before the undo.");
        }
        return found;
    }

    private void noteKept(List<Difference> kept) {
        if (!kept.isEmpty()) {
            baton.output()
                    .printNote(
                            kept.size() + " znodes differ but are left unchanged, for example "
                                    + kept.get(0).path()
                                    + ". An undo does not change ephemeral znodes, their parents, or /zookeeper and its quotas.");
        }
    }

    /**
     * Fails if another client recreated a znode while the operator was being asked. The version checks in the requests
     * cannot detect that, since a new znode can have the same version as a deleted one.
     */
    private static void refuseRecreated(List<Difference> steps, SortedMap<String, ZnodeState> now) {
        String recreated = Undo.findRecreated(steps, now);
        if (recreated != null) {
            throw new CommandException(
                    ExitCode.FAILED,
                    "Another client deleted and recreated " + recreated + ". Nothing was changed. " + RERUN_ADVICE);
        }
    }

    private static long count(List<Difference> steps, Kind kind) {
        return steps.stream().filter(step -> step.kind() == kind).count();
    }

    private SortedMap<String, ZnodeState> readPresent(BatonClient client) throws InterruptedException, IOException {
        SortedMap<String, ZnodeState> found = new TreeMap<>();
        Subtree subtree = new Subtree(client, path, true);
        subtree.show(baton.output().progress(), "Reading the ensemble");
        subtree.walk(noChildren ? 0 : Subtree.ALL_LEVELS, (node, depth) -> found.put(node.path(), node));
        subtree.requireComplete();
        return found;
    }

    private void preview(List<Difference> steps) {
        Printer printer = baton.printer();
        if (printer.format() != OutputFormat.TABLE || steps.isEmpty()) {
            printer.print(LogCommand.differenceTable(), steps);
            return;
        }
        Table<Map.Entry<String, List<Difference>>> summary = new Table<Map.Entry<String, List<Difference>>>()
                .column("SUBTREE", "subtree", Map.Entry::getKey)
                .column("CREATE", "create", row -> count(row.getValue(), Kind.CREATED))
                .column("CHANGE", "change", row -> count(row.getValue(), Kind.CHANGED))
                .column("DELETE", "delete", row -> count(row.getValue(), Kind.DELETED));
        printer.print(summary, List.copyOf(bySubtree(steps).entrySet()));
        baton.output().printLine("");
        printer.print(LogCommand.differenceTable(), steps.subList(0, Math.min(CHANGES_SHOWN, steps.size())));
        if (steps.size() > CHANGES_SHOWN) {
            baton.output()
                    .printLine((steps.size() - CHANGES_SHOWN)
                            + " more changes are not shown. Use --output ndjson to list them all.");
        }
    }

    /**
     * Groups the changes by subtree, with one group for each direct child of the path being restored. A child without
     * changed descendants is grouped under that path itself.
     */
    private SortedMap<String, List<Difference>> bySubtree(List<Difference> steps) {
        Set<String> subtrees = new HashSet<>();
        steps.stream()
                .filter(step -> !childAbove(step.path()).equals(step.path()))
                .forEach(step -> subtrees.add(childAbove(step.path())));
        SortedMap<String, List<Difference>> groups = new TreeMap<>();
        for (Difference step : steps) {
            String child = childAbove(step.path());
            groups.computeIfAbsent(subtrees.contains(child) ? child : path, key -> new ArrayList<>())
                    .add(step);
        }
        return groups;
    }

    /**
     * Returns the znode's ancestor that is a direct child of the path being restored, or the znode itself if it is no
     * deeper than a direct child.
     */
    private String childAbove(String znode) {
        int slash = znode.indexOf('/', path.length() + 1);
        return slash < 0 ? znode : znode.substring(0, slash);
    }
}
