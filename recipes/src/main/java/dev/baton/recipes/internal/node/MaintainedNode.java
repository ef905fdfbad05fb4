package dev.baton.recipes.internal.node;

import dev.baton.recipes.internal.statemachine.NodeCommands;
import dev.baton.recipes.internal.statemachine.NodeCommands.Absence;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A znode that the client keeps, with its data, across sessions: an {@link EphemeralNode} or a {@link TtlNode}. */
public interface MaintainedNode {
    /** Receives the reports of {@link NodeCommands}, one at a time. It must not run code of the user. */
    interface Listener {
        /** Reports that the znode exists, and again when it has new data. */
        default void present(long czxid) {}

        /** Reports that the znode does not exist, or that the client cannot prove that it does. */
        default void absent(Absence reason) {}

        /** Does the same as {@link NodeCommands#declined}. */
        default void declined(byte[] data, byte @Nullable [] kept) {}

        /**
         * Does the same as {@link NodeCommands#edited}.
         *
         * @param agreed takes the returned data, under the lock that guards updates. So they include all earlier
         *     updates, which complete when the znode has the data
         */
        default byte @Nullable [] edited(byte @Nullable [] own, byte[] found, Consumer<byte[]> agreed) {
            return null;
        }
    }

    /** Starts to keep the znode, unless it was started or closed before. */
    MaintainedNode start();

    /** Returns the path of the znode. The path of a sequential znode has no number before the first creation. */
    String path();

    /**
     * Returns a future that completes when the znode exists for the first time. It fails if the server refuses the
     * znode, or if the client is closed.
     */
    CompletableFuture<Void> established();

    /** Returns whether the znode existed at the last read, and the connection has not broken since. */
    boolean isPresent();

    /** Returns the czxid of the last known znode, or 0 if there was none. */
    long czxid();

    /**
     * Writes new data into the znode.
     *
     * @return completes when the znode has the data, or later ones. Fails if the server refuses the data; then the
     *     znode keeps the old ones
     */
    CompletableFuture<Void> updateAsync(byte[] data);

    /**
     * Stops to keep the znode.
     *
     * @return completes when the znode is deleted, or is certain to end with its session or its time to live
     */
    CompletableFuture<Void> closeAsync();
}
