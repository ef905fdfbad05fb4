package dev.baton.wire.op;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import org.jspecify.annotations.Nullable;

/** Adds an identity to the connection. */
public final class Auth {
    static final OpSpec SPEC = OpSpec.alone(100, "auth", OpKind.CONNECTION, Request::read, OpSpec::noBody);

    private Auth() {}

    /** The auth request. The type is always 0 and has no meaning. The scheme determines the format of the bytes. */
    public record Request(int type, String scheme, byte @Nullable [] auth) implements OpRequest {
        public static Request read(WireReader in) {
            return new Request(in.readInt(), in.readString(), in.readNullableBuffer());
        }

        @Override
        public OpCode op() {
            return OpCode.AUTH;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeInt(type);
            out.writeString(scheme);
            out.writeBuffer(auth);
        }
    }
}
