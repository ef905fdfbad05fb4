package dev.baton.client.mirror;

import dev.baton.client.stream.Freshness;
import dev.baton.client.stream.StreamItem;

/** An action for the driver of a {@link TreeMirror}, which must carry them out in order. */
public sealed interface TreeMirrorOutput {
    /** Returns the type of the output. */
    Kind kind();

    /** The types of output. */
    enum Kind {
        WATCH,
        ASK,
        EMIT,
        LEVEL,
        RETRY,
        YIELD
    }

    /** The part of a znode that the driver reads. */
    enum What {
        STAT,
        DATA,
        CHILDREN
    }

    /** Asks the driver to add the recursive watch and to report the result as a {@code Watching} input. */
    record Watch(long epoch) implements TreeMirrorOutput {
        @Override
        public Kind kind() {
            return Kind.WATCH;
        }
    }

    /**
     * Asks the driver to read a znode and to report the result as an {@code Answer} input, unless the request has
     * become outdated by then, as it does after a disconnection.
     *
     * @param forSync whether the read is part of a resync rather than triggered by an event
     */
    record Ask(long epoch, What what, String path, boolean forSync) implements TreeMirrorOutput {
        static Ask afterEvent(long epoch, What what, String path) {
            return new Ask(epoch, what, path, false);
        }

        static Ask forComparison(long epoch, What what, String path) {
            return new Ask(epoch, what, path, true);
        }

        @Override
        public Kind kind() {
            return Kind.ASK;
        }
    }

    /** Asks the driver to deliver an item to the subscribers. */
    record Emit(StreamItem item) implements TreeMirrorOutput {
        @Override
        public Kind kind() {
            return Kind.EMIT;
        }
    }

    /** Signals that the mirror's freshness has changed. */
    record Level(Freshness.Level level) implements TreeMirrorOutput {
        @Override
        public Kind kind() {
            return Kind.LEVEL;
        }
    }

    /**
     * Signals that the mirror has more work to do. The driver lets the event loop handle I/O first, and then passes a
     * {@code Resume} input.
     */
    record Yield() implements TreeMirrorOutput {
        @Override
        public Kind kind() {
            return Kind.YIELD;
        }
    }

    /**
     * Signals that a read has failed. The driver backs off, and then starts a new resync with an {@code Up} input if
     * the client is connected.
     */
    record Retry() implements TreeMirrorOutput {
        @Override
        public Kind kind() {
            return Kind.RETRY;
        }
    }
}
