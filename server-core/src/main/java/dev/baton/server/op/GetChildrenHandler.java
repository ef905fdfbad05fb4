package dev.baton.server.op;

import dev.baton.server.auth.Identities;
import dev.baton.server.tree.Znode;
import dev.baton.server.watch.WatchManager;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.GetChildren2;

/** Handles {@code getChildren}, which returns the names of a znode's children and optionally its stat. */
final class GetChildrenHandler {
    private final ZnodeReader reader;
    private final ChildListWriter lists;
    private final WatchManager watches;

    GetChildrenHandler(ZnodeReader reader, ChildListWriter lists, WatchManager watches) {
        this.reader = reader;
        this.lists = lists;
        this.watches = watches;
    }

    int names(GetChildren.Request request, Requester requester, Identities who, ReplyBuilder reply) {
        return handle(request.path(), request.watch(), false, requester, who, reply);
    }

    int namesAndStat(GetChildren2.Request request, Requester requester, Identities who, ReplyBuilder reply) {
        return handle(request.path(), request.watch(), true, requester, who, reply);
    }

    private int handle(
            String path, boolean watch, boolean stat, Requester requester, Identities who, ReplyBuilder reply) {
        Znode node = reader.find(path);
        int refusal = reader.refusal(node, who);
        if (node != null && refusal == Handler.OK) {
            if (!reply.reserve(lists.measure(node, reply))) {
                return Handler.NO_ROOM;
            }
            if (watch) {
                watches.watchChildren(path, requester.watcher());
            }
            lists.write(node, reply);
            if (stat) {
                node.writeStat(reply.body());
            }
        }
        return refusal;
    }
}
