package dev.baton.wire.op;

import dev.baton.data.Acl;
import dev.baton.data.Stat;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.util.List;

/** Reads the ACL of a znode. The server masks digests unless the client has the ADMIN permission. */
public final class GetAcl {
    static final OpSpec SPEC = OpSpec.alone(6, "getACL", OpKind.READ, Request::read, Response::read);

    private GetAcl() {}

    /** A request for a znode's ACL. */
    public record Request(String path) implements OpRequest {
        public static Request read(WireReader in) {
            return new Request(in.readString());
        }

        @Override
        public OpCode op() {
            return OpCode.GET_ACL;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeString(path);
        }
    }

    /** The znode's ACL and stat. */
    public record Response(List<Acl> acl, Stat stat) implements OpResponse {
        public static Response read(WireReader in) {
            return new Response(DataRecords.readAcl(in), DataRecords.readStat(in));
        }

        @Override
        public void writeTo(WireWriter out) {
            DataRecords.writeAcl(out, acl);
            DataRecords.writeStat(out, stat);
        }
    }
}
