package dev.baton.wire.op;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;

/** Checks whether the connection has a watch of this type on a path. */
public final class CheckWatches {
    static final OpSpec SPEC = OpSpec.alone(17, "checkWatches", OpKind.LOCAL, Request::read, OpSpec::noBody);

    private CheckWatches() {}

    /**
     * A request to check for watches. The type is a {@link dev.baton.data.WatcherType} code, which the decoder does not
     * validate.
     */
    public record Request(String path, int type) implements OpRequest {
        public static Request read(WireReader in) {
            return new Request(in.readUncheckedPath(), in.readInt());
        }

        @Override
        public OpCode op() {
            return OpCode.CHECK_WATCHES;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeString(path);
            out.writeInt(type);
        }
    }
}
