package dev.baton.wire.op;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;

/** Makes a multi fail if the znode is missing or its version does not match. Valid only inside a multi. */
public final class Check {
    static final OpSpec SPEC = new OpSpec(13, "check", OpKind.WRITE, false, true, false, Request::read, OpSpec::noBody);

    private Check() {}

    /** A request to check a znode's version. A version of -1 matches any version. */
    public record Request(String path, int version) implements OpRequest {
        public static Request read(WireReader in) {
            return new Request(in.readString(), in.readInt());
        }

        @Override
        public OpCode op() {
            return OpCode.CHECK;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeString(path);
            out.writeInt(version);
        }
    }
}
