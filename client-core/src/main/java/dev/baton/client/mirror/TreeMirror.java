package dev.baton.client.mirror;

import dev.baton.client.mirror.TreeMirrorOutput.What;
import dev.baton.client.stream.Freshness.Level;
import dev.baton.client.stream.StreamItem;
import dev.baton.client.stream.StreamItem.Change;
import dev.baton.client.stream.StreamItem.ChangeType;
import dev.baton.data.Stat;
import dev.baton.wire.path.ZnodePath;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A state machine that maintains a copy of a subtree and emits the stream of its changes.
 *
 * <pre>
 * level       input                  action
 * STALE       Up (new session)       Watch, then as for the same session
 * STALE       Up (same session)      RESYNCING: compares every znode with the server's, from the root down
 * RESYNCING   all compared           LIVE, reports Resynced
 * any         Event                  reads the znode; after the reply, reports the change in event order
 * any         Down                   STALE; ignores replies that are still in flight
 * </pre>
 *
 * <p>This is correct because the events and replies of a connection arrive in the order in which the server sent them.
 * A reply that arrives after an event reflects that event's change or a later state. If a znode was read before its
 * event arrived, the mirror reads it again.
 *
 * <p>After a disconnection, the stat reveals what the client missed: data changes show in mzxid and version, and child
 * changes in pzxid and cversion. A new czxid means that the znode was deleted and recreated. If version or cversion has
 * advanced by more or less than the number of reported changes, the mirror reports a Gap.
 *
 * <p>A reply always replaces the copy's entry, even if its zxids are not higher, because a restore rolls zxids back and
 * a rebuilt ensemble reuses them for different data.
 *
 * <p>Znodes that the client is not permitted to read are omitted, and their paths are remembered. If the root is
 * unreadable, or every znode is, the copy does not become live and the mirror retries.
 *
 * <p>A mirror that is limited to children contains neither the root nor deeper znodes. It also reads a child after its
 * deletion, because the same transaction may have recreated it. {@link #isReading} is true for that child until the
 * reply arrives.
 */
public final class TreeMirror {
    /** The placeholder stat used for all znodes when only names are mirrored. */
    private static final Stat NO_STAT = new Stat(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

    /**
     * The maximum number of child names to process before yielding to the event loop, so that a long child list does
     * not delay pings.
     */
    private static final int NAMES_PER_STEP = 1_000;

    /** Specifies which znodes are mirrored, and whether their data and stats are kept. */
    public enum Scope {
        /** The root and all its descendants, with their data. */
        SUBTREE,
        /** The root and all its descendants, with stats but no data. */
        SUBTREE_STATS,
        /** The children of the root, with their data. */
        CHILDREN,
        /** Only the names of the root's children, which take a single request. Their stats are all zeros. */
        CHILD_NAMES;

        /** Returns whether only the children of the root are mirrored. */
        public boolean isChildren() {
            return this == CHILDREN || this == CHILD_NAMES;
        }
    }

    private final String root;
    private final Scope scope;

    /** The type of request used to read a single znode. */
    private final What read;

    private final TreeCopy copy = new TreeCopy();
    private final PendingStreamItems reports = new PendingStreamItems();
    /** The paths that are being read in response to an event. */
    private final Set<String> pendingReads = new TreeSet<>();
    /**
     * The paths that the resync skipped because a watch event had already triggered a read of them. Their changes are
     * reported when those reads complete.
     */
    private final Set<String> deferred = new TreeSet<>();

    /**
     * The znodes whose children were not listed during the current resync, because their stats showed no child changes.
     */
    private final Set<String> unlisted = new TreeSet<>();
    /**
     * The paths that the client was not permitted to read, each mapped to the resync epoch in which the read was last
     * tried.
     */
    private final NavigableMap<String, Long> denied = new TreeMap<>();

    /** When only child names are mirrored: the listed children that have not been compared with the local copy yet. */
    private final NavigableSet<String> uncompared = new TreeSet<>();

    private final int namesPerStep;

    private Level level = Level.STALE;
    private long epoch;
    private boolean begun;
    private int pendingComparisons;
    private boolean failed;
    private boolean syncedOnce;
    private long zxid;
    private long replyZxid;
    private long completeZxid;

    /** Creates an empty copy. */
    public TreeMirror(String root, Scope scope) {
        this(root, scope, NAMES_PER_STEP);
    }

    TreeMirror(String root, Scope scope, int namesPerStep) {
        this.namesPerStep = namesPerStep;
        this.root = root;
        this.scope = scope;
        this.read = scope == Scope.SUBTREE || scope == Scope.CHILDREN ? What.DATA : What.STAT;
    }

    /** Returns the mirrored znodes by path. The map is not thread-safe, so only the mirror's owner may use it. */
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

    /** Returns the highest zxid that the mirror has seen. */
    public long zxid() {
        return zxid;
    }

    /** Returns whether the initial load of the subtree has finished. */
    public boolean isSyncedOnce() {
        return syncedOnce;
    }

    /** Returns whether the read triggered by an event for this znode is still in flight. */
    public boolean isReading(String path) {
        return pendingReads.contains(path);
    }

    /** Returns the paths that the client was not permitted to read. Their descendants are unknown, too. */
    public NavigableSet<String> denied() {
        return denied.navigableKeySet();
    }

    /** Returns whether the mirror is live and reflects all events received so far. */
    public boolean isSettled() {
        return level == Level.LIVE && pendingReads.isEmpty();
    }

    /** Handles one input. */
    public void step(TreeMirrorInput input, List<TreeMirrorOutput> out) {
        switch (input.kind()) {
            case UP -> up(((TreeMirrorInput.Up) input).sameSession(), out);
            case DOWN -> down(out);
            case WATCHING -> watching((TreeMirrorInput.Watching) input, out);
            case EVENT -> event((TreeMirrorInput.Event) input, out);
            case ANSWER -> onReply((TreeMirrorInput.Answer) input, out);
            case RESUME -> {
                compareNames(out);
                finish(out);
            }
        }
        reports.flush(out);
    }

    private void up(boolean sameSession, List<TreeMirrorOutput> out) {
        newEpoch();
        setLevel(Level.RESYNCING, out);
        if (sameSession) {
            compareAll(out);
        } else {
            out.add(new TreeMirrorOutput.Watch(epoch));
        }
    }

    private void down(List<TreeMirrorOutput> out) {
        newEpoch();
        setLevel(Level.STALE, out);
    }

    private void newEpoch() {
        // Requests carry the epoch in which they were made, so this invalidates all replies still in flight.
        epoch++;
        begun = false;
        pendingComparisons = 0;
        failed = false;
        pendingReads.clear();
        deferred.clear();
        uncompared.clear();
        unlisted.clear();
        // The changes that were still waiting for their znodes to be read will never be reported, so the next gap that
        // the mirror reports must start before the first of them.
        completeZxid = Math.min(completeZxid, reports.firstOpenZxid() - 1);
        for (String path : reports.abandon()) {
            // This znode's creation was never reported, so take it out of the parent's count of child changes. The next
            // resync will find the znode as a new child and count it again.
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
        advanceZxid(event.zxid());
        // this child was listed before the event but has not been processed yet, so process it first
        if (uncompared.remove(path)) {
            onCompared(path, NO_STAT, null, out);
        }
        switch (event.type()) {
            case NODE_DELETED -> {
                deleted(path, event.zxid());
                if (scope.isChildren()) {
                    readAfterEvent(path, out);
                }
            }
            case NODE_CREATED -> {
                // Whatever the copy has at this path was deleted while no events arrived. Report that first.
                forget(path, Long.MAX_VALUE, event.zxid());
                copy.countChildren(path, 1);
                onChanged(ChangeType.CREATED, path, event.zxid(), out);
            }
            case NODE_DATA_CHANGED -> onChanged(ChangeType.DATA_CHANGED, path, event.zxid(), out);
            default -> {
                // a recursive watch receives no other event types
            }
        }
    }

    private void deleted(String path, long eventZxid) {
        denied.remove(path);
        boolean known = copy.get(path) != null || reports.isOpen(path);
        copy.countChildren(path, 1);
        // Report a gap if a znode is deleted during a resync. The znode may have changed during the disconnection, and
        // those changes can no longer be read.
        if (level == Level.RESYNCING && syncedOnce && !reports.beginsWithCreation(path)) {
            TreeCopy.Node gone = copy.get(path);
            reports.add(gap(path, gone == null ? completeZxid : gone.stat().mzxid(), eventZxid));
        }
        reports.resolve(path, null, null);
        // Any descendants that the copy still has were deleted while no events arrived.
        copy.branchesOf(path).forEach(child -> forget(child, Long.MAX_VALUE, eventZxid));
        TreeCopy.Node last = copy.nodes().remove(path);
        // Until the initial load finishes, report a deletion only if the mirror already knew of the znode. Subscribers
        // have never heard of any other.
        if (known || syncedOnce) {
            reportDeletion(path, eventZxid, last);
        }
    }

    private void reportDeletion(String path, long deletionZxid, TreeCopy.@Nullable Node last) {
        reports.add(
                last == null
                        ? new Change(ChangeType.DELETED, path, deletionZxid, null, null)
                        : new Change(ChangeType.DELETED, path, deletionZxid, last.stat(), last.data()));
    }

    private void onChanged(ChangeType type, String path, long eventZxid, List<TreeMirrorOutput> out) {
        if (scope != Scope.CHILD_NAMES) {
            reports.open(type, path, eventZxid);
            readAfterEvent(path, out);
        } else if (type == ChangeType.CREATED) {
            copy.put(path, NO_STAT, null, 0);
            reports.add(new Change(syncedOnce ? type : ChangeType.PRESENT, path, eventZxid, NO_STAT, null));
        }
    }

    private void readAfterEvent(String path, List<TreeMirrorOutput> out) {
        if (pendingReads.add(path)) {
            out.add(TreeMirrorOutput.Ask.afterEvent(epoch, read, path));
        }
    }

    /** Handles the reply to a read that was triggered by an event. */
    private void onEventRead(String path, @Nullable Stat stat, byte @Nullable [] data) {
        pendingReads.remove(path);
        deferred.remove(path);
        if (scope == Scope.CHILD_NAMES) {
            return; // when only names are mirrored, the events have already reported every change
        }
        if (stat == null) {
            // The znode has been deleted in the meantime. A separate event reports the deletion.
            reports.resolve(path, null, null);
            if (scope == Scope.CHILDREN) {
                forget(path); // if the znode is still in the local copy, it has become unreadable, so remove it
            }
            return;
        }
        TreeCopy.Node before = copy.get(path);
        // A different znode at the same path means that the old one was deleted without an event reaching us.
        boolean recreated = before != null && !isSameZnode(before.stat(), stat);
        if (recreated) {
            forget(path, stat.czxid(), replyZxid);
            before = null;
        }
        // If the mirror received the znode's creation event, it has missed none of the znode's changes. If a new znode
        // appeared without that event, add it to its parent's count of child changes now.
        boolean creationSeen = before == null && reports.beginsWithCreation(path);
        if (before == null && !recreated && !creationSeen) {
            copy.countChildren(path, 1);
        }
        if (before == null && level == Level.RESYNCING) {
            reportGapIfRoot(path);
        }
        // During the initial load, report the current state instead of changes to a znode that nobody has seen yet.
        if (before == null && !syncedOnce) {
            reports.drop(path);
            reports.add(new Change(ChangeType.PRESENT, path, stat.mzxid(), stat, data));
        } else if (before == null && !creationSeen) {
            // The znode was created during the disconnection and has been modified since.
            reports.drop(path);
            reports.add(gap(path, completeZxid, replyZxid));
            reports.add(new Change(ChangeType.CREATED, path, stat.czxid(), stat, data));
        } else {
            // Each data change increments the version and sends an event, so a mismatch means that events were missed.
            if (writesSince(before, stat) != reports.openChanges(path)) {
                reports.add(
                        gap(path, before == null ? completeZxid : before.stat().mzxid(), stat.mzxid()));
            }
            reports.resolve(path, stat, data);
        }
        copy.put(path, stat, data, childOps(before, creationSeen, stat));
    }

    /**
     * Returns the number of child creations and deletions that the mirror should consider known for a znode that it has
     * just read. This is the stat's cversion if the mirror is live or has seen the znode's creation. Otherwise the
     * previous count is kept, so that the resync can still detect missed child changes by comparing that count with the
     * cversion.
     */
    private int childOps(TreeCopy.@Nullable Node before, boolean creationSeen, Stat stat) {
        if (level == Level.LIVE || creationSeen) {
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
        pendingComparisons++;
        out.add(TreeMirrorOutput.Ask.forComparison(epoch, What.CHILDREN, path));
    }

    private void compare(String path, List<TreeMirrorOutput> out) {
        if (scope == Scope.CHILD_NAMES) {
            uncompared.add(path);
            return;
        }
        pendingComparisons++;
        // Data reads can be batched and stat reads cannot, so reading the data is cheaper even if it is already known.
        out.add(TreeMirrorOutput.Ask.forComparison(epoch, read, path));
    }

    private void compareNames(List<TreeMirrorOutput> out) {
        for (int i = 0; i < namesPerStep && !uncompared.isEmpty(); i++) {
            String path = uncompared.first();
            uncompared.remove(path);
            onCompared(path, NO_STAT, null, out);
        }
        if (!uncompared.isEmpty()) {
            out.add(new TreeMirrorOutput.Yield());
        }
    }

    private void onReply(TreeMirrorInput.Answer answer, List<TreeMirrorOutput> out) {
        TreeMirrorOutput.Ask ask = answer.ask();
        if (ask.epoch() != epoch) {
            return;
        }
        replyZxid = answer.zxid();
        if (answer.denied()) {
            denied.put(ask.path(), epoch);
        } else if (!answer.failed()) {
            denied.remove(ask.path());
        }
        if (answer.failed() || (answer.denied() && ask.path().equals(root))) {
            failed = true;
        } else if (!ask.forSync()) {
            onEventRead(ask.path(), answer.stat(), answer.data());
        } else if (answer.stat() == null) {
            if (!deferIfReading(ask.path())) {
                boolean expected = copy.get(ask.path()) != null;
                forget(ask.path());
                if (expected && !ask.path().equals(root) && unlisted.remove(ZnodePath.parent(ask.path()))) {
                    // A known child has disappeared although its parent's stat showed no change, which means that the
                    // ensemble was rebuilt with different children. The resync had skipped listing the parent, so list
                    // it now.
                    list(ZnodePath.parent(ask.path()), out);
                }
            }
            reportGapIfRoot(ask.path());
        } else if (ask.what() == What.CHILDREN) {
            listed(ask.path(), answer.stat(), answer.names(), out);
        } else {
            onCompared(ask.path(), answer.stat(), answer.data(), out);
        }
        pendingComparisons -= ask.forSync() ? 1 : 0;
        finish(out);
    }

    private void onCompared(String path, Stat stat, byte @Nullable [] data, List<TreeMirrorOutput> out) {
        TreeCopy.Node before = copy.get(path);
        TreeCopy.Node same = before != null && isSameZnode(before.stat(), stat) ? before : null;
        // If an event has already triggered a read of this znode, let that reply report the change.
        if (same != null && isSameWrite(same.stat(), stat) && Arrays.equals(same.data(), data)) {
            copy.put(path, stat, same.data(), same.childOps());
        } else if (scope == Scope.CHILD_NAMES || !deferIfReading(path)) {
            reportChanged(path, same, stat, data);
        }
        if (scope.isChildren()) {
            return;
        }
        TreeCopy.Node now = copy.get(path);
        // List the children unless the stat shows that they are the known ones. Each known child is read either way,
        // because a change to a child's data does not show in the parent's stat.
        if (now == null
                || !isSameZnode(now.stat(), stat)
                || stat.cversion() != now.childOps()
                || stat.numChildren() != copy.childrenOf(path).size()) {
            list(path, out);
        } else {
            unlisted.add(path);
            for (String child : copy.childrenOf(path)) {
                compare(child, out);
            }
        }
    }

    /**
     * Reports a gap if the path is the root of the subtree and the mirror is resyncing after a disconnection. The root
     * may have been created and deleted unnoticed: only its parent's stat would reveal that, and the parent is not
     * mirrored.
     */
    private void reportGapIfRoot(String path) {
        if (syncedOnce && path.equals(root)) {
            reports.add(gap(path, completeZxid, replyZxid));
        }
    }

    private boolean deferIfReading(String path) {
        boolean left = pendingReads.contains(path);
        if (left) {
            deferred.add(path);
        }
        return left;
    }

    /** Reports a znode that has changed. If it was deleted and recreated, reports both changes. */
    private void reportChanged(String path, TreeCopy.@Nullable Node before, Stat stat, byte @Nullable [] data) {
        boolean recreated = before == null && copy.get(path) != null;
        if (recreated) {
            forget(path, stat.czxid(), replyZxid);
        }
        if (before == null && !recreated) {
            copy.countChildren(path, 1);
        }
        if (!syncedOnce) {
            reports.add(new Change(ChangeType.PRESENT, path, stat.mzxid(), stat, data));
            copy.put(path, stat, data, 0);
            return;
        }
        if (before == null) {
            reportGapIfRoot(path);
        }
        // Count the data changes that the mirror missed. The change reported below accounts for one version increment,
        // or for version 0 of a new znode; any further increments were missed.
        int unseen = writesSince(before, stat) - (before == null ? 0 : 1);
        if (unseen != 0) {
            reports.add(gap(path, before == null ? completeZxid : before.stat().mzxid(), stat.mzxid()));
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
        compareNames(out);
        differing += unknown;
        TreeCopy.Node self = copy.get(path);
        int known = self == null ? 0 : self.childOps();
        // cversion counts every creation and deletion of a child. If it has advanced by a different amount than the
        // listing explains, the mirror has missed changes, such as a child that came and went during the disconnection.
        if (syncedOnce && stat.cversion() - known != differing) {
            reports.add(gap(path, completeZxid, replyZxid));
        }
        if (self != null && isSameZnode(self.stat(), stat)) {
            boolean sameData = isSameWrite(self.stat(), stat);
            // Leave the newly discovered children out of the znode's count of known child changes for now. Each is
            // counted when its creation is reported.
            copy.put(path, sameData ? stat : self.stat(), self.data(), stat.cversion() - unknown);
        }
    }

    /**
     * Removes a znode and its descendants from the copy after a read has found it deleted. A gap is reported for each,
     * because it may have changed before it was deleted.
     */
    private void forget(String path) {
        forget(path, Long.MAX_VALUE, replyZxid);
    }

    /**
     * Removes a znode like {@link #forget(String)}, but keeps descendants created after the given transaction, because
     * they belong to the new znode at this path.
     */
    private void forget(String path, long olderThanZxid, long noticedZxid) {
        for (TreeCopy.Gone gone : copy.removeSubtree(path, olderThanZxid)) {
            reports.add(gap(gone.path(), gone.node().stat().mzxid(), noticedZxid));
            reportDeletion(gone.path(), Change.ZXID_UNKNOWN, gone.node());
        }
    }

    private void finish(List<TreeMirrorOutput> out) {
        boolean compared = begun
                && pendingComparisons == 0
                && deferred.isEmpty()
                && uncompared.isEmpty()
                && level == Level.RESYNCING;
        if (compared && !failed) {
            // Keep only the paths that were still unreadable in this resync.
            denied.values().removeIf(attempt -> attempt != epoch);
            // If nothing was readable, retry instead of going live, because an empty copy would claim that there are no
            // znodes.
            failed = !denied.isEmpty() && copy.nodes().isEmpty();
        }
        if (failed) {
            newEpoch();
            setLevel(Level.RESYNCING, out);
            out.add(new TreeMirrorOutput.Retry());
        } else if (compared) {
            unlisted.clear();
            if (replyZxid < completeZxid) { // zxids went backward, so the ensemble was restored or rebuilt
                completeZxid = 0;
                zxid = 0;
            }
            advanceZxid(replyZxid);
            reports.add(new StreamItem.Resynced(completeZxid, zxid));
            syncedOnce = true;
            completeZxid = zxid;
            reports.flush(out);
            setLevel(Level.LIVE, out);
        }
    }

    /** Creates a gap. If zxids have gone backward, the gap covers all transactions up to {@code toZxid}. */
    private static StreamItem.Gap gap(String path, long fromZxid, long toZxid) {
        return new StreamItem.Gap(path, fromZxid <= toZxid ? fromZxid : 0, toZxid);
    }

    /**
     * Returns whether two stats belong to the same znode. Compares the creation time as well as the czxid, because a
     * rebuilt ensemble can create a different znode with the same zxid.
     */
    private static boolean isSameZnode(Stat known, Stat read) {
        return known.czxid() == read.czxid() && known.ctime() == read.ctime();
    }

    /** Returns the number of data changes since a znode was last read, or else since its creation. */
    private static int writesSince(TreeCopy.@Nullable Node before, Stat read) {
        int known = before == null ? 0 : before.stat().version();
        boolean skippedMinusOne = known < -1 && read.version() >= 0; // see SetData.nextVersion
        return read.version() - known - (skippedMinusOne ? 1 : 0);
    }

    private static boolean isSameWrite(Stat known, Stat read) {
        return known.mzxid() == read.mzxid() && known.mtime() == read.mtime();
    }

    private void advanceZxid(long newZxid) {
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

    private void setLevel(Level next, List<TreeMirrorOutput> out) {
        if (level != next) {
            level = next;
            out.add(new TreeMirrorOutput.Level(next));
        }
    }
}
