package dev.baton.wire.op;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;

/** Removes all watches of one type that the connection has on a path. */
public final class RemoveWatches {
    static final OpSpec SPEC = OpSpec.alone(18, "removeWatches", OpKind.LOCAL, Request::read, OpSpec::noBody);

    private RemoveWatches() {}

    /**
     * A request to remove watches. The type is a {@link dev.baton.data.WatcherType} code, which the decoder does not
     * validate.
     */
    public record Request(String path, int type) implements OpRequest {
        public static Request read(WireReader in) {
            return new Request(in.readUncheckedPath(), in.readInt());
        }

        @Override
        public OpCode op() {
            return OpCode.REMOVE_WATCHES;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeString(path);
            out.writeInt(type);
        }
    }
}
