package dev.baton.wire.op;

import dev.baton.data.Acl;
import dev.baton.data.Stat;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Creates a znode and returns its path and stat. */
public final class Create2 {
    static final OpSpec SPEC = OpSpec.multiWrite(15, "create2", Request::read, Create2.Response::read);

    private Create2() {}

    /** A request to create a znode; see {@link CreateRequest} for the fields. */
    public record Request(
            String path, byte @Nullable [] data, @Nullable List<Acl> acl, int flags) implements CreateRequest {
        public static Request read(WireReader in) {
            return new Request(in.readString(), in.readNullableBuffer(), DataRecords.readNullableAcl(in), in.readInt());
        }

        @Override
        public OpCode op() {
            return OpCode.CREATE2;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeString(path);
            out.writeBuffer(data);
            DataRecords.writeAcl(out, acl);
            out.writeInt(flags);
        }
    }

    /** The path and the stat of the new znode. The server also sends this reply to createContainer and createTTL. */
    public record Response(String path, Stat stat) implements OpResponse {
        public static Response read(WireReader in) {
            return new Response(in.readString(), DataRecords.readStat(in));
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeString(path);
            DataRecords.writeStat(out, stat);
        }
    }
}
