package dev.baton.server.op;

import dev.baton.server.auth.AccessControl;
import dev.baton.server.auth.Identities;
import dev.baton.server.tree.DataTree;
import dev.baton.server.watch.WatchManager;
import dev.baton.wire.op.AddWatch;
import dev.baton.wire.op.CheckWatches;
import dev.baton.wire.op.DataRecords;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetAcl;
import dev.baton.wire.op.GetAllChildrenNumber;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.GetChildren2;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.GetEphemerals;
import dev.baton.wire.op.MultiRead;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.RemoveWatches;
import dev.baton.wire.op.SetWatches;
import dev.baton.wire.op.SetWatches2;
import dev.baton.wire.op.Sync;

/** The handlers for operations that need no transaction, by operation code. */
public final class Handlers {
    private static final long UTF8_BYTES_MAX = 3;

    private final ExistsHandler exists;
    private final GetDataHandler getData;
    private final GetChildrenHandler getChildren;
    private final GetAclHandler getAcl;
    private final GetAllChildrenNumberHandler count;
    private final GetEphemeralsHandler getEphemerals;
    private final MultiReadHandler multiRead;
    private final WatchHandlers watch;

    /** @param cachedChildrenMin the minimum number of children for replies to share one encoded list */
    public Handlers(DataTree tree, AccessControl access, WatchManager watches, int cachedChildrenMin) {
        ChildListWriter lists = new ChildListWriter(tree, cachedChildrenMin);
        ZnodeReader reader = new ZnodeReader(tree, access);
        exists = new ExistsHandler(reader, watches);
        getData = new GetDataHandler(reader, watches);
        getChildren = new GetChildrenHandler(reader, lists, watches);
        getAcl = new GetAclHandler(reader);
        count = new GetAllChildrenNumberHandler(reader);
        getEphemerals = new GetEphemeralsHandler(tree);
        multiRead = new MultiReadHandler(reader, lists);
        watch = new WatchHandlers(watches);
    }

    /**
     * Executes a read, sync or local request.
     *
     * @param who the connection's identities when it sent the request
     * @return 0, {@link ReplyBuilder#NO_ROOM}, or the error for the reply's header
     */
    public int handle(OpRequest request, Requester requester, Identities who, ReplyBuilder reply) {
        return switch (request.op()) {
            case EXISTS -> exists.handle((Exists.Request) request, requester, who, reply);
            case GET_DATA -> getData.handle((GetData.Request) request, requester, who, reply);
            case GET_CHILDREN -> getChildren.names((GetChildren.Request) request, requester, who, reply);
            case GET_CHILDREN2 -> getChildren.namesAndStat((GetChildren2.Request) request, requester, who, reply);
            case GET_ACL -> getAcl.handle((GetAcl.Request) request, requester, who, reply);
            case GET_ALL_CHILDREN_NUMBER -> count.handle((GetAllChildrenNumber.Request) request, requester, who, reply);
            case GET_EPHEMERALS -> getEphemerals.handle((GetEphemerals.Request) request, requester, who, reply);
            case MULTI_READ -> multiRead.handle((MultiRead.Request) request, requester, who, reply);
            case ADD_WATCH -> watch.add((AddWatch.Request) request, requester, who, reply);
            case CHECK_WATCHES -> watch.check((CheckWatches.Request) request, requester, who, reply);
            case REMOVE_WATCHES -> watch.remove((RemoveWatches.Request) request, requester, who, reply);
            case SET_WATCHES -> watch.restore((SetWatches.Request) request, requester, who, reply);
            case SET_WATCHES2 -> watch.restore2((SetWatches2.Request) request, requester, who, reply);
            case WHO_AM_I -> whoAmI(who, reply);
            case SYNC -> sync((Sync.Request) request, reply);
            case PING -> Handler.OK;
            case CREATE,
                    CREATE2,
                    CREATE_CONTAINER,
                    CREATE_TTL,
                    DELETE,
                    DELETE_CONTAINER,
                    SET_DATA,
                    SET_ACL,
                    CHECK,
                    MULTI,
                    RECONFIG,
                    AUTH,
                    SASL,
                    CREATE_SESSION,
                    CLOSE_SESSION -> throw new IllegalArgumentException(request.op() + " has no read handler");
        };
    }

    private static int whoAmI(Identities who, ReplyBuilder reply) {
        if (!reply.reserve(who.ids().stream()
                .mapToLong(id -> 2L * Integer.BYTES
                        + UTF8_BYTES_MAX * (id.scheme().length() + id.id().length()))
                .sum())) {
            return Handler.NO_ROOM;
        }
        DataRecords.writeClientInfo(reply.body(), who.describe());
        return Handler.OK;
    }

    /**
     * Replies to a sync by echoing its path. The server calls this only after it has applied everything that the
     * session must see.
     */
    private static int sync(Sync.Request request, ReplyBuilder reply) {
        if (!reply.reserve(UTF8_BYTES_MAX * request.path().length())) {
            return Handler.NO_ROOM;
        }
        reply.body().writeString(request.path());
        return Handler.OK;
    }
}
