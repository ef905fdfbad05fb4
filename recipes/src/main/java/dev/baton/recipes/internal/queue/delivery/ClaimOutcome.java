package dev.baton.recipes.internal.queue.delivery;

import dev.baton.client.NodeData;
import dev.baton.client.error.BatonException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import java.util.Objects;

/** How an attempt to get one item has ended. */
public sealed interface ClaimOutcome {
    /** This client has the item, whose znode holds the given data. */
    record Taken(byte[] data) implements ClaimOutcome {
        public static Taken of(NodeData item) {
            return new Taken(Objects.requireNonNullElse(item.data(), new byte[0]));
        }
    }

    /** The item was not available after all. The call gets the next free one. */
    enum Lost implements ClaimOutcome {
        /** The server has rejected the request, because another client claimed or removed the item first. */
        RACE,

        /** This client has stepped back, because something has changed since it chose the item. */
        WITHDRAWN,

        /** The server has rejected a transaction for several items, which may be the fault of any one of them. */
        LIST_REJECTED,

        /** The znode is not a valid item. */
        MALFORMED
    }

    /**
     * A request has failed.
     *
     * @param retry whether the call tries again after a backoff, rather than failing with the error
     * @param defer whether the error will recur for this item, which must then not block the others
     */
    record Failed(Throwable error, boolean retry, boolean defer) implements ClaimOutcome {
        /**
         * Classifies an error.
         *
         * @param ofItem whether the request concerned only this item
         */
        public static Failed of(Throwable wrapped, boolean ofItem) {
            Throwable error = CallbackFuture.unwrapped(wrapped);
            return new Failed(error, isTransient(error), ofItem && Failures.failureOf(error) == NodeFailure.REFUSED);
        }

        static boolean isTransient(Throwable error) {
            return error instanceof BatonException known && known.retryable() && !Failures.isFinal(error);
        }
    }
}
