package dev.baton.wire.op;

import dev.baton.data.Acl;
import dev.baton.data.Stat;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Replaces the ACL of a znode. */
public final class SetAcl {
    static final OpSpec SPEC = OpSpec.alone(7, "setACL", OpKind.WRITE, Request::read, Response::read);

    private SetAcl() {}

    /**
     * A request to replace a znode's ACL. The version is the expected ACL version, or -1 for any. Servers reject a null
     * ACL.
     */
    public record Request(String path, @Nullable List<Acl> acl, int version) implements OpRequest {
        public static Request read(WireReader in) {
            return new Request(in.readUncheckedPath(), DataRecords.readNullableAcl(in), in.readInt());
        }

        @Override
        public OpCode op() {
            return OpCode.SET_ACL;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeString(path);
            DataRecords.writeAcl(out, acl);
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
