package dev.baton.wire.op;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;

/** Waits until the server has applied all transactions that the leader had committed when it received this request. */
public final class Sync {
    static final OpSpec SPEC = OpSpec.alone(9, "sync", OpKind.SYNC, Request::read, Response::read);

    private Sync() {}

    /** A sync request. Its path is only echoed in the response. */
    public record Request(String path) implements OpRequest {
        public static Request read(WireReader in) {
            return new Request(in.readUncheckedPath());
        }

        @Override
        public OpCode op() {
            return OpCode.SYNC;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeString(path);
        }
    }

    /** The response to a sync, which only echoes the request's path. */
    public record Response(String path) implements OpResponse {
        public static Response read(WireReader in) {
            return new Response(in.readString());
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeString(path);
        }
    }
}
