package dev.baton.server.admin;

import dev.baton.data.Perms;
import dev.baton.server.admin.contract.TextFormat;
import dev.baton.server.backup.Change;
import dev.baton.server.backup.ZnodeHistory;
import dev.baton.server.statemachine.OperatorTree;
import dev.baton.server.tree.Znode;
import dev.baton.server.tree.ZnodeLifetime;
import java.util.concurrent.CompletableFuture;

/** The {@code history} command, which shows the changes to a znode. */
final class HistoryCommands {
    /** The maximum size of the history that unauthenticated users may have the server search. */
    private static final long PUBLIC_BYTES_MAX = 64 << 20;

    /** The same for its files, including their preallocated zeros, which a search has to read as well. */
    private static final long PUBLIC_FILE_BYTES_MAX = 8 * PUBLIC_BYTES_MAX;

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
        if (bytes <= PUBLIC_BYTES_MAX
                || !context.request().operator().scheme().isEmpty() && context.hasRootPermissions(Perms.READ)) {
            return read(context);
        }
        // The size of the files includes preallocated zeros, and only reading the log tells how many.
        CompletableFuture<Boolean> tooLarge = bytes > PUBLIC_FILE_BYTES_MAX
                ? CompletableFuture.completedFuture(true)
                : context.info().storedData().exceeds(context, PUBLIC_BYTES_MAX);
        return tooLarge.thenCompose(refused -> {
            if (refused) {
                throw AdminException.unauthorized("The history takes more than " + (PUBLIC_BYTES_MAX >> 20)
                        + " MiB. To search it, sign in as a user who may read the root znode. From another machine,"
                        + " the root ACL must name this user explicitly, and the server needs protectRoot=true.");
            }
            return read(context);
        });
    }

    /**
     * Reads the history of the znode in the {@code path} parameter. Only an operator with all permissions on the root
     * znode sees sessions, because session IDs can reveal session passwords.
     */
    private static CompletableFuture<Past> read(AdminContext context) {
        context.requireServing();
        String path = ZnodeCommands.pathOf(context);
        OperatorTree tree = context.tree();
        Znode node = tree.find(path);
        if (node != null && !tree.mayRead(node) && !tree.isNamedAdministrator()) {
            throw refusal(path);
        }
        boolean sessions = context.hasRootPermissions(Perms.ALL);
        StoredData stored = context.info().storedData();
        return stored.history(context, path, tree.lastZxid())
                .thenApply(history -> new Past(path, stored, visiblePart(context, path, history), sessions));
    }

    /**
     * Returns the part of the history that the operator may see. Each state is checked against the ACL that it had,
     * because the current ACL says nothing about earlier data.
     */
    private static ZnodeHistory visiblePart(AdminContext context, String path, ZnodeHistory history) {
        OperatorTree tree = context.tree();
        ZnodeHistory visible = tree.isNamedAdministrator() ? history : history.readablePart(tree::mayRead);
        if (visible != null) {
            return visible;
        }
        Znode node = tree.find(path);
        if (node != null && tree.mayRead(node)) {
            throw AdminException.unavailable("This member's log does not contain the current ACL of " + path
                    + " yet, so your permissions cannot be checked. Try again later.");
        }
        throw refusal(path);
    }

    private static AdminException refusal(String path) {
        return AdminException.aclRefuses("The last ACL of " + path + " does not allow you to read it.");
    }

    static CommandAnswer answer(Past past) {
        ZnodeHistory history = past.history();
        ZnodeHistory.State before = history.before();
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

    private static JsonObject stateJson(ZnodeHistory.State state) {
        return new JsonObject()
                .with("zxid", TextFormat.hex(state.zxid()))
                .with("time", state.timeMillis())
                .with("data", TextFormat.base64(state.data()));
    }

    private static JsonObject changeJson(Change change, boolean sessions) {
        JsonObject json = new JsonObject()
                .with("zxid", TextFormat.hex(change.zxid()))
                .with("time", change.time().toEpochMilli())
                .with("operation", change.operation().label())
                .with("ephemeral", ZnodeLifetime.of(change.owner()) == ZnodeLifetime.EPHEMERAL)
                .with("data", TextFormat.base64(change.data()));
        return sessions
                ? json.with("session_id", change.session() == 0 ? null : TextFormat.hex(change.session()))
                : json;
    }
}
