package dev.baton.wire.op;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;

/** Adds a persistent watch. The znode does not have to exist. */
public final class AddWatch {
    static final OpSpec SPEC = OpSpec.alone(106, "addWatch", OpKind.LOCAL, Request::read, Response::read);

    private AddWatch() {}

    /** The request. The mode is an {@link dev.baton.data.AddWatchMode} code, which the decoder does not validate. */
    public record Request(String path, int mode) implements OpRequest {
        public static Request read(WireReader in) {
            return new Request(in.readUncheckedPath(), in.readInt());
        }

        @Override
        public OpCode op() {
            return OpCode.ADD_WATCH;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeString(path);
            out.writeInt(mode);
        }
    }

    /** The response to addWatch, whose error code is always 0. */
    public record Response(int err) implements OpResponse {
        public static Response read(WireReader in) {
            return new Response(in.readInt());
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeInt(err);
        }
    }
}
