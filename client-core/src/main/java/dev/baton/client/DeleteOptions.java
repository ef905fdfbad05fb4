package dev.baton.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Options of {@link BatonClient#delete(String, DeleteOptions)}. Immutable: each {@code with} method returns a changed
 * copy.
 *
 * <p>For Curator's {@code deletingChildrenIfNeeded()} use {@link #withChildren()}.
 */
public final class DeleteOptions {
    /** Deletes a znode of any version that has no children. */
    public static final DeleteOptions DEFAULT = new DeleteOptions(WriteOptions.ANY_VERSION, false, null);

    private final int version;
    private final boolean children;
    private final @Nullable Duration timeout;

    private DeleteOptions(int version, boolean children, @Nullable Duration timeout) {
        if (children && version != WriteOptions.ANY_VERSION) {
            throw new IllegalArgumentException("withChildren cannot be combined with withVersion");
        }
        OptionChecks.timeout(timeout);
        this.version = version;
        this.children = children;
        this.timeout = timeout;
    }

    static DeleteOptions of(@Nullable Duration timeout) {
        return new DeleteOptions(WriteOptions.ANY_VERSION, false, timeout);
    }

    /** Deletes the znode only if its data has this version. */
    public DeleteOptions withVersion(int newVersion) {
        return new DeleteOptions(newVersion, children, timeout);
    }

    /**
     * Deletes all descendants of the znode first, in transactions of at most 256 znodes. Does nothing if the znode does
     * not exist. Fails with {@code NotEmptyException} after eight attempts if other clients keep creating children.
     */
    public DeleteOptions withChildren() {
        return new DeleteOptions(version, true, timeout);
    }

    /** Sets the time for each request; default is the client's operation timeout. */
    public DeleteOptions withTimeout(Duration newTimeout) {
        return new DeleteOptions(version, children, newTimeout);
    }

    /** Returns the version that the data must have, or {@link WriteOptions#ANY_VERSION}. */
    public int version() {
        return version;
    }

    /** Returns the time for each request, or null for the client's operation timeout. */
    public @Nullable Duration timeout() {
        return timeout;
    }

    boolean hasChildren() {
        return children;
    }

    @Override
    public String toString() {
        return "DeleteOptions[version=" + version + ", children=" + children + ", timeout=" + timeout + "]";
    }
}
