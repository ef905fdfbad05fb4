package dev.baton.client;

import dev.baton.client.error.ServerErrorException;
import dev.baton.data.InternalApi;
import java.util.List;

/** The result of one read of a {@link ReadBatch}. */
public sealed interface ReadResult {
    /** The data and the stat of a znode. */
    record Data(NodeData node) implements ReadResult {
        @InternalApi
        public Data {}
    }

    /** The names of a znode's children, in no particular order. */
    record ChildNames(List<String> names) implements ReadResult {
        @InternalApi
        public ChildNames {}
    }

    /** A read that the server rejected. The other reads in the batch are not affected. */
    record Failed(ServerErrorException error) implements ReadResult {
        @InternalApi
        public Failed {}
    }
}
