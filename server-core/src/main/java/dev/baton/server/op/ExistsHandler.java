package dev.baton.server.op;

import dev.baton.data.ErrorCode;
import dev.baton.server.auth.Identities;
import dev.baton.server.tree.Znode;
import dev.baton.server.watch.WatchManager;
import dev.baton.wire.op.Exists;

/**
 * Handles {@code exists}. This is the only read that sets a watch even if the znode does not exist, in which case the
 * watch fires when it is created.
 */
final class ExistsHandler implements Handler<Exists.Request> {
    private final ZnodeReader reader;
    private final WatchManager watches;

    ExistsHandler(ZnodeReader reader, WatchManager watches) {
        this.reader = reader;
        this.watches = watches;
    }

    @Override
    public int handle(Exists.Request request, Requester requester, Identities who, ReplyBuilder reply) {
        String path = request.path();
        if (path.indexOf('\0') >= 0) {
            return ErrorCode.BAD_ARGUMENTS.code();
        }
        Znode node = reader.find(path);
        int refusal = reader.refusal(node, who);
        if (request.watch() && (refusal == OK || node == null)) {
            watches.watchData(path, requester.watcher());
        }
        if (node != null && refusal == OK) {
            node.writeStat(reply.body());
        }
        return refusal;
    }
}
