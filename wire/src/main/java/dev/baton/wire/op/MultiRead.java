package dev.baton.wire.op;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.util.List;

/**
 * Executes several reads in one request. Each succeeds or fails independently. The reply is a {@link Multi.Response}.
 */
public final class MultiRead {
    static final OpSpec SPEC = OpSpec.alone(22, "multiRead", OpKind.READ, Request::read, Multi.Response::read);

    private MultiRead() {}

    /** The getData and getChildren requests. The server ignores their watch flag. */
    public record Request(List<OpRequest> ops) implements OpRequest {
        public static Request read(WireReader in) {
            return new Request(MultiFraming.readRequests(in, OpSpec::inMultiRead));
        }

        @Override
        public OpCode op() {
            return OpCode.MULTI_READ;
        }

        @Override
        public void writeTo(WireWriter out) {
            MultiFraming.writeRequests(out, ops);
        }
    }
}
