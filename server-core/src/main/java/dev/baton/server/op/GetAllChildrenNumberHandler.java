package dev.baton.server.op;

import dev.baton.server.auth.Identities;
import dev.baton.server.tree.Znode;
import dev.baton.wire.op.GetAllChildrenNumber;

/** Handles {@code getAllChildrenNumber}, which counts all descendants of a znode. */
final class GetAllChildrenNumberHandler implements Handler<GetAllChildrenNumber.Request> {
    private final ZnodeReader reader;

    GetAllChildrenNumberHandler(ZnodeReader reader) {
        this.reader = reader;
    }

    @Override
    public int handle(GetAllChildrenNumber.Request request, Requester requester, Identities who, ReplyBuilder reply) {
        Znode node = reader.find(request.path());
        int refusal = reader.refusal(node, who);
        if (node != null && refusal == OK) {
            boolean root = node.parent() == null;
            int count = root ? reader.tree().nodeCount() - 1 : node.descendantCount();
            reply.worked(root ? 0 : (long) ReplyBuilder.ZNODE_WORK * count);
            reply.body().writeInt(count);
        }
        return refusal;
    }
}
