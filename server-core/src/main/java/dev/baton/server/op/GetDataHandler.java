package dev.baton.server.op;

import dev.baton.server.auth.Identities;
import dev.baton.server.tree.Znode;
import dev.baton.server.watch.WatchManager;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.GetData;

/** Handles {@code getData}, which returns a znode's data and stat. */
final class GetDataHandler implements Handler<GetData.Request> {
    private final ZnodeReader reader;
    private final WatchManager watches;

    GetDataHandler(ZnodeReader reader, WatchManager watches) {
        this.reader = reader;
        this.watches = watches;
    }

    @Override
    public int handle(GetData.Request request, Requester requester, Identities who, ReplyBuilder reply) {
        Znode node = reader.find(request.path());
        int refusal = reader.refusal(node, who);
        if (node != null && refusal == OK) {
            if (!reply.reserve(node.dataLength())) {
                return NO_ROOM;
            }
            if (request.watch()) {
                watches.watchData(request.path(), requester.watcher());
            }
            WireWriter body = reply.body();
            node.writeData(body);
            node.writeStat(body);
        }
        return refusal;
    }
}
