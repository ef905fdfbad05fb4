package dev.baton.cli.backup;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.output.OutputFormat;
import dev.baton.cli.output.Printer;
import dev.baton.cli.output.Table;
import dev.baton.cli.znode.BulkWriter;
import dev.baton.cli.znode.Subtree;
import dev.baton.client.BatonClient;
import dev.baton.client.error.BatonException;
import dev.baton.server.backup.Difference;
import dev.baton.server.backup.History;
import dev.baton.server.backup.Undo;
import dev.baton.server.backup.ZnodeState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Gives znodes of the running ensemble their state of an earlier moment. */
@Command(
        name = "undo",
        description = {
            "Gives a znode and all below it the data and rights of an earlier moment, in the running ensemble.",
            "Creates deleted znodes, and deletes newer ones. Ephemeral znodes and /zookeeper do not change.",
            "Stops if another client changes one of these znodes meanwhile."
        },
        footer = {"", "Example:", "  baton undo /config --at 2026-12-20T12:30Z --from /var/lib/zookeeper --dry-run"})
public final class UndoCommand implements Callable<Integer> {
    private static final int CHANGES_SHOWN = 20;

    private final BatonCommand baton;

    @Mixin
    private Source source = new Source();

    @Parameters(paramLabel = "PATH")
    private String path = "";

    @Option(names = "--at", paramLabel = "MOMENT", required = true, description = "A time, or a zxid with 0x.")
    private String at = "";

    @Option(names = "--no-children", description = "Leave the znodes below as they are.")
    private boolean noChildren;

    @Option(
            names = "--dry-run",
            description =
                    "Only show a summary for each subtree and the first 20 changes. Other formats than table have all.")
    private boolean dryRun;

    @Option(names = "--yes", description = "Do not ask.")
    private boolean yes;

    public UndoCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        baton.refuseChroot(path);
        BatonClient client = baton.client();
        SortedMap<String, ZnodeState> past;
        try (History history = source.open(baton.progress())) {
            String gap = Source.gapBefore(history, at);
            if (gap != null) {
                throw new CommandException(
                        ExitCode.FAILED,
                        "Refused: " + gap + " Use the files of a member that is in sync, or choose a transaction.");
            }
            past = history.at(Source.zxidAt(history, at)).subtree(path);
        }
        SortedMap<String, ZnodeState> present = readPresent(client);
        if (noChildren) {
            past.keySet().retainAll(Set.of(path));
        }
        List<Difference> steps = Undo.steps(present, past);
        Map<String, Object> counts = new TreeMap<>(Map.of(
                "create",
                count(steps, "created"),
                "change",
                count(steps, "changed"),
                "delete",
                count(steps, "deleted")));
        String summary = counts.get("create") + " znodes to create, " + counts.get("change") + " to change, "
                + counts.get("delete") + " to delete";
        if (dryRun) {
            preview(steps);
            baton.printNote("Would change the ensemble: " + summary + ".");
            return ExitCode.OK;
        }
        if (!steps.isEmpty() && !yes) {
            baton.confirm(false, "There are " + summary + ". Continue?");
            refuseRecreated(steps, readPresent(client));
        }
        try {
            BulkWriter.send(client, Undo.requests(steps), baton.progress(), "Writing");
        } catch (BatonException e) {
            baton.printNote("Stopped. Some of the znodes can have their earlier state already. Run the command again.");
            throw e;
        }
        baton.printer().print("Done: " + summary + ".", counts);
        return ExitCode.OK;
    }

    /**
     * Refuses if another client has created a znode again while the operator was asked. Each request expects the version
     * of its znode, but a new znode can have the version of a deleted one.
     */
    private static void refuseRecreated(List<Difference> steps, SortedMap<String, ZnodeState> now) {
        String recreated = Undo.findRecreated(steps, now);
        if (recreated != null) {
            throw new CommandException(
                    ExitCode.FAILED,
                    "Another client has deleted " + recreated + " and created it again. Nothing has changed."
                            + " Run the command again.");
        }
    }

    private static long count(List<Difference> steps, String kind) {
        return steps.stream().filter(step -> step.kind().equals(kind)).count();
    }

    private SortedMap<String, ZnodeState> readPresent(BatonClient client) throws InterruptedException, IOException {
        SortedMap<String, ZnodeState> found = new TreeMap<>();
        Subtree subtree = new Subtree(client, path, true);
        subtree.show(baton.progress(), "Reading the ensemble");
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
                .column("CREATE", "create", row -> count(row.getValue(), "created"))
                .column("CHANGE", "change", row -> count(row.getValue(), "changed"))
                .column("DELETE", "delete", row -> count(row.getValue(), "deleted"));
        printer.print(summary, List.copyOf(bySubtree(steps).entrySet()));
        baton.printLine("");
        printer.print(LogCommand.differenceTable(), steps.subList(0, Math.min(CHANGES_SHOWN, steps.size())));
        if (steps.size() > CHANGES_SHOWN) {
            baton.printLine((steps.size() - CHANGES_SHOWN) + " more changes follow. --output ndjson prints all.");
        }
    }

    /** Groups the steps by the children of the path. A child without changes below it counts for the path itself. */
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

    /** Returns the child of the path that has a znode below it, or otherwise the znode. */
    private String childAbove(String znode) {
        int slash = znode.indexOf('/', path.length() + 1);
        return slash < 0 ? znode : znode.substring(0, slash);
    }
}
