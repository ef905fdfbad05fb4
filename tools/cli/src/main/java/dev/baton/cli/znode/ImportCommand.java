package dev.baton.cli.znode;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.Confirmation;
import dev.baton.cli.ExitCode;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.error.BatonException;
import dev.baton.data.Acl;
import dev.baton.server.backup.Difference;
import dev.baton.server.backup.ProgressListener;
import dev.baton.server.backup.ZnodeState;
import dev.baton.server.file.ConfigText;
import dev.baton.server.tree.SequenceCounter;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Imports the znodes in an export file. It reads the file twice, first to check it and then to write in batches. */
@Command(
        name = "import",
        description = {
            "Creates znodes from an export file.",
            "Restores their data and ACLs, creates missing parents, and never deletes anything.",
            "Validates the whole file first, and skips znodes that already match, so an interrupted import can be resumed."
        },
        footer = {
            "",
            "Examples:",
            "  baton import --dry-run config.ndjson",
            "  baton export /config | baton import - /copy"
        })
public final class ImportCommand extends ZnodeCommand {
    private static final int PART_ZNODES_MAX = 256;
    private static final int PART_BYTES_MAX = 1 << 20;
    private static final String RERUN_ADVICE = "Running the command again also recreates the znodes that clients have"
            + " deleted in the meantime, and with --existing overwrite it reverts their changes.";

    @Parameters(index = "0", paramLabel = "FILE", description = "The export file, or - for standard input.")
    private String file = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PATH",
            description = "Where to import the subtree. Default: its original path.")
    private @Nullable String target;

    @Option(
            names = "--existing",
            paramLabel = "refuse|keep|overwrite",
            description = "What to do if a znode exists with different data or a different ACL. Default: refuse.")
    private Existing existing = Existing.REFUSE;

    @Option(names = "--dry-run", description = "Validate the file and count the changes without making them.")
    private boolean dryRun;

    @Option(names = "--yes", description = Confirmation.YES_IF_LARGE_HELP)
    private boolean yes;

    @Mixin
    private SequenceRestorer sequences = new SequenceRestorer();

    /**
     * The znodes for which the export specifies a sequence counter. For other parents, the counter is derived from the
     * names of their children.
     */
    private final Set<String> withCounter = new HashSet<>();

    enum Existing {
        REFUSE,
        KEEP,
        OVERWRITE
    }

    /** The counts from one pass over the export file. */
    private static final class Counts {
        final AtomicLong read = new AtomicLong();
        long created;
        long changed;
    }

    public ImportCommand(BatonCommand baton) {
        super(baton);
    }

    @Override
    void run(BatonClient client) throws InterruptedException, IOException {
        if (target != null && !ZnodePath.isValid(target)) {
            throw new CommandException(ExitCode.USAGE, "'" + target + "' is not a valid znode path.");
        }
        if (!file.equals("-") && Files.isRegularFile(Path.of(file))) {
            importFile(client, Path.of(file));
            return;
        }
        // A pipe can be read only once, so copy it to a file that only this user can read.
        baton.output().progress().begin("Waiting for the end of the input");
        Path copy = Files.createTempFile("baton-import", ".ndjson");
        try (InputStream in = file.equals("-") ? System.in : Files.newInputStream(Path.of(file))) {
            try (OutputStream out = Files.newOutputStream(copy)) {
                in.transferTo(out);
            }
            importFile(client, copy);
        } finally {
            Files.delete(copy);
        }
    }

    private void importFile(BatonClient client, Path export) throws InterruptedException, IOException {
        long total = 0;
        if (baton.output().progress().isOnTerminal()) {
            try (InputStream in = Files.newInputStream(export)) {
                total = ConfigText.reader(in).lines().count();
            }
        }
        Counts counts = pass(client, export, total, false);
        if (!dryRun) {
            baton.confirmation()
                    .requireIfLarge(yes, counts.changed, "Overwrite " + counts.changed + " existing znodes?");
            try {
                counts = pass(client, export, total, true);
                sequences.finish(client);
            } catch (BatonException | CommandException e) {
                baton.output()
                        .printNote("Stopped. Some znodes may already be imported. " + BulkWriter.remedyFor(e)
                                + RERUN_ADVICE);
                throw e;
            }
        }
        long kept = counts.read.get() - counts.created - counts.changed;
        baton.printer()
                .print(
                        String.format(
                                Locale.ROOT,
                                dryRun
                                        ? "Would create %d znodes, change %d and keep %d."
                                        : "Created %d znodes, changed %d and kept %d.",
                                counts.created,
                                counts.changed,
                                kept),
                        new TreeMap<>(Map.of("create", counts.created, "change", counts.changed, "keep", kept)));
        sequences.requireComplete(RERUN_ADVICE);
    }

    private Counts pass(BatonClient client, Path export, long total, boolean writes)
            throws InterruptedException, IOException {
        Counts counts = new Counts();
        baton.output().progress().begin(writes ? "Importing" : "Checking", total, counts.read::get);
        String name = file.equals("-") ? "The export on standard input" : "Export " + file;
        try (ExportFile.Reader reader = new ExportFile.Reader(export, name, target)) {
            boolean isNew = false;
            for (List<ZnodeState> part = nextPart(reader); !part.isEmpty(); part = nextPart(reader)) {
                if (counts.read.get() == 0) {
                    String root = part.get(0).path();
                    isNew = client.exists(root).isEmpty();
                    if (writes && isNew) {
                        createIfMissing(client, ZnodePath.parent(root));
                    }
                }
                List<Difference> steps = stepsOf(client, part, isNew, !writes);
                if (writes) {
                    sequences.write(client, steps, ProgressListener.NONE);
                } else {
                    sequences.plan(steps);
                }
                for (Difference step : steps) {
                    boolean isCreated = step.before() == null;
                    counts.created += isCreated ? 1 : 0;
                    counts.changed += isCreated ? 0 : 1;
                }
                counts.read.addAndGet(part.size());
            }
        }
        return counts;
    }

    private static List<ZnodeState> nextPart(ExportFile.Reader reader) {
        List<ZnodeState> part = new ArrayList<>();
        int bytes = 0;
        while (part.size() < PART_ZNODES_MAX && bytes < PART_BYTES_MAX) {
            ZnodeState node = reader.next();
            if (node == null) {
                break;
            }
            part.add(node);
            byte[] data = node.data();
            bytes += data == null ? 0 : data.length;
        }
        return part;
    }

    private static void createIfMissing(BatonClient client, String path) {
        if (client.exists(path).isEmpty()) {
            client.create(path, new byte[0], CreateOptions.DEFAULT.withPersistentParents());
        }
    }

    /**
     * Compares a batch of znodes from the export with the ensemble, and returns the changes to make.
     *
     * @param isNew whether the whole target subtree was missing, in which case no znodes are read
     * @param plans whether to record which sequence counters must be advanced
     */
    private List<Difference> stepsOf(BatonClient client, List<ZnodeState> part, boolean isNew, boolean plans)
            throws InterruptedException {
        List<CompletableFuture<ZnodeState>> answers = isNew
                ? List.of()
                : part.stream().map(node -> Subtree.read(client, node.path())).toList();
        List<Difference> steps = new ArrayList<>();
        for (int i = 0; i < part.size(); i++) {
            ZnodeState node = part.get(i);
            ZnodeState present = isNew ? null : Subtree.await(answers.get(i));
            List<Acl> acl = !node.acl().isEmpty() ? node.acl() : present == null ? Acl.OPEN : present.acl();
            ZnodeState wanted = new ZnodeState(node.path(), node.data(), acl, node.stat(), node.owner());
            if (present == null || mustChange(present, wanted)) {
                steps.add(new Difference(node.path(), present, wanted));
            }
            if (plans) {
                planSequence(wanted, present);
            }
        }
        return steps;
    }

    private void planSequence(ZnodeState wanted, @Nullable ZnodeState present) {
        String path = wanted.path();
        if (present != null) {
            sequences.found(path, SequenceCounter.of(present.stat()));
        }
        if (SequenceCounter.of(wanted.stat()) > 0) {
            sequences.need(path, SequenceCounter.of(wanted.stat()));
            withCounter.add(path);
        }
        if (SequenceCounter.impliedBy(path) > 0 && !withCounter.contains(ZnodePath.parent(path))) {
            sequences.need(ZnodePath.parent(path), SequenceCounter.impliedBy(path));
        }
    }

    private boolean mustChange(ZnodeState present, ZnodeState wanted) {
        if (existing == Existing.KEEP) {
            return false;
        }
        if (present.owner() != 0) {
            throw new CommandException(
                    ExitCode.FAILED,
                    "Refused: " + present.path() + " is ephemeral, and will be deleted when its session"
                            + " closes. Delete it, or add --existing keep.");
        }
        if (existing == Existing.REFUSE && !present.hasContentOf(wanted)) {
            throw new CommandException(
                    ExitCode.FAILED,
                    "Refused: " + present.path() + " already exists with different data or a different ACL."
                            + " Add --existing keep or --existing overwrite.");
        }
        return !present.hasContentOf(wanted);
    }
}
