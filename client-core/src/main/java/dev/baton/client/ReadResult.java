package dev.baton.client;

import dev.baton.client.error.ServerErrorException;
import java.util.List;

/** The result of one read of a {@link ReadBatch}. */
public sealed interface ReadResult {
    /** Returns the type of the result. */
    Kind kind();

    /** The type of a result. */
    enum Kind {
        DATA,
        CHILDREN,
        FAILED
    }

    /** The data and the stat of a znode. */
    record Data(NodeData node) implements ReadResult {
        @Override
        public Kind kind() {
            return Kind.DATA;
        }
    }

    /** The names of a znode's children, in no particular order. */
    record ChildNames(List<String> names) implements ReadResult {
        @Override
        public Kind kind() {
            return Kind.CHILDREN;
        }
    }

    /** A read that the server rejected. The other reads in the batch are not affected. */
    record Failed(ServerErrorException error) implements ReadResult {
        @Override
        public Kind kind() {
            return Kind.FAILED;
        }
    }
}
