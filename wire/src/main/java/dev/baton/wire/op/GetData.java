package dev.baton.wire.op;

import dev.baton.data.Stat;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import org.jspecify.annotations.Nullable;

/** Reads a znode's data. */
public final class GetData {
    static final OpSpec SPEC = OpSpec.multiRead(4, "getData", Request::read, Response::read);

    private GetData() {}

    /** A request for a znode's data, optionally setting a watch. */
    public record Request(String path, boolean watch) implements OpRequest {
        public static Request read(WireReader in) {
            return new Request(in.readString(), in.readBoolean());
        }

        @Override
        public OpCode op() {
            return OpCode.GET_DATA;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeString(path);
            out.writeBoolean(watch);
        }
    }

    /** The znode's data and stat. The data is null if the client stored null. */
    public record Response(byte @Nullable [] data, Stat stat) implements OpResponse {
        public static Response read(WireReader in) {
            return new Response(in.readNullableBuffer(), DataRecords.readStat(in));
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeBuffer(data);
            DataRecords.writeStat(out, stat);
        }
    }
}
