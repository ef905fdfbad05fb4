package dev.baton.server.net.admin;

import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.server.statemachine.OperatorTree;
import dev.baton.server.tree.Znode;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetData;
import dev.baton.wire.op.Sync;
import dev.baton.wire.path.ZnodePath;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The {@code write_znode} and {@code delete_znode} commands. Their {@code modified_zxid} parameter is the last change
 * to the znode's data that the operator has seen, or 0x0 if the znode must not exist. A version would not do, because
 * it restarts at 0 when a znode is recreated.
 */
final class ZnodeEdits {
    private ZnodeEdits() {}

    /** Creates a znode or sets its data. The data is the request body, because parameters appear in the logs. */
    static CompletableFuture<JsonObject> write(AdminContext context) {
        byte[] data = context.request().content();
        return edit(
                context,
                (path, node) -> node == null
                        ? new Create.Request(
                                path, data, aclOfParent(context.tree(), path), CreateMode.PERSISTENT.flag())
                        : new SetData.Request(path, data, node.stat().version()));
    }

    /** Deletes a znode that has no children. */
    static CompletableFuture<JsonObject> delete(AdminContext context) {
        return edit(context, (path, node) -> {
            if (node == null) {
                throw AdminException.notFound("There is no znode " + path + ".");
            }
            return new Delete.Request(path, node.stat().version());
        });
    }

    private static CompletableFuture<JsonObject> edit(
            AdminContext context, BiFunction<String, @Nullable Znode, OpRequest> change) {
        String path = ZnodeCommands.pathOf(context);
        String defect = ZnodePath.defectOf(path);
        if (defect != null) {
            throw AdminException.badRequest("Parameter path is invalid: " + defect + ".");
        }
        long seen = context.zxidParameter("modified_zxid");
        OperatorSession session = OperatorSession.open(context);
        // Sync first, because a follower may not know yet that the znode was recreated.
        return session.call(new Sync.Request(path))
                .thenCompose(synced -> {
                    requireOk(path, synced);
                    Znode node = context.tree().find(path);
                    requireUnchanged(path, node, seen);
                    return session.call(change.apply(path, node));
                })
                .whenComplete((code, failure) -> session.close())
                .thenApply(code -> {
                    requireOk(path, code);
                    return new JsonObject().with("path", path);
                });
    }

    private static void requireOk(String path, ErrorCode code) {
        if (code != ErrorCode.OK) {
            throw OperatorSession.refusal(path, code);
        }
    }

    /** Fails unless the last change to a znode's data is the given one. A znode that does not exist has 0. */
    static void requireUnchanged(String path, @Nullable Znode node, long modifiedZxid) {
        if (modifiedZxid != (node == null ? 0 : node.stat().mzxid())) {
            throw OperatorSession.refusal(path, ErrorCode.BAD_VERSION);
        }
    }

    /** Returns the ACL for a new znode. An open one would expose what an operator adds to a protected subtree. */
    private static List<Acl> aclOfParent(OperatorTree tree, String path) {
        Znode parent = tree.find(ZnodePath.parent(path));
        if (parent == null) {
            throw AdminException.notFound("The parent of " + path + " does not exist.");
        }
        List<Acl> acl = tree.aclOf(parent);
        if (!tree.hasAcl(parent, acl)) { // the password hashes are masked
            throw AdminException.forbidden("Copying the ACL of " + parent.path() + " requires the ADMIN permission.");
        }
        return acl;
    }
}
