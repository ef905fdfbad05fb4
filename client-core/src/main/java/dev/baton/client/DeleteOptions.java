package dev.baton.client;

import java.util.function.Consumer;

/**
 * Options for {@link BatonClient#delete(String, DeleteOptions)}. Instances are immutable: each {@code with} method
 * returns a modified copy.
 *
 * <p>If you are migrating from Curator, use {@link #withChildren()} for {@code deletingChildrenIfNeeded()}.
 */
public final class DeleteOptions {
    /** The default options: the znode may have any version, but must have no children. */
    public static final DeleteOptions DEFAULT = new DeleteOptions(new Values());

    private final Values values;

    /** Holds the option values. Must not be modified after being passed to the options constructor. */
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

    /** Deletes the znode only if its data version matches. */
    public DeleteOptions withVersion(int newVersion) {
        return with(v -> v.version = newVersion);
    }

    /**
     * Deletes the znode recursively, descendants first, in transactions of at most 256 znodes. Does nothing if the
     * znode does not exist. Fails with {@code NotEmptyException} after eight attempts if other clients keep creating
     * children.
     */
    public DeleteOptions withChildren() {
        return with(v -> v.children = true);
    }

    /** Returns the expected data version, or {@link BatonClient#ANY_VERSION}. */
    int version() {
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
