package dev.baton.wire.op;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.util.List;

/** Lists the names of a znode's children, in no particular order. */
public final class GetChildren {
    static final OpSpec SPEC = OpSpec.multiRead(8, "getChildren", Request::read, Response::read);

    private GetChildren() {}

    /** A request for a znode's children, optionally setting a watch. */
    public record Request(String path, boolean watch) implements OpRequest {
        public static Request read(WireReader in) {
            return new Request(in.readString(), in.readBoolean());
        }

        @Override
        public OpCode op() {
            return OpCode.GET_CHILDREN;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeString(path);
            out.writeBoolean(watch);
        }
    }

    /** The children's names, without the parent's path. */
    public record Response(List<String> children) implements OpResponse {
        public static Response read(WireReader in) {
            return new Response(in.readStrings());
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeStrings(children);
        }
    }
}
