package dev.baton.server.watch;

import dev.baton.data.Acl;
import dev.baton.data.AddWatchMode;
import dev.baton.data.Perms;
import dev.baton.data.WatchEventType;
import dev.baton.data.WatcherType;
import dev.baton.server.auth.AccessControl;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.NameHash;
import dev.baton.server.tree.TreeListener;
import dev.baton.server.tree.Znode;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.WatcherEvent;
import dev.baton.wire.path.ZnodePath;
import dev.baton.wire.session.ReplyHeader;
import dev.baton.wire.session.ReservedXids;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Registers watches and turns changes of the tree into event frames. A watcher receives an event only if it may read
 * the znode, but a one-shot watch is consumed either way. A frame is encoded once for all its watchers.
 *
 * @protocol client-wire.md#9-watches
 */
public final class WatchManager implements TreeListener {
    /** The zxid in events about changes that happened before a reconnection. */
    private static final long NO_ZXID = -1;

    /** Receives the number of watchers notified of each event, if there are any. */
    @FunctionalInterface
    public interface EventCounter {
        void fired(WatchEventType type, int watcherCount);
    }

    private final DataTree tree;
    private final AccessControl access;
    private final EventCounter counter;
    private final NameHash hashing;
    private final WatchTable table;
    private final WireWriter frame = new WireWriter();
    private long change;
    private int notifiedCount;

    public WatchManager(DataTree tree, AccessControl access, EventCounter counter) {
        this.tree = tree;
        this.access = access;
        this.counter = counter;
        this.hashing = tree.hashing();
        this.table = new WatchTable(hashing);
    }

    /** Registers a connection, and returns its watcher. */
    public Watcher open(Watcher.Sink sink) {
        return table.addWatcher(sink);
    }

    /** Removes a connection and all its registrations. */
    public void close(Watcher watcher) {
        table.removeWatcher(watcher);
    }

    /** Sets a one-shot watch for a znode's creation, deletion or data change. The znode need not exist. */
    public void watchData(String path, Watcher watcher) {
        table.add(path, watcher, WatchModes.DATA);
    }

    /** Sets a one-shot watch on the znode's children. */
    public void watchChildren(String path, Watcher watcher) {
        table.add(path, watcher, WatchModes.CHILD);
    }

    /** Sets a persistent watch, which fires on every event until the client removes it. */
    public void watchPersistent(String path, Watcher watcher, AddWatchMode mode) {
        table.add(path, watcher, mode == AddWatchMode.PERSISTENT ? WatchModes.PERSISTENT : WatchModes.RECURSIVE);
    }

    /** Returns whether the watcher has a registration of this type. */
    public boolean has(String path, Watcher watcher, WatcherType type) {
        return (table.bits(path, watcher) & modesOf(type)) != 0;
    }

    /** Removes the registrations of this type. Returns false if there was none. */
    public boolean remove(String path, Watcher watcher, WatcherType type) {
        return table.remove(path, watcher, modesOf(type)) != 0;
    }

    /**
     * Restores a data watch of an earlier connection. If the client has missed the event, this method sends it instead.
     */
    public void restoreData(String path, Watcher watcher, long sinceZxid) {
        Znode node = tree.find(path);
        if (node == null) {
            tell(watcher, WatchEventType.NODE_DELETED, path, null);
        } else if (node.mzxid() > sinceZxid) {
            tell(watcher, WatchEventType.NODE_DATA_CHANGED, path, aclOf(node));
        } else {
            watchData(path, watcher);
        }
    }

    /** Restores a watch on a znode that did not exist, or sends the event if it has since been created. */
    public void restoreExist(String path, Watcher watcher) {
        Znode node = tree.find(path);
        if (node == null) {
            watchData(path, watcher);
        } else {
            tell(watcher, WatchEventType.NODE_CREATED, path, aclOf(node));
        }
    }

    /** Restores a child watch, or sends the event if the client has missed it. */
    public void restoreChildren(String path, Watcher watcher, long sinceZxid) {
        Znode node = tree.find(path);
        if (node == null) {
            tell(watcher, WatchEventType.NODE_DELETED, path, null);
        } else if (node.pzxid() > sinceZxid) {
            tell(watcher, WatchEventType.NODE_CHILDREN_CHANGED, path, aclOf(node));
        } else {
            watchChildren(path, watcher);
        }
    }

    @Override
    public void created(String path, List<Acl> acl, List<Acl> parentAcl, long zxid) {
        change++;
        fire(WatchModes.DATA_TABLE, WatchEventType.NODE_CREATED, path, acl, zxid);
        change++;
        fire(WatchModes.CHILD_TABLE, WatchEventType.NODE_CHILDREN_CHANGED, ZnodePath.parent(path), parentAcl, zxid);
    }

    @Override
    public void dataChanged(String path, List<Acl> acl, long zxid) {
        change++;
        fire(WatchModes.DATA_TABLE, WatchEventType.NODE_DATA_CHANGED, path, acl, zxid);
    }

    @Override
    public void deleted(String path, List<Acl> acl, List<Acl> parentAcl, long zxid) {
        change++;
        fire(WatchModes.DATA_TABLE, WatchEventType.NODE_DELETED, path, acl, zxid);
        // Fire the child watches as part of the same change, so that a watcher that also has a data watch gets the
        // deletion only once.
        fire(WatchModes.CHILD_TABLE, WatchEventType.NODE_DELETED, path, acl, zxid);
        change++;
        fire(WatchModes.CHILD_TABLE, WatchEventType.NODE_CHILDREN_CHANGED, ZnodePath.parent(path), parentAcl, zxid);
    }

    /** Returns the total number of data and child watch registrations. */
    public int count() {
        return table.dataCount() + table.childCount();
    }

    /** Estimates the heap that all registrations take. */
    public long sizeBytes() {
        return table.sizeBytes();
    }

    /** Returns the number of registrations for data events. */
    public int dataCount() {
        return table.dataCount();
    }

    /** The number of distinct watchers and paths with registrations for data events. */
    public record Extent(int watcherCount, int pathCount) {}

    /** Counts the distinct watchers and paths that have data watches, for operators. */
    public Extent dataExtent() {
        BitSet watchers = new BitSet();
        BitSet paths = new BitSet();
        table.forEach((path, entry, watcher, bits) -> {
            if ((bits & WatchModes.DATA_TABLE) != 0) {
                watchers.set(watcher.slot);
                paths.set(entry);
            }
        });
        return new Extent(watchers.cardinality(), paths.cardinality());
    }

    /** Returns the sessions that receive each path's data events, for operators. */
    public Map<String, TreeSet<Long>> sessionsByPath() {
        Map<String, TreeSet<Long>> byPath = new TreeMap<>();
        table.forEach((path, entry, watcher, bits) -> {
            if ((bits & WatchModes.DATA_TABLE) != 0) {
                byPath.computeIfAbsent(path, key -> new TreeSet<>())
                        .add(watcher.sink().sessionId());
            }
        });
        return byPath;
    }

    private static int modesOf(WatcherType type) {
        return switch (type) {
            case CHILDREN -> WatchModes.CHILD;
            case DATA -> WatchModes.DATA;
            case PERSISTENT -> WatchModes.PERSISTENT;
            case PERSISTENT_RECURSIVE -> WatchModes.RECURSIVE;
            case ANY -> WatchModes.ANY;
        };
    }

    private List<Acl> aclOf(Znode node) {
        return tree.acls().get(node.aclRef());
    }

    /** Sends an event to one watcher about a change that happened while its client was disconnected. */
    private void tell(Watcher watcher, WatchEventType type, String path, @Nullable List<Acl> acl) {
        if (access.allows(acl, Perms.READ, watcher.sink().identities())) {
            encode(type, path, NO_ZXID);
            watcher.sink().event(frame);
        }
    }

    private void fire(int modes, WatchEventType type, String path, List<Acl> acl, long zxid) {
        if (table.pathCount() == 0) {
            return;
        }
        frame.clear();
        notifiedCount = 0;
        int entry = table.find(path);
        if (entry >= 0) {
            fireAt(entry, modes, type, path, acl, zxid);
        }
        if ((modes & WatchModes.RECURSIVE) != 0 && table.recursiveCount() > 0) {
            fireAbove(type, path, acl, zxid);
        }
        if (notifiedCount > 0) {
            counter.fired(type, notifiedCount);
        }
    }

    /** Sends an event to the matching registrations on the path itself, and removes those that are one-shot. */
    private void fireAt(int entry, int modes, WatchEventType type, String path, List<Acl> acl, long zxid) {
        int[] all = table.registrations(entry);
        for (int i = 0; all[i] != 0; i++) {
            int bits = all[i] & WatchModes.ANY;
            if ((bits & modes) == 0) {
                continue;
            }
            Watcher watcher = table.watcher(all[i] >>> WatchModes.BITS);
            int left = bits & ~(modes & (WatchModes.DATA | WatchModes.CHILD));
            if (left != bits) {
                table.setBits(entry, watcher, left);
            }
            deliver(watcher, type, path, acl, zxid);
        }
    }

    /** Sends an event to the recursive watches on the path's ancestors. */
    private void fireAbove(WatchEventType type, String path, List<Acl> acl, long zxid) {
        long state = hashing.begin();
        int last = path.length() - 1;
        for (int i = 0; i < last; i++) {
            boolean ancestorEnds = i > 0 && path.charAt(i) == '/';
            if (ancestorEnds) {
                fireRecursive(table.find(path, i, hashing.end(state)), type, path, acl, zxid);
            }
            state = hashing.next(state, path.charAt(i));
            if (i == 0) {
                fireRecursive(table.find(path, 1, hashing.end(state)), type, path, acl, zxid);
            }
        }
    }

    private void fireRecursive(int entry, WatchEventType type, String path, List<Acl> acl, long zxid) {
        if (entry < 0) {
            return;
        }
        int[] all = table.registrations(entry);
        for (int i = 0; all[i] != 0; i++) {
            if ((all[i] & WatchModes.RECURSIVE) != 0) {
                deliver(table.watcher(all[i] >>> WatchModes.BITS), type, path, acl, zxid);
            }
        }
    }

    private void deliver(Watcher watcher, WatchEventType type, String path, List<Acl> acl, long zxid) {
        if (watcher.seenChange == change) {
            return;
        }
        watcher.seenChange = change;
        notifiedCount++;
        if (access.allows(acl, Perms.READ, watcher.sink().identities())) {
            if (frame.isEmpty()) {
                encode(type, path, zxid);
            }
            watcher.sink().event(frame);
        }
    }

    private void encode(WatchEventType type, String path, long zxid) {
        frame.clear();
        int mark = frame.beginFrame();
        ReplyHeader.write(frame, ReservedXids.NOTIFICATION, zxid, 0);
        frame.writeInt(type.code());
        frame.writeInt(WatcherEvent.SYNC_CONNECTED);
        frame.writeString(path);
        frame.endFrame(mark);
    }
}
