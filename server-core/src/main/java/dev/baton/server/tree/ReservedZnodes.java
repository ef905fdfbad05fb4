package dev.baton.server.tree;

import dev.baton.data.Acl;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Creates the znodes that exist before any transaction, such as {@code /zookeeper}. All zxids and timestamps in their
 * stats are 0.
 */
final class ReservedZnodes {
    static final String ZOOKEEPER = "/zookeeper";
    static final String QUOTA = "/zookeeper/quota";
    static final String CONFIG = "/zookeeper/config";

    private static final byte[] NO_BYTES = new byte[0];

    private ReservedZnodes() {}

    static TreeStore freshStore(NameHash hashing) {
        Znode root = new Znode(null, ZnodeContent.of(NO_BYTES, 0, 0, NO_BYTES), 0, 0, 0);
        root.aclRef = AclTable.OPEN_REFERENCE;
        TreeStore store = new TreeStore(hashing, new SessionTable(), new AclTable(), root);
        addMissing(store);
        return store;
    }

    /** Adds any missing reserved znodes. Snapshots from old servers lack some of them. */
    static void addMissing(TreeStore store) {
        add(store, ZOOKEEPER);
        add(store, QUOTA);
        Znode config = add(store, CONFIG);
        if (config != null) {
            // Every client may read the configuration. Only a reconfiguration writes it.
            config.aclRef = store.acls.acquire(Acl.READ_ONLY);
            config.aversion = -1;
        }
    }

    /**
     * Adds a reserved znode to the tree, unless it already exists.
     *
     * @return the new znode, or null if it already existed. The caller may modify its fields directly only if it is
     *     below {@code /zookeeper}, since those znodes are excluded from the digest
     */
    private static @Nullable Znode add(TreeStore store, String path) {
        byte[] bytes = path.getBytes(StandardCharsets.UTF_8);
        if (store.walk(bytes, 0, bytes.length) != null) {
            return null;
        }
        int slash = PathBytes.lastSlash(bytes);
        Znode parent = store.walk(bytes, 0, slash);
        byte[] content = ZnodeContent.of(bytes, slash + 1, bytes.length - slash - 1, NO_BYTES);
        Znode node = new Znode(parent, content, 0, 0, 0);
        node.aclRef = AclTable.OPEN_REFERENCE;
        store.link(node, bytes, bytes.length);
        return node;
    }
}
