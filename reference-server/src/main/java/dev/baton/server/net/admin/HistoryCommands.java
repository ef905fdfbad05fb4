package dev.baton.server.net.admin;

import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.data.Perms;
import dev.baton.server.backup.Change;
import dev.baton.server.backup.Difference;
import dev.baton.server.backup.Undo;
import dev.baton.server.backup.ZnodeHistory;
import dev.baton.server.backup.ZnodeState;
import dev.baton.server.statemachine.OperatorTree;
import dev.baton.server.storage.StorageException;
import dev.baton.server.tree.SequenceCounter;
import dev.baton.server.tree.Znode;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetAcl;
import dev.baton.wire.path.ZnodePath;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The {@code history} and {@code undo} commands, which show a znode's history and restore an earlier state. */
final class HistoryCommands {
    /** The maximum size of the snapshot or log directory that unauthenticated users may have the server search. */
    private static final long PUBLIC_BYTES_MAX = 64 << 20;

    private HistoryCommands() {}

    /**
     * The history of a znode.
     *
     * @param stored the files in which the command-line tool can find the same history
     * @param sessions whether the operator may see who made the changes
     */
    record Past(String path, StoredData stored, ZnodeHistory history, boolean sessions) {}

    /** Shows the history of the znode in the {@code path} parameter. Searching large files requires credentials. */
    static CompletableFuture<Past> history(AdminContext context) {
        long bytes =
                Math.max(context.files().snapshotDirBytes(), context.files().logDirBytes());
        if (bytes > PUBLIC_BYTES_MAX
                && (context.request().operator().scheme().isEmpty() || !context.hasRootPermissions(Perms.READ))) {
            throw AdminException.unauthorized(
                    "The history files total " + (bytes >> 20) + " MiB. To search more than " + (PUBLIC_BYTES_MAX >> 20)
                            + " MiB, sign in as a user who may read the root znode. From another machine, the root ACL"
                            + " must name this user explicitly.");
        }
        return read(context);
    }

    /**
     * Reads the history of the znode in the {@code path} parameter. An operator who may not read everything sees only
     * the changes since the last ACL change, because the current ACL says nothing about earlier data. Such an operator
     * does not see sessions either, because session IDs can reveal session passwords.
     */
    private static CompletableFuture<Past> read(AdminContext context) {
        context.requireServing();
        String path = ZnodeCommands.pathOf(context);
        OperatorTree tree = context.tree();
        boolean all = context.hasRootPermissions(Perms.ALL);
        Znode node = tree.find(path);
        if (!all && (node == null || !tree.mayRead(node))) {
            throw AdminException.forbidden("Viewing the history of " + path
                    + " requires permission to read the znode. For a deleted znode, it requires all"
                    + " permissions on the root znode.");
        }
        StoredData stored = context.info().storedData();
        return stored.history(path, tree.lastZxid())
                .thenApply(history -> new Past(path, stored, all ? history : visiblePart(context, path, history), all));
    }

    /**
     * Returns the part of the znode's history during which its current ACL applied. Fails until the log on disk
     * contains that ACL, since the result could otherwise expose data written under an earlier one.
     */
    private static ZnodeHistory visiblePart(AdminContext context, String path, ZnodeHistory history) {
        OperatorTree tree = context.tree();
        Znode node = tree.find(path);
        ZnodeState newest = history.newest();
        if (node == null || newest == null || !tree.mayRead(node) || !tree.hasAcl(node, newest.acl())) {
            throw AdminException.unavailable("This member's log does not contain the current ACL of " + path
                    + " yet, so your permissions cannot be checked. Try again later.");
        }
        return history.sinceLastAclChange();
    }

    static CommandAnswer answer(Past past) {
        ZnodeHistory history = past.history();
        ZnodeState before = history.before();
        return CommandAnswer.of(new JsonObject()
                .with("path", past.path())
                .with("data_dir", past.stored().dataDir().toAbsolutePath())
                .with("data_log_dir", past.stored().logDir().toAbsolutePath())
                .with("older_changes", history.left())
                .with("before_zxid", TextFormat.hex(history.beforeZxid()))
                .with("before", before == null ? null : stateJson(before))
                .with(
                        "changes",
                        history.changes().stream()
                                .map(change -> changeJson(change, past.sessions()))
                                .toList()));
    }

    private static JsonObject stateJson(ZnodeState state) {
        return new JsonObject()
                .with("zxid", TextFormat.hex(state.stat().mzxid()))
                .with("time", state.stat().mtime())
                .with("data", ZnodeCommands.text(state.data()));
    }

    private static JsonObject changeJson(Change change, boolean sessions) {
        JsonObject json = new JsonObject()
                .with("zxid", TextFormat.hex(change.zxid()))
                .with("time", change.time().toEpochMilli())
                .with("operation", change.operation())
                .with("data", ZnodeCommands.text(change.data()));
        return sessions
                ? json.with("session_id", change.session() == 0 ? null : TextFormat.hex(change.session()))
                : json;
    }

    /**
     * Restores the data and ACL that the znode in the {@code path} parameter had after transaction {@code zxid},
     * leaving its descendants alone. If {@code modified_zxid} is given, it must still be the last transaction that
     * changed the znode's data; 0x0 means that the znode must not exist.
     */
    static CompletableFuture<JsonObject> undo(AdminContext context) {
        long zxid = context.zxidParameter("zxid");
        return read(context).thenCompose(past -> apply(context, past.path(), stateAt(past.history(), zxid)));
    }

    private static @Nullable ZnodeState stateAt(ZnodeHistory history, long zxid) {
        if (Long.compareUnsigned(zxid, history.lastZxid()) > 0) {
            throw AdminException.unavailable("This member's log does not contain transaction " + TextFormat.hex(zxid)
                    + " yet. Nothing was undone. Try again later.");
        }
        try {
            return history.at(zxid);
        } catch (StorageException e) {
            throw AdminException.badRequest(String.valueOf(e.getMessage()));
        }
    }

    private static CompletableFuture<JsonObject> apply(AdminContext context, String path, @Nullable ZnodeState wanted) {
        context.requireWaiting();
        OperatorTree tree = context.tree();
        Znode node = tree.find(path);
        if (context.parameter("modified_zxid") != null) {
            ZnodeEdits.requireUnchanged(path, node, context.zxidParameter("modified_zxid"));
        }
        SortedMap<String, ZnodeState> present = new TreeMap<>();
        SortedMap<String, ZnodeState> past = new TreeMap<>();
        if (node != null) {
            present.put(path, stateOf(tree, node, wanted));
        }
        if (wanted != null) {
            past.put(path, wanted);
        }
        List<Difference> steps = Undo.steps(present, past);
        if (steps.isEmpty() && !Difference.between(present, past).isEmpty()) {
            throw AdminException.badRequest(path + " is an ephemeral or reserved znode, which cannot be restored.");
        }
        List<OpRequest> requests = Undo.requests(steps);
        JsonObject answer = new JsonObject().with("path", path).with("changed", !requests.isEmpty());
        if (requests.isEmpty()) {
            return CompletableFuture.completedFuture(answer);
        }
        boolean changesAcl = requests.get(requests.size() - 1) instanceof SetAcl.Request;
        if (changesAcl && node != null && !tree.mayAdminister(node)) {
            // Check the ADMIN permission up front. Otherwise the data would be restored, but not the ACL.
            throw OperatorSession.refusal(path, ErrorCode.NO_AUTH);
        }
        OperatorSession session = OperatorSession.open(context);
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (OpRequest request : requests) {
            boolean isFirst = request == requests.get(0);
            done = done.thenCompose(before -> session.call(request)).thenAccept(code -> requireOk(path, code, isFirst));
        }
        if (node == null) {
            done = done.thenCompose(created -> advanceSequence(context, session, path));
        }
        return done.whenComplete((all, failure) -> session.close()).thenApply(all -> answer);
    }

    /**
     * Advances the parent's sequence counter past the number of a restored child. Otherwise sequential creates would
     * eventually reach that name and keep failing.
     */
    private static CompletableFuture<Void> advanceSequence(AdminContext context, OperatorSession session, String path) {
        String parent = ZnodePath.parent(path);
        int needed = SequenceCounter.impliedBy(path);
        if (!isBehind(context, parent, needed)) {
            return CompletableFuture.completedFuture(null);
        }
        return session.call(new Multi.Request(Undo.advanceSequence(parent, needed)))
                .thenAccept(code -> {
                    if (isBehind(context, parent, needed)) {
                        throw AdminException.conflict("The server has restored " + path + ", but could not advance the"
                                + " sequence counter of " + parent + " past it, so sequential creates there may fail."
                                + " Run 'baton undo " + path + "' as a user with all permissions on " + parent + ".");
                    }
                });
    }

    private static boolean isBehind(AdminContext context, String parent, int needed) {
        Znode node = context.tree().find(parent);
        return node != null && SequenceCounter.of(node.stat()) < needed;
    }

    private static ZnodeState stateOf(OperatorTree tree, Znode node, @Nullable ZnodeState wanted) {
        // Compare with the stored ACL first. An operator without the ADMIN permission sees its password hashes masked,
        // which would make an unchanged ACL look changed.
        List<Acl> acl = wanted != null && tree.hasAcl(node, wanted.acl()) ? wanted.acl() : tree.aclOf(node);
        long owner = node.storedStat().ephemeralOwner();
        return new ZnodeState(node.path(), node.data(), acl, node.stat(), owner);
    }

    private static void requireOk(String path, ErrorCode code, boolean isFirst) {
        if (code != ErrorCode.OK && !isFirst) {
            throw AdminException.conflict("The server has restored the data of " + path + ", but not its ACL: " + code
                    + ". Another client has changed the ACL in the meantime. Check the znode.");
        }
        switch (code) {
            case OK -> {}
            case NO_NODE ->
                throw AdminException.conflict("The parent of " + path + " does not exist. Restore it first.");
            default -> throw OperatorSession.refusal(path, code);
        }
    }
}
