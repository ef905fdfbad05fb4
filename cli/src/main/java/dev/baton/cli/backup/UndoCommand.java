package dev.baton.cli.backup;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.Transaction;
import dev.baton.client.error.BatonException;
import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.server.backup.Difference;
import dev.baton.server.backup.History;
import dev.baton.server.backup.Undo;
import dev.baton.server.backup.ZnodeState;
import dev.baton.wire.op.CreateRequest;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetAcl;
import dev.baton.wire.op.SetData;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
    private static final int BATCH_OPS_MAX = 256;
    private static final int BATCH_BYTES_MAX = 64 * 1024;

    private final BatonCommand baton;

    @Mixin
    private Source source = new Source();

    @Parameters(paramLabel = "PATH")
    private String path = "";

    @Option(names = "--at", paramLabel = "MOMENT", required = true, description = "A time, or a zxid with 0x.")
    private String at = "";

    @Option(names = "--no-children", description = "Leave the znodes below as they are.")
    private boolean noChildren;

    @Option(names = "--dry-run", description = "Only show the differences.")
    private boolean dryRun;

    @Option(names = "--yes", description = "Do not ask.")
    private boolean yes;

    public UndoCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        baton.refuseChroot(path);
        SortedMap<String, ZnodeState> past;
        try (History history = source.open()) {
            String gap = Source.gapBefore(history, at);
            if (gap != null) {
                throw new CommandException(
                        ExitCode.FAILED,
                        "Refused: " + gap + " Use the files of a member that is in sync, or choose a transaction.");
            }
            past = history.at(Source.zxidAt(history, at)).subtree(path);
        }
        BatonClient client = baton.client();
        SortedMap<String, ZnodeState> present = SubtreeReader.read(client, path, !noChildren);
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
            baton.printer().print(LogCommand.differenceTable(), steps);
            baton.printNote("Would change the ensemble: " + summary + ".");
            return ExitCode.OK;
        }
        if (!steps.isEmpty() && !yes) {
            baton.confirm(false, "There are " + summary + ". Continue?");
            refuseRecreated(steps, SubtreeReader.read(client, path, !noChildren));
        }
        try {
            send(client, Undo.requests(steps));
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

    /** Sends the requests in transactions: for a large tree, single ones take minutes. */
    private static void send(BatonClient client, List<OpRequest> requests) throws InterruptedException {
        Transaction batch = client.transaction();
        int bytes = 0;
        for (OpRequest request : requests) {
            int size = dataOf(request).length;
            // A transaction cannot change rights.
            if (request instanceof SetAcl.Request || batch.size() == BATCH_OPS_MAX || bytes + size > BATCH_BYTES_MAX) {
                commit(batch);
                batch = client.transaction();
                bytes = 0;
            }
            bytes += size;
            if (request instanceof CreateRequest create) {
                batch = batch.create(create.path(), create.data(), optionsOf(create));
            } else if (request instanceof SetData.Request set) {
                batch = batch.setData(set.path(), set.data(), set.version());
            } else if (request instanceof Delete.Request delete) {
                batch = batch.delete(delete.path(), delete.version());
            } else if (request instanceof SetAcl.Request set) {
                List<Acl> acl = Objects.requireNonNull(set.acl(), "the new rights");
                client.setAcl(set.path(), acl, set.version());
            }
        }
        commit(batch);
    }

    private static void commit(Transaction batch) throws InterruptedException {
        if (batch.size() > 0) {
            batch.commit();
        }
    }

    private static byte[] dataOf(OpRequest request) {
        byte[] data = request instanceof CreateRequest create
                ? create.data()
                : request instanceof SetData.Request set ? set.data() : null;
        return data == null ? new byte[0] : data;
    }

    private static CreateOptions optionsOf(CreateRequest create) {
        CreateMode mode = Objects.requireNonNull(CreateMode.ofFlag(create.flags()), "the mode of a new znode");
        CreateOptions options =
                CreateOptions.of(mode).withAcl(Objects.requireNonNull(create.acl(), "the rights of a new znode"));
        return mode.isTtl() ? options.withTtl(Duration.ofMillis(create.ttlMillis())) : options;
    }
}
