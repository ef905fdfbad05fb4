package dev.baton.wire.op;

import dev.baton.data.Stat;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;

/** Reads the stat of a znode. It can set a watch even if the znode does not exist. */
public final class Exists {
    static final OpSpec SPEC = OpSpec.alone(3, "exists", OpKind.READ, Request::read, Response::read);

    private Exists() {}

    /** A request for a znode's stat, optionally setting a watch. */
    public record Request(String path, boolean watch) implements OpRequest {
        public static Request read(WireReader in) {
            return new Request(in.readString(), in.readBoolean());
        }

        @Override
        public OpCode op() {
            return OpCode.EXISTS;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeString(path);
            out.writeBoolean(watch);
        }
    }

    /** The stat of the znode. */
    public record Response(Stat stat) implements OpResponse {
        public static Response read(WireReader in) {
            return new Response(DataRecords.readStat(in));
        }

        @Override
        public void writeTo(WireWriter out) {
            DataRecords.writeStat(out, stat);
        }
    }
}
