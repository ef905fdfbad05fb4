package dev.baton.client.mirror;

import dev.baton.data.Stat;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The local copy of a subtree: its znodes, keyed by path. */
public final class TreeCopy {
    /** The value of {@link Node#childOps()} for a znode whose children the client has not listed yet. */
    static final int UNLISTED = -1;

    private final NavigableMap<String, Node> nodes = new TreeMap<>();

    /**
     * A znode in the copy.
     *
     * @param stat the stat from the last read
     * @param data the data from the last read; also null if the copy keeps no data
     * @param childOps the number of child creations and deletions that the copy has seen, which is the expected
     *     cversion
     */
    public record Node(Stat stat, byte @Nullable [] data, int childOps) {}

    record Gone(String path, Node node) {}

    NavigableMap<String, Node> nodes() {
        return nodes;
    }

    @Nullable
    Node get(String path) {
        return nodes.get(path);
    }

    void put(String path, Stat stat, byte @Nullable [] data, int childOps) {
        nodes.put(path, new Node(stat, data, childOps));
    }

    /** Adjusts the count of child creations and deletions on the parent of this path. */
    void countChildren(String path, int difference) {
        if (path.equals(ZnodePath.ROOT)) {
            return;
        }
        String parent = ZnodePath.parent(path);
        Node node = nodes.get(parent);
        if (node != null) {
            nodes.put(parent, new Node(node.stat(), node.data(), node.childOps() + difference));
        }
    }

    /** Removes and returns a znode and those of its descendants that were created before the given zxid, the deepest first. */
    List<Gone> removeSubtree(String path, long olderThanZxid) {
        List<Gone> gone = new ArrayList<>();
        below(path).descendingMap().forEach((key, node) -> gone.add(new Gone(key, node)));
        gone.removeIf(each -> each.node().stat().czxid() >= olderThanZxid);
        Node self = nodes.get(path);
        if (self != null) {
            gone.add(new Gone(path, self));
        }
        gone.forEach(each -> nodes.remove(each.path()));
        return gone;
    }

    /** Returns the paths of the children, sorted. */
    List<String> childrenOf(String path) {
        return childrenOf(path, false);
    }

    /**
     * Like {@link #childrenOf(String)}, but also includes children that are not in the copy themselves while their
     * descendants are.
     */
    List<String> branchesOf(String path) {
        return childrenOf(path, true);
    }

    private List<String> childrenOf(String path, boolean alsoImplied) {
        int prefix = path.equals(ZnodePath.ROOT) ? 1 : path.length() + 1;
        NavigableMap<String, Node> below = below(path);
        List<String> children = new ArrayList<>();
        String at = below.isEmpty() ? null : below.firstKey();
        while (at != null) {
            int slash = at.indexOf('/', prefix);
            if (slash < 0) {
                children.add(at);
                at = below.higherKey(at);
            } else {
                // Skip this child's descendants. They all sort between "child/" and "child0", because '0' follows '/'.
                String child = at.substring(0, slash);
                if (alsoImplied && !nodes.containsKey(child)) {
                    children.add(child);
                }
                at = below.ceilingKey(child + "0");
            }
        }
        return children;
    }

    /** Returns the descendants of a znode. */
    private NavigableMap<String, Node> below(String path) {
        return path.equals(ZnodePath.ROOT)
                ? nodes.tailMap(ZnodePath.ROOT, false)
                : nodes.subMap(path + "/", false, path + "0", false);
    }
}
