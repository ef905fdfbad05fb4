package dev.baton.client;

import java.util.function.Consumer;

/**
 * Options of {@link BatonClient#delete(String, DeleteOptions)}. Immutable: each {@code with} method returns a changed
 * copy.
 *
 * <p>For Curator's {@code deletingChildrenIfNeeded()} use {@link #withChildren()}.
 */
public final class DeleteOptions {
    /** Deletes a znode of any version that has no children. */
    public static final DeleteOptions DEFAULT = new DeleteOptions(new Values());

    private final Values values;

    /** The values; they change only before the options exist. */
    private static final class Values {
        private int version = BatonClient.ANY_VERSION;
        private boolean children;
    }

    private DeleteOptions(Values values) {
        if (values.children && values.version != BatonClient.ANY_VERSION) {
            throw new IllegalArgumentException("withChildren cannot be combined with withVersion");
        }
        this.values = values;
    }

    private DeleteOptions with(Consumer<Values> change) {
        Values copy = new Values();
        copy.version = values.version;
        copy.children = values.children;
        change.accept(copy);
        return new DeleteOptions(copy);
    }

    /** Deletes the znode only if its data has this version. */
    public DeleteOptions withVersion(int newVersion) {
        return with(v -> v.version = newVersion);
    }

    /**
     * Deletes all descendants of the znode first, in transactions of at most 256 znodes. Does nothing if the znode does
     * not exist. Fails with {@code NotEmptyException} after eight attempts if other clients keep creating children.
     */
    public DeleteOptions withChildren() {
        return with(v -> v.children = true);
    }

    /** Returns the version that the data must have, or {@link BatonClient#ANY_VERSION}. */
    public int version() {
        return values.version;
    }

    boolean hasChildren() {
        return values.children;
    }

    @Override
    public String toString() {
        return "DeleteOptions[version=" + values.version + ", children=" + values.children + "]";
    }
}
