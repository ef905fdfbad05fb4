package dev.baton.wire.op;

import dev.baton.data.Stat;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.util.List;

/** Lists the names of a znode's children, in no particular order, and returns the stat of the znode. */
public final class GetChildren2 {
    static final OpSpec SPEC = OpSpec.alone(12, "getChildren2", OpKind.READ, Request::read, Response::read);

    private GetChildren2() {}

    /** A request for a znode's children and stat, optionally setting a watch. */
    public record Request(String path, boolean watch) implements OpRequest {
        public static Request read(WireReader in) {
            return new Request(in.readString(), in.readBoolean());
        }

        @Override
        public OpCode op() {
            return OpCode.GET_CHILDREN2;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeString(path);
            out.writeBoolean(watch);
        }
    }

    /** The children's names, without the parent's path, and the parent's stat. */
    public record Response(List<String> children, Stat stat) implements OpResponse {
        public static Response read(WireReader in) {
            return new Response(in.readStrings(), DataRecords.readStat(in));
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeStrings(children);
            DataRecords.writeStat(out, stat);
        }
    }
}
