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

    /** Add the recursive watch. The driver answers with Watching. */
    record Watch(long epoch) implements TreeMirrorOutput {
        @Override
        public Kind kind() {
            return Kind.WATCH;
        }
    }

    /**
     * Read a znode. The driver answers with Answer, unless the epoch has ended.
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

    /** Report an item to the subscribers. */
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
     * Asks the driver to yield to the event loop's I/O and then send Resume, because the machine has more work to do.
     */
    record Yield() implements TreeMirrorOutput {
        @Override
        public Kind kind() {
            return Kind.YIELD;
        }
    }

    /** A read has failed. Back off, and then send Up again if the client is connected. */
    record Retry() implements TreeMirrorOutput {
        @Override
        public Kind kind() {
            return Kind.RETRY;
        }
    }
}
