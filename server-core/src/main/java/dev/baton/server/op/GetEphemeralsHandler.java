package dev.baton.server.op;

import dev.baton.server.auth.Identities;
import dev.baton.server.tree.DataTree;
import dev.baton.wire.op.GetEphemerals;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.List;

/** Lists the ephemeral znodes of the requesting session whose paths start with a prefix. */
final class GetEphemeralsHandler implements Handler<GetEphemerals.Request> {
    private final DataTree tree;

    GetEphemeralsHandler(DataTree tree) {
        this.tree = tree;
    }

    @Override
    public int handle(GetEphemerals.Request request, Requester requester, Identities who, ReplyBuilder reply) {
        long session = requester.sessionId();
        long count = tree.ephemeralCountOf(session);
        long pathBytes = tree.ephemeralPathBytesOf(session);
        // Filtering needs all paths in memory, so the prefix does not make the request any cheaper.
        if (!reply.reserve(count * Integer.BYTES + pathBytes)) {
            return NO_ROOM;
        }
        reply.worked(count * ReplyBuilder.ZNODE_WORK + pathBytes);
        List<String> paths = tree.ephemeralsOf(session);
        String prefix = request.prefixPath();
        boolean all = prefix == null || prefix.isBlank() || prefix.strip().equals(ZnodePath.ROOT);
        if (!all) {
            List<String> chosen = new ArrayList<>();
            for (String path : paths) {
                if (path.startsWith(prefix)) {
                    chosen.add(path);
                }
            }
            paths = chosen;
        }
        reply.body().writeInt(paths.size());
        for (String path : paths) {
            reply.body().writeString(path);
            reply.elementWritten();
        }
        return OK;
    }
}
