package dev.baton.wire.op;

import dev.baton.data.Acl;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Creates a container, regardless of the flags. With a sequential flag, the server also appends a sequence number. */
public final class CreateContainer {
    static final OpSpec SPEC = OpSpec.multiWrite(19, "createContainer", Request::read, Create2.Response::read);

    private CreateContainer() {}

    /** A request to create a container; see {@link CreateRequest} for the fields. */
    public record Request(
            String path, byte @Nullable [] data, @Nullable List<Acl> acl, int flags) implements CreateRequest {
        public static Request read(WireReader in) {
            return new Request(in.readString(), in.readNullableBuffer(), DataRecords.readNullableAcl(in), in.readInt());
        }

        @Override
        public OpCode op() {
            return OpCode.CREATE_CONTAINER;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeString(path);
            out.writeBuffer(data);
            DataRecords.writeAcl(out, acl);
            out.writeInt(flags);
        }
    }
}
