package dev.baton.wire.op;

import dev.baton.data.ClientInfo;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.util.List;

/** Lists the authenticated identities of the connection. */
public final class WhoAmI {
    static final OpSpec SPEC = OpSpec.alone(107, "whoAmI", OpKind.LOCAL, Request::read, Response::read);

    private WhoAmI() {}

    /** A request for the connection's identities, which has no fields. */
    public record Request() implements OpRequest {
        public static Request read(WireReader in) {
            return new Request();
        }

        @Override
        public OpCode op() {
            return OpCode.WHO_AM_I;
        }

        @Override
        public void writeTo(WireWriter out) {
            // no fields
        }
    }

    /** The connection's identities, with one entry for each. */
    public record Response(List<ClientInfo> clientInfo) implements OpResponse {
        public static Response read(WireReader in) {
            return new Response(DataRecords.readClientInfo(in));
        }

        @Override
        public void writeTo(WireWriter out) {
            DataRecords.writeClientInfo(out, clientInfo);
        }
    }
}
