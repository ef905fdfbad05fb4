package dev.baton.client.mirror;

import dev.baton.client.mirror.TreeMirrorOutput.What;
import dev.baton.client.stream.Freshness.Level;
import dev.baton.client.stream.StreamItem;
import dev.baton.client.stream.StreamItem.Change;
import dev.baton.client.stream.StreamItem.ChangeType;
import dev.baton.data.Stat;
import dev.baton.wire.path.ZnodePath;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a subtree, and the stream of its changes.
 *
 * <pre>
 * level       input                  does
 * STALE       Up (new session)       Watch, then as for the same session
 * STALE       Up (same session)      RESYNCING: compares every znode with the server's, from the root down
 * RESYNCING   all compared           LIVE, reports Resynced
 * any         Event                  reads the znode; after the reply, reports the change in the order of events
 * any         Down                   STALE; ignores replies that are still in flight
 * </pre>
 *
 * <p>This is correct because events and replies of one connection come in the order in which the server sent them. A
 * reply that comes after an event shows the change of that event or a later state. If the machine read a znode before
 * its event, it reads the znode again.
 *
 * <p>After a disconnection, the stat shows what the client missed. A change of the data shows in mzxid and version, a
 * change of the children in pzxid and cversion. A new czxid means that the znode was deleted and created again. If
 * version or cversion grew by another number than that of the reported changes, the machine reports a Gap.
 *
 * <p>A copy of children has neither the root nor deeper znodes. The machine also reads a child after its deletion,
 * because the same transaction can have created it again. Until the reply, {@link #isReading} is true for this child.
 */
public final class TreeMirror {
    /** The stat of each znode in a copy of names. */
    private static final Stat NO_STAT = new Stat(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

    /** The znodes that the machine copies, and what it keeps of them. */
    public enum Scope {
        /** The root and all its descendants, with their data. */
        SUBTREE,
        /** The same znodes, with their stats only. */
        SUBTREE_STATS,
        /** The children of the root, with their data. */
        CHILDREN,
        /** The names of the children. They need one request, and have stats of zeros. */
        CHILD_NAMES;

        /** Returns whether the copy has only the children of the root. */
        public boolean isChildren() {
            return this == CHILDREN || this == CHILD_NAMES;
        }
    }

    private final String root;
    private final Scope scope;

    /** The request that reads one znode. */
    private final What read;

    private final TreeCopy copy = new TreeCopy();
    private final PendingStreamItems reports = new PendingStreamItems();
    /** The paths that the machine reads now because of an event. */
    private final Set<String> asking = new TreeSet<>();
    /** The paths in {@link #asking} whose comparison waits for the reply to that read. */
    private final Set<String> deferred = new TreeSet<>();

    private Level level = Level.STALE;
    private long epoch;
    private boolean begun;
    private int comparing;
    private boolean failed;
    private boolean syncedOnce;
    private long zxid;
    private long answerZxid;
    private long completeZxid;

    /** Creates an empty copy. */
    public TreeMirror(String root, Scope scope) {
        this.root = root;
        this.scope = scope;
        this.read = scope == Scope.SUBTREE || scope == Scope.CHILDREN ? What.DATA : What.STAT;
    }

    /** Returns the copy by path. Only the owner of the machine may use it. */
    public NavigableMap<String, TreeCopy.Node> nodes() {
        return copy.nodes();
    }

    /** Returns the paths of the children of a znode, sorted. */
    public List<String> children(String path) {
        return copy.childrenOf(path);
    }

    public Level level() {
        return level;
    }

    /** Returns the highest zxid that the machine has seen. */
    public long zxid() {
        return zxid;
    }

    /** Returns whether the copy has been complete at least once. */
    public boolean isSyncedOnce() {
        return syncedOnce;
    }

    /** Returns whether the machine waits for the read that an event of this znode has caused. */
    public boolean isReading(String path) {
        return asking.contains(path);
    }

    /** Returns whether the copy is live and includes all events so far. */
    public boolean isSettled() {
        return level == Level.LIVE && asking.isEmpty();
    }

    /** Handles one input. */
    public void step(TreeMirrorInput input, List<TreeMirrorOutput> out) {
        switch (input.kind()) {
            case UP -> up(((TreeMirrorInput.Up) input).sameSession(), out);
            case DOWN -> down(out);
            case WATCHING -> watching((TreeMirrorInput.Watching) input, out);
            case EVENT -> event((TreeMirrorInput.Event) input, out);
            case ANSWER -> answer((TreeMirrorInput.Answer) input, out);
        }
        reports.flush(out);
    }

    private void up(boolean sameSession, List<TreeMirrorOutput> out) {
        newEpoch();
        change(Level.RESYNCING, out);
        if (sameSession) {
            compareAll(out);
        } else {
            out.add(new TreeMirrorOutput.Watch(epoch));
        }
    }

    private void down(List<TreeMirrorOutput> out) {
        newEpoch();
        change(Level.STALE, out);
    }

    private void newEpoch() {
        epoch++;
        begun = false;
        comparing = 0;
        failed = false;
        asking.clear();
        deferred.clear();
        completeZxid = Math.min(completeZxid, reports.firstOpenZxid() - 1);
        for (String path : reports.abandon()) {
            // The comparison will find it as an unknown child and count it then. So do not count it twice.
            copy.countChildren(path, -1);
        }
    }

    private void watching(TreeMirrorInput.Watching watching, List<TreeMirrorOutput> out) {
        if (watching.epoch() != epoch || level != Level.RESYNCING) {
            return;
        }
        if (watching.ok()) {
            compareAll(out);
        } else {
            out.add(new TreeMirrorOutput.Retry());
        }
    }

    // ---- following events ----

    private void event(TreeMirrorInput.Event event, List<TreeMirrorOutput> out) {
        String path = event.path();
        if (level == Level.STALE || !isInside(path)) {
            return;
        }
        see(event.zxid());
        switch (event.type()) {
            case NODE_DELETED -> {
                deleted(path, event.zxid());
                if (scope.isChildren()) {
                    ask(path, out);
                }
            }
            case NODE_CREATED -> {
                copy.countChildren(path, 1);
                touched(ChangeType.CREATED, path, event.zxid(), out);
            }
            case NODE_DATA_CHANGED -> touched(ChangeType.DATA_CHANGED, path, event.zxid(), out);
            default -> {
                // not sent to recursive watches
            }
        }
    }

    private void deleted(String path, long eventZxid) {
        boolean known = copy.get(path) != null || reports.isOpen(path);
        copy.countChildren(path, 1);
        if (level == Level.RESYNCING && syncedOnce && !reports.beginsWithCreation(path)) {
            TreeCopy.Node gone = copy.get(path);
            reports.add(new StreamItem.Gap(
                    path, gone == null ? completeZxid : gone.stat().mzxid(), eventZxid));
        }
        reports.resolve(path, null, null);
        copy.removeSubtree(path);
        // Before the end of the first comparison, the mirror has not reported znodes that are missing in the copy.
        if (known || syncedOnce) {
            reports.add(new Change(ChangeType.DELETED, path, eventZxid, null, null));
        }
    }

    private void touched(ChangeType type, String path, long eventZxid, List<TreeMirrorOutput> out) {
        if (scope != Scope.CHILD_NAMES) {
            reports.open(type, path, eventZxid);
            ask(path, out);
        } else if (type == ChangeType.CREATED) {
            copy.put(path, NO_STAT, null, 0);
            reports.add(new Change(syncedOnce ? type : ChangeType.PRESENT, path, eventZxid, NO_STAT, null));
        }
    }

    private void ask(String path, List<TreeMirrorOutput> out) {
        if (asking.add(path)) {
            out.add(new TreeMirrorOutput.Ask(epoch, read, path, false));
        }
    }

    /** Handles the reply to a read that an event has caused. */
    private void followed(String path, @Nullable Stat stat, byte @Nullable [] data) {
        asking.remove(path);
        deferred.remove(path);
        if (scope == Scope.CHILD_NAMES) {
            return; // the events before this reply have said all
        }
        if (stat == null) {
            // The znode was deleted meanwhile. A separate event reports the deletion.
            reports.resolve(path, null, null);
            if (scope == Scope.CHILDREN) {
                forget(path); // if it is still in the copy, the client can no longer read it
            }
            return;
        }
        TreeCopy.Node before = copy.get(path);
        boolean anotherLife = before != null && before.stat().czxid() != stat.czxid();
        if (anotherLife) {
            forget(path, stat.czxid());
            before = null;
        }
        boolean wholeLifeSeen = before == null && reports.beginsWithCreation(path);
        if (before == null && !anotherLife && !wholeLifeSeen) {
            copy.countChildren(path, 1);
        }
        if (before == null && level == Level.RESYNCING) {
            tellIfRoot(path);
        }
        if (before == null && !syncedOnce) {
            reports.drop(path);
            reports.add(new Change(ChangeType.PRESENT, path, stat.mzxid(), stat, data));
        } else if (before == null && !wholeLifeSeen) {
            // Another client created the znode during the disconnection and has changed it since.
            reports.drop(path);
            reports.add(new StreamItem.Gap(path, completeZxid, answerZxid));
            reports.add(new Change(ChangeType.CREATED, path, stat.czxid(), stat, data));
        } else {
            int expected = (before == null ? 0 : before.stat().version()) + reports.openChanges(path);
            if (stat.version() != expected) {
                reports.add(new StreamItem.Gap(
                        path, before == null ? completeZxid : before.stat().mzxid(), stat.mzxid()));
            }
            reports.resolve(path, stat, data);
        }
        copy.put(path, stat, data, childOps(before, wholeLifeSeen, stat));
    }

    /**
     * Returns the number of changes of the children that the copy knows. The number in the stat is right if the mirror
     * is live or has seen the creation of the znode. Otherwise the earlier number stays, so that the comparison finds
     * what was missed.
     */
    private int childOps(TreeCopy.@Nullable Node before, boolean wholeLifeSeen, Stat stat) {
        if (level == Level.LIVE || wholeLifeSeen) {
            return stat.cversion();
        }
        return before == null ? TreeCopy.UNLISTED : before.childOps();
    }

    // ---- comparing ----

    private void compareAll(List<TreeMirrorOutput> out) {
        begun = true;
        if (scope.isChildren()) {
            list(root, out);
        } else {
            compare(root, out);
        }
    }

    private void list(String path, List<TreeMirrorOutput> out) {
        comparing++;
        out.add(new TreeMirrorOutput.Ask(epoch, What.CHILDREN, path, true));
    }

    private void compare(String path, List<TreeMirrorOutput> out) {
        if (scope == Scope.CHILD_NAMES) {
            compared(path, NO_STAT, null, out);
            return;
        }
        comparing++;
        // Reads of data share requests, and reads of stats do not. So this is cheaper even if the data are known.
        out.add(new TreeMirrorOutput.Ask(epoch, read, path, true));
    }

    private void answer(TreeMirrorInput.Answer answer, List<TreeMirrorOutput> out) {
        TreeMirrorOutput.Ask ask = answer.ask();
        if (ask.epoch() != epoch) {
            return;
        }
        answerZxid = Math.max(answerZxid, answer.zxid());
        if (answer.failed()) {
            failed = true;
        } else if (!ask.forSync()) {
            followed(ask.path(), answer.stat(), answer.data());
        } else if (answer.stat() == null) {
            if (!leftToEvent(ask.path())) {
                forget(ask.path());
            }
            tellIfRoot(ask.path());
        } else if (ask.what() == What.CHILDREN) {
            listed(ask.path(), answer.stat(), answer.names(), out);
        } else {
            compared(ask.path(), answer.stat(), answer.data(), out);
        }
        comparing -= ask.forSync() ? 1 : 0;
        finish(out);
    }

    private void compared(String path, Stat stat, byte @Nullable [] data, List<TreeMirrorOutput> out) {
        TreeCopy.Node before = copy.get(path);
        TreeCopy.Node same = before != null && before.stat().czxid() == stat.czxid() ? before : null;
        // If an event has caused a read of this znode, the reply to that read reports the change.
        if (same != null && same.stat().mzxid() == stat.mzxid()) {
            copy.put(path, stat, same.data(), same.childOps());
        } else if (scope == Scope.CHILD_NAMES || !leftToEvent(path)) {
            tellMoved(path, same, stat, data);
        }
        if (scope.isChildren()) {
            return;
        }
        TreeCopy.Node now = copy.get(path);
        int known = now == null ? 0 : now.childOps();
        if (stat.cversion() != known
                || stat.numChildren() != copy.childrenOf(path).size()) {
            list(path, out);
        } else {
            for (String child : copy.childrenOf(path)) {
                compare(child, out);
            }
        }
    }

    /**
     * Reports a gap if this is the root. The copy has no parent of the root whose stat could show that the root was
     * created and deleted meanwhile.
     */
    private void tellIfRoot(String path) {
        if (syncedOnce && path.equals(root)) {
            reports.add(new StreamItem.Gap(path, completeZxid, answerZxid));
        }
    }

    private boolean leftToEvent(String path) {
        boolean left = asking.contains(path);
        if (left) {
            deferred.add(path);
        }
        return left;
    }

    /** Reports a znode that has changed. If it was deleted and created again, the mirror reports both changes. */
    private void tellMoved(String path, TreeCopy.@Nullable Node before, Stat stat, byte @Nullable [] data) {
        boolean anotherLife = before == null && copy.get(path) != null;
        if (anotherLife) {
            forget(path, stat.czxid());
        }
        if (before == null && !anotherLife) {
            copy.countChildren(path, 1);
        }
        if (!syncedOnce) {
            reports.add(new Change(ChangeType.PRESENT, path, stat.mzxid(), stat, data));
            copy.put(path, stat, data, 0);
            return;
        }
        if (before == null) {
            tellIfRoot(path);
        }
        int unseen =
                before == null ? stat.version() : stat.version() - before.stat().version() - 1;
        if (unseen != 0) {
            reports.add(new StreamItem.Gap(
                    path, before == null ? completeZxid : before.stat().mzxid(), stat.mzxid()));
        }
        reports.add(
                before == null
                        ? new Change(ChangeType.CREATED, path, stat.czxid(), stat, data)
                        : new Change(ChangeType.DATA_CHANGED, path, stat.mzxid(), stat, data));
        copy.put(path, stat, data, before == null ? 0 : before.childOps());
    }

    private void listed(String path, Stat stat, List<String> names, List<TreeMirrorOutput> out) {
        Set<String> present = new TreeSet<>();
        names.forEach(name -> present.add(ZnodePath.child(path, name)));
        int differing = 0;
        for (String child : copy.branchesOf(path)) {
            if (!present.contains(child)) {
                differing += copy.get(child) == null ? 0 : 1;
                forget(child);
            }
        }
        int unknown = 0;
        for (String child : present) {
            unknown += copy.get(child) == null && !reports.beginsWithCreation(child) ? 1 : 0;
            compare(child, out);
        }
        differing += unknown;
        TreeCopy.Node self = copy.get(path);
        int known = self == null ? 0 : self.childOps();
        if (syncedOnce && stat.cversion() - known != differing) {
            reports.add(new StreamItem.Gap(path, completeZxid, answerZxid));
        }
        if (self != null && self.stat().czxid() == stat.czxid()) {
            boolean sameData = self.stat().mzxid() == stat.mzxid();
            // The creation of unknown children counts when the mirror reports it.
            copy.put(path, sameData ? stat : self.stat(), self.data(), stat.cversion() - unknown);
        }
    }

    /**
     * Removes a znode and its descendants, after a comparison has found that it was deleted. Their earlier changes are
     * unknown.
     */
    private void forget(String path) {
        forget(path, Long.MAX_VALUE);
    }

    /**
     * Does the same, but keeps descendants that were created after this transaction, because they belong to the new
     * znode at this path.
     */
    private void forget(String path, long olderThanZxid) {
        for (TreeCopy.Gone gone : copy.removeSubtree(path, olderThanZxid)) {
            reports.add(new StreamItem.Gap(gone.path(), gone.node().stat().mzxid(), answerZxid));
            reports.add(new Change(ChangeType.DELETED, gone.path(), Change.ZXID_UNKNOWN, null, null));
        }
    }

    private void finish(List<TreeMirrorOutput> out) {
        if (failed) {
            newEpoch();
            change(Level.RESYNCING, out);
            out.add(new TreeMirrorOutput.Retry());
        } else if (begun && comparing == 0 && deferred.isEmpty() && level == Level.RESYNCING) {
            see(answerZxid);
            reports.add(new StreamItem.Resynced(completeZxid, zxid));
            syncedOnce = true;
            completeZxid = zxid;
            reports.flush(out);
            change(Level.LIVE, out);
        }
    }

    private void see(long newZxid) {
        zxid = Math.max(zxid, newZxid);
        if (level == Level.LIVE) {
            completeZxid = zxid;
        }
    }

    private boolean isInside(String path) {
        if (scope.isChildren()) {
            return !path.equals(ZnodePath.ROOT) && ZnodePath.parent(path).equals(root);
        }
        return path.equals(root)
                || root.equals(ZnodePath.ROOT)
                || (path.startsWith(root) && path.charAt(root.length()) == '/');
    }

    private void change(Level next, List<TreeMirrorOutput> out) {
        if (level != next) {
            level = next;
            out.add(new TreeMirrorOutput.Level(next));
        }
    }
}
