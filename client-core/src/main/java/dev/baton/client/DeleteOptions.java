package dev.baton.client;

/**
 * Options of {@link BatonClient#delete(String, DeleteOptions)}. Immutable: each {@code with} method returns a changed
 * copy.
 *
 * <p>For Curator's {@code deletingChildrenIfNeeded()} use {@link #withChildren()}.
 */
public final class DeleteOptions {
    /** Deletes a znode of any version that has no children. */
    public static final DeleteOptions DEFAULT = new DeleteOptions(BatonClient.ANY_VERSION, false);

    private final int version;
    private final boolean children;

    private DeleteOptions(int version, boolean children) {
        if (children && version != BatonClient.ANY_VERSION) {
            throw new IllegalArgumentException("withChildren cannot be combined with withVersion");
        }
        this.version = version;
        this.children = children;
    }

    /** Deletes the znode only if its data has this version. */
    public DeleteOptions withVersion(int newVersion) {
        return new DeleteOptions(newVersion, children);
    }

    /**
     * Deletes all descendants of the znode first, in transactions of at most 256 znodes. Does nothing if the znode does
     * not exist. Fails with {@code NotEmptyException} after eight attempts if other clients keep creating children.
     */
    public DeleteOptions withChildren() {
        return new DeleteOptions(version, true);
    }

    /** Returns the version that the data must have, or {@link BatonClient#ANY_VERSION}. */
    public int version() {
        return version;
    }

    boolean hasChildren() {
        return children;
    }

    @Override
    public String toString() {
        return "DeleteOptions[version=" + version + ", children=" + children + "]";
    }
}
