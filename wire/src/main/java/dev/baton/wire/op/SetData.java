package dev.baton.wire.op;

import dev.baton.data.Stat;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import org.jspecify.annotations.Nullable;

/** Replaces the data of a znode. */
public final class SetData {
    static final OpSpec SPEC = OpSpec.multiWrite(5, "setData", Request::read, Response::read);

    private SetData() {}

    /**
     * Returns the data or ACL version after a write. A version that has wrapped around skips -1, because a client that
     * passes it back would write unconditionally.
     */
    public static int nextVersion(int version) {
        return version == -2 ? 0 : version + 1;
    }

    /** A request to replace a znode's data. A version of -1 matches any version. */
    public record Request(String path, byte @Nullable [] data, int version) implements OpRequest {
        public static Request read(WireReader in) {
            return new Request(in.readUncheckedPath(), in.readNullableBuffer(), in.readInt());
        }

        @Override
        public OpCode op() {
            return OpCode.SET_DATA;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeString(path);
            out.writeBuffer(data);
            out.writeInt(version);
        }
    }

    /** The znode's stat after the change. */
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
