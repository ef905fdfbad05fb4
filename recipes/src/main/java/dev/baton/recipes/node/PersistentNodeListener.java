package dev.baton.recipes.node;

/**
 * Receives notifications about the znode of a {@link PersistentNode}. The methods are called one at a time, in order,
 * on the client's callback thread.
 */
public interface PersistentNodeListener {
    /**
     * Called when the znode exists and is owned by the current session: initially, after an absence, and after the
     * client has recreated it.
     *
     * @param path the path of the znode
     * @param fencingToken the zxid that created the znode, which changes only if the znode was recreated
     */
    void onPresent(String path, long fencingToken);

    /**
     * Called when the znode does not exist, or the client cannot prove that it does. This can be the first call if the
     * client cannot create the znode.
     */
    void onAbsent(AbsentReason reason);
}
