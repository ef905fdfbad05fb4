package dev.baton.data;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireRecord;
import dev.baton.wire.io.WireWriter;

/** An identity that the server has authenticated on a connection. */
public record ClientInfo(String authScheme, String user) implements WireRecord {
    /** The minimum encoded size in bytes. */
    public static final int MIN_BYTES = 8;

    /** Decodes an identity. */
    public static ClientInfo read(WireReader in) {
        return new ClientInfo(in.readString(), in.readString());
    }

    @Override
    public void writeTo(WireWriter out) {
        out.writeString(authScheme);
        out.writeString(user);
    }
}
