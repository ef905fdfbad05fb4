package dev.baton.client.session;

import dev.baton.client.event.WatchedEvent;
import dev.baton.client.event.Watcher;
import dev.baton.client.session.WatchRegistry.Table;
import dev.baton.data.ErrorCode;
import dev.baton.data.WatchEventType;
import dev.baton.data.WatcherType;
import dev.baton.wire.op.AddWatch;
import dev.baton.wire.op.CheckWatches;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetChildren2;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.RemoveWatches;
import dev.baton.wire.op.WatcherEvent;
import dev.baton.wire.path.ZnodePath;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Keeps the client's record of its watches up to date as replies and events arrive. */
final class WatchManager implements OperationQueue.WatchIndex {
    static final String SEPARATE_MODES = "a recursive watch together with a persistent watch or a child watch on the"
            + " same path (ZooKeeper 3.9 or later); use a separate client for one of them";

    /**
     * The request that tests whether a server keeps several watch modes for one path. Only such servers know this
     * watcher type; older ones reply with a marshalling error.
     */
    static final OpRequest MODES_PROBE = new CheckWatches.Request(ZnodePath.ROOT, WatcherType.PERSISTENT.code());

    private static final Set<Table> ONE_TIME_TABLES = EnumSet.of(Table.DATA, Table.EXIST, Table.CHILD);
    private static final Set<Table> PERSISTENT_TABLES = EnumSet.of(Table.PERSISTENT, Table.RECURSIVE);

    /**
     * Whether the server tracks one-time, persistent and recursive watches on the same path separately. Before 3.9,
     * ZooKeeper stores one mode for each path and connection: a one-time watch silently replaces a persistent one, and
     * removing either removes both.
     */
    private enum Modes {
        UNKNOWN,
        SEPARATE,
        SHARED
    }

    private Modes modes = Modes.UNKNOWN;

    /**
     * The number of watch re-registration requests awaiting a reply, or -1 if they have not been created for this
     * connection yet.
     */
    private int unansweredBatches = -1;

    /**
     * The most recently sent {@code addWatch} request. Replies arrive in order, so once it is answered, no
     * {@code addWatch} is in flight.
     */
    private @Nullable Operation lastAdded;

    private final WatchRegistry registry = new WatchRegistry();
    private final Chroot chroot;
    private final int maxFrameBytes;

    WatchManager(Chroot chroot, int maxFrameBytes) {
        this.chroot = chroot;
        this.maxFrameBytes = maxFrameBytes;
    }

    /** Returns the requests that re-register all watches on a new connection. */
    List<OpRequest> reregistration(long relativeZxid) {
        List<OpRequest> requests = WatchBatches.of(registry, relativeZxid, maxFrameBytes);
        unansweredBatches = requests.size();
        return requests;
    }

    /** Records that the server has accepted one request of the {@link #reregistration}. */
    void onReregistered() {
        unansweredBatches--;
    }

    /**
     * Returns whether all watches have been re-registered on this connection and the missed events have been reported.
     */
    boolean isReregistered() {
        return unansweredBatches == 0;
    }

    void clear() {
        registry.clear();
    }

    /** Passes a server event to its watchers, or drops it if there are none. */
    void onEvent(WatcherEvent event, long zxid, SessionOutbox out) {
        List<Watcher> watchers = registry.fire(event.type(), event.path());
        if (!watchers.isEmpty()) {
            long known = zxid > 0 ? zxid : WatchedEvent.ZXID_UNKNOWN;
            out.add(new SessionOutput.Deliver(
                    watchers, new WatchedEvent(event.type(), chroot.toClient(event.path()), known)));
        }
    }

    /** Records the watch that a successful operation has set or removed. */
    void onSuccess(Operation operation, SessionOutbox out) {
        WatchUpdate watch = operation.watch();
        if (watch == null) {
            return;
        }
        String path = operation.serverPathOrRoot();
        switch (watch.kind()) {
            case DATA, EXISTS -> registry.add(Table.DATA, path, watcher(watch));
            case CHILDREN -> registry.add(Table.CHILD, path, watcher(watch));
            case PERSISTENT -> registry.add(Table.PERSISTENT, path, watcher(watch));
            case RECURSIVE -> registry.add(Table.RECURSIVE, path, watcher(watch));
            case REMOVE_ALL, REMOVE_ONE -> remove(operation, watch, out);
        }
    }

    /**
     * Updates the watches from the late reply to an operation that has timed out. If the server has removed a watch,
     * the client must remove it too, or the watcher would seem registered but receive no events until the next
     * reconnection.
     */
    void onLateReply(Operation operation, ErrorCode code, SessionOutbox out) {
        WatchUpdate watch = operation.watch();
        if (watch != null
                && !watch.kind().registers()
                && operation.resolution == Operation.Resolution.NONE
                && (code == ErrorCode.OK || code == ErrorCode.NO_WATCHER)) {
            remove(operation, watch, out);
        }
    }

    /** Records the watch set by an {@code exists} call that found no znode. It fires when the znode is created. */
    void onAbsent(Operation operation) {
        WatchUpdate watch = operation.watch();
        if (watch != null && watch.kind() == WatchUpdate.Kind.EXISTS) {
            registry.add(Table.EXIST, operation.serverPathOrRoot(), watcher(watch));
        }
    }

    /**
     * Handles a {@code NO_WATCHER} reply to a removal by removing the client's own record of the watch. Returns whether
     * the client had such a record.
     */
    boolean onNoWatcher(Operation operation, SessionOutbox out) {
        WatchUpdate watch = operation.watch();
        return watch != null && !watch.kind().registers() && remove(operation, watch, out);
    }

    private boolean remove(Operation operation, WatchUpdate watch, SessionOutbox out) {
        Set<Table> tables = WatchRegistry.tablesOf(type(watch));
        String path = operation.serverPathOrRoot();
        if (watch.kind() == WatchUpdate.Kind.REMOVE_ONE) {
            return registry.remove(tables, path, watcher(watch));
        }
        boolean any = false;
        for (Table table : Table.values()) {
            if (!tables.contains(table)) {
                continue;
            }
            List<Watcher> removed = registry.removeAll(Set.of(table), path);
            if (!removed.isEmpty()) {
                any = true;
                WatchEventType type = WatchRegistry.removalOf(table);
                out.add(new SessionOutput.Deliver(
                        removed, new WatchedEvent(type, chroot.toClient(path), WatchedEvent.ZXID_UNKNOWN)));
            }
        }
        return any;
    }

    /** Forgets what is known about the server, because the next connection may reach a different version. */
    void disconnected() {
        unansweredBatches = -1;
        modes = Modes.UNKNOWN;
    }

    /** Records the reply to {@link #MODES_PROBE}. */
    void probed(ErrorCode code) {
        modes = code == ErrorCode.OK || code == ErrorCode.NO_WATCHER ? Modes.SEPARATE : Modes.SHARED;
    }

    @Override
    public boolean needsProbe() {
        return modes == Modes.UNKNOWN;
    }

    @Override
    public boolean mixesModes(Operation operation, Iterable<Operation> inFlight) {
        return modes != Modes.SEPARATE && !otherModes(operation, inFlight).isEmpty();
    }

    /** Returns the other watch modes that are registered or in flight for the operation's path. */
    private Set<Table> otherModes(Operation operation, Iterable<Operation> inFlight) {
        Set<Table> own = tablesOf(Objects.requireNonNull(operation.watch()));
        boolean oneTime = ONE_TIME_TABLES.containsAll(own);
        String path = operation.serverPathOrRoot();
        Set<Table> others = EnumSet.noneOf(Table.class);
        for (Table table : Table.values()) {
            if (registry.paths(table).contains(path)) {
                others.add(table);
            }
        }
        // A one-time watch can conflict only with an addWatch, so skip the scan if none is in flight. Otherwise every
        // watch in a burst would scan all requests in flight.
        if (!oneTime || (lastAdded != null && lastAdded.stage == Operation.Stage.SENT)) {
            for (Operation other : inFlight) {
                WatchUpdate update = other.watch();
                if (update != null
                        && update.kind().registers()
                        && other.serverPathOrRoot().equals(path)) {
                    others.addAll(tablesOf(update));
                }
            }
        }
        others.removeAll(oneTime ? ONE_TIME_TABLES : own);
        return others;
    }

    private static Set<Table> tablesOf(WatchUpdate watch) {
        return WatchRegistry.tablesOf(
                switch (watch.kind()) {
                    case DATA, EXISTS -> WatcherType.DATA;
                    case CHILDREN -> WatcherType.CHILDREN;
                    case PERSISTENT -> WatcherType.PERSISTENT;
                    case RECURSIVE -> WatcherType.PERSISTENT_RECURSIVE;
                    case REMOVE_ALL, REMOVE_ONE -> type(watch);
                });
    }

    @Override
    public @Nullable OpRequest request(Operation operation, Collection<Operation> inFlight) {
        WatchUpdate watch = Objects.requireNonNull(operation.watch());
        OpRequest request = operation.request();
        if (request instanceof AddWatch.Request) {
            lastAdded = operation;
        }
        if (modes == Modes.SHARED) {
            Set<Table> others = otherModes(operation, inFlight);
            if (!others.isEmpty()) {
                return requestForSharedMode(operation, watch, others);
            }
        }
        return watch.kind().registers() ? request : removalRequest(operation, inFlight);
    }

    /**
     * Returns the request to send if the path has watches of other modes and the server stores only one mode per path.
     * The server is left with the mode that reports the most events, and the client passes each event to the matching
     * watchers. Returns null if no single mode serves all watchers, which can happen because a recursive watch does not
     * report changes to the child list.
     */
    private static @Nullable OpRequest requestForSharedMode(Operation operation, WatchUpdate watch, Set<Table> others) {
        String path = operation.serverPathOrRoot();
        boolean recursive = others.contains(Table.RECURSIVE);
        return switch (watch.kind()) {
            // Read without setting a one-time watch, which would replace the persistent watch on the server. The
            // persistent watch reports the change anyway.
            case DATA -> new GetData.Request(path, false);
            case EXISTS -> new Exists.Request(path, false);
            case CHILDREN -> recursive ? null : new GetChildren2.Request(path, false);
            case PERSISTENT -> recursive ? null : operation.request();
            case RECURSIVE ->
                others.contains(Table.CHILD) || others.contains(Table.PERSISTENT) ? null : operation.request();
            // Send checkWatches instead of removeWatches, which would also remove the path's watches of other modes on
            // the server.
            case REMOVE_ALL, REMOVE_ONE -> new CheckWatches.Request(path, WatcherType.ANY.code());
        };
    }

    /**
     * Returns the request that removes a watcher. The server keeps one registration for all watchers of a path and
     * type, so the client removes it only along with the last watcher, and only if no request for a new one is in
     * flight. Otherwise it sends just a check, so that the removal still completes in request order.
     *
     * <p>A watcher whose own removal is in flight counts as removed. If it did not, two watchers removed at the same
     * time would each keep the registration for the other.
     */
    private OpRequest removalRequest(Operation operation, Collection<Operation> inFlight) {
        WatchUpdate watch = Objects.requireNonNull(operation.watch());
        String path = operation.serverPathOrRoot();
        WatcherType type = type(watch);
        // ZooKeeper before 3.9 rejects the watcher types PERSISTENT and PERSISTENT_RECURSIVE, so send ANY unless the
        // server is known to track watch modes separately. ANY is equivalent here, because in that case this method is
        // reached only if the path has no watches of another mode.
        boolean portable = modes != Modes.SEPARATE && PERSISTENT_TABLES.containsAll(WatchRegistry.tablesOf(type));
        int code = (portable ? WatcherType.ANY : type).code();
        if (watch.kind() == WatchUpdate.Kind.REMOVE_ALL) {
            return new RemoveWatches.Request(path, code);
        }
        return isNeededByOthers(watch, path, inFlight)
                ? new CheckWatches.Request(path, code)
                : new RemoveWatches.Request(path, code);
    }

    private boolean isNeededByOthers(WatchUpdate removal, String path, Collection<Operation> inFlight) {
        Set<Table> tables = WatchRegistry.tablesOf(type(removal));
        if (registry.hasMoreThan(inFlight.size() + 1, tables, path)) {
            return true; // the path has more watchers than the requests in flight could remove, so skip the scan
        }
        Set<Watcher> leaving = new LinkedHashSet<>();
        leaving.add(watcher(removal));
        for (Operation other : inFlight) {
            WatchUpdate update = other.watch();
            if (update == null || !other.serverPathOrRoot().equals(path)) {
                continue;
            }
            // Keep the watch on the server if a request in flight adds another watcher to it, unless that request has
            // timed out.
            if (update.kind().registers() && !other.isDone()) {
                return true;
            }
            if (update.kind() == WatchUpdate.Kind.REMOVE_ONE && type(update) == type(removal)) {
                leaving.add(watcher(update));
            }
        }
        return registry.hasOthers(tables, path, leaving);
    }

    private static Watcher watcher(WatchUpdate watch) {
        return Objects.requireNonNull(watch.watcher());
    }

    private static WatcherType type(WatchUpdate watch) {
        return Objects.requireNonNull(watch.type());
    }
}
