package dev.baton.recipes.internal.node;

import dev.baton.recipes.internal.statemachine.NodeCommands;
import dev.baton.recipes.internal.statemachine.NodeCommands.Absence;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A znode that the client maintains, with its data, across sessions: an {@link EphemeralNode} or a {@link TtlNode}. */
public interface MaintainedNode {
    /** Receives the reports described in {@link NodeCommands}, on the event loop. It must not run user code. */
    interface Listener {
        /** Called when the znode exists, and again whenever its data changes. */
        default void present(long czxid) {}

        /** Called when the znode does not exist, or when the client cannot prove that it does. */
        default void absent(Absence reason) {}

        /** Called when the server rejects the desired data; see {@link NodeCommands#declined}. */
        default void declined(byte[] data, byte @Nullable [] kept) {}

        /**
         * Called when another client has written to the znode; see {@link NodeCommands#edited}.
         *
         * @param agreed receives the data that this method returns. That data includes all earlier updates, which
         *     complete once it is stored in the znode
         */
        default byte @Nullable [] edited(byte @Nullable [] own, byte[] found, Consumer<byte[]> agreed) {
            return null;
        }
    }

    /** Starts maintaining the znode, unless it has already been started or closed. */
    MaintainedNode start();

    /** Returns the path of the znode. The path of a sequential znode has no number before the first creation. */
    String path();

    /**
     * Returns a future that completes when the znode has first been created, or fails if the server rejects the znode
     * or the client is closed. All callers share the future, so they must not complete it.
     */
    CompletableFuture<Void> established();

    /** Returns whether the znode existed at the last read, and the connection has not been lost since. */
    boolean isPresent();

    /** Returns the czxid of the last known znode, or 0 if there was none. */
    long czxid();

    /**
     * Sets the znode's data.
     *
     * @return a future that completes when the znode has this data or newer data. It fails if the server rejects the
     *     data, in which case the znode keeps its old data
     */
    CompletableFuture<Void> updateAsync(byte[] data);

    /**
     * Stops maintaining the znode.
     *
     * @return a future that completes when the znode is deleted, or is certain to disappear with its session or its TTL
     */
    CompletableFuture<Void> closeAsync();
}
