package dev.baton.server.op;

import dev.baton.data.AddWatchMode;
import dev.baton.data.ErrorCode;
import dev.baton.data.WatcherType;
import dev.baton.server.auth.Identities;
import dev.baton.server.watch.WatchManager;
import dev.baton.server.watch.Watcher;
import dev.baton.wire.op.AddWatch;
import dev.baton.wire.op.CheckWatches;
import dev.baton.wire.op.RemoveWatches;
import dev.baton.wire.op.SetWatches;
import dev.baton.wire.op.SetWatches2;
import java.util.List;

/**
 * Handles the watch operations. They do not require the znode to exist and do not check its ACL, which is checked when
 * an event is delivered.
 */
final class WatchHandlers {
    private static final int MARSHALLING_ERROR = ErrorCode.MARSHALLING_ERROR.code();
    private static final int NO_WATCHER = ErrorCode.NO_WATCHER.code();

    private final WatchManager watches;

    WatchHandlers(WatchManager watches) {
        this.watches = watches;
    }

    int add(AddWatch.Request request, Requester requester, Identities who, ReplyBuilder reply) {
        AddWatchMode mode = AddWatchMode.of(request.mode());
        if (mode == null) {
            return MARSHALLING_ERROR;
        }
        watches.watchPersistent(request.path(), requester.watcher(), mode);
        reply.body().writeInt(Handler.OK);
        return Handler.OK;
    }

    int check(CheckWatches.Request request, Requester requester, Identities who, ReplyBuilder reply) {
        WatcherType type = WatcherType.of(request.type());
        if (type == null) {
            return MARSHALLING_ERROR;
        }
        return watches.has(request.path(), requester.watcher(), type) ? Handler.OK : NO_WATCHER;
    }

    int remove(RemoveWatches.Request request, Requester requester, Identities who, ReplyBuilder reply) {
        WatcherType type = WatcherType.of(request.type());
        if (type == null) {
            return MARSHALLING_ERROR;
        }
        return watches.remove(request.path(), requester.watcher(), type) ? Handler.OK : NO_WATCHER;
    }

    int restore(SetWatches.Request request, Requester requester, Identities who, ReplyBuilder reply) {
        Watcher watcher = requester.watcher();
        restore(request.relativeZxid(), request.dataWatches(), request.existWatches(), request.childWatches(), watcher);
        return Handler.OK;
    }

    int restore2(SetWatches2.Request request, Requester requester, Identities who, ReplyBuilder reply) {
        Watcher watcher = requester.watcher();
        restore(request.relativeZxid(), request.dataWatches(), request.existWatches(), request.childWatches(), watcher);
        for (String path : request.persistentWatches()) {
            watches.watchPersistent(path, watcher, AddWatchMode.PERSISTENT);
        }
        for (String path : request.persistentRecursiveWatches()) {
            watches.watchPersistent(path, watcher, AddWatchMode.PERSISTENT_RECURSIVE);
        }
        return Handler.OK;
    }

    private void restore(
            long sinceZxid, List<String> data, List<String> exist, List<String> children, Watcher watcher) {
        for (String path : data) {
            watches.restoreData(path, watcher, sinceZxid);
        }
        for (String path : exist) {
            watches.restoreExist(path, watcher);
        }
        for (String path : children) {
            watches.restoreChildren(path, watcher, sinceZxid);
        }
    }
}
