package dev.baton.server.backup;

import dev.baton.server.file.StoredHistory;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.Znode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The data tree as of a given transaction. */
public final class PastTree {
    /** The size of a znode in a snapshot, excluding its path and data. */
    private static final long ZNODE_BYTES = 76;

    private final StoredHistory.State state;

    PastTree(StoredHistory.State state) {
        this.state = state;
    }

    /** Returns the tree of an ensemble before its first transaction. */
    public static PastTree empty() {
        return new PastTree(new StoredHistory.State(new DataTree(), 0, 0));
    }

    DataTree tree() {
        return state.tree();
    }

    /** Returns the zxid of the last transaction applied to the tree. */
    public long zxid() {
        return state.zxid();
    }

    /** Returns the number of znodes. */
    public int size() {
        return state.tree().nodeCount();
    }

    /** Returns the approximate size of a snapshot of this tree, in bytes. */
    public long snapshotBytes() {
        return state.tree().dataSizeBytes() + size() * ZNODE_BYTES;
    }

    /** Returns how many times the tree differed from a digest in the log, which is 0 unless the files are damaged. */
    public long digestMismatches() {
        return state.digestMismatches();
    }

    /** Returns a znode, or null if it did not exist. */
    public @Nullable ZnodeState find(String path) {
        Znode node = state.tree().find(path);
        return node == null ? null : stateOf(node, path);
    }

    private ZnodeState stateOf(Znode node, String path) {
        long owner = node.storedStat().ephemeralOwner();
        return new ZnodeState(path, node.data(), state.tree().aclOf(node), node.stat(), owner);
    }

    /** Returns the sorted names of a znode's children, or an empty list if the znode did not exist. */
    public List<String> children(String path) {
        List<String> names = new ArrayList<>();
        Znode node = state.tree().find(path);
        if (node != null) {
            node.forEachChildName(names::add);
        }
        Collections.sort(names);
        return names;
    }

    /** Returns a znode and its descendants by path, parents first; empty if the znode did not exist. */
    public SortedMap<String, ZnodeState> subtree(String path) {
        SortedMap<String, ZnodeState> found = new TreeMap<>();
        Znode top = state.tree().find(path);
        if (top != null) {
            collect(top, path, found);
        }
        return found;
    }

    private void collect(Znode top, String topPath, SortedMap<String, ZnodeState> found) {
        List<Znode> waiting = new ArrayList<>(List.of(top));
        while (!waiting.isEmpty()) {
            Znode node = waiting.remove(waiting.size() - 1);
            String path = node == top ? topPath : node.path();
            found.put(path, stateOf(node, path));
            node.forEachChild(waiting::add);
        }
    }
}
