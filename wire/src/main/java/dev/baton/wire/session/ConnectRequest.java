package dev.baton.wire.session;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireRecord;
import dev.baton.wire.io.WireWriter;
import org.jspecify.annotations.Nullable;

/**
 * The first frame from a client. It has no header.
 *
 * @param protocolVersion the protocol version, which is always 0
 * @param lastZxidSeen the highest zxid that the client has seen; 0 for a new client
 * @param timeoutMillis the session timeout that the client requests
 * @param sessionId the session to resume, or 0 for a new one
 * @param password the password of the session to resume; null, empty or zeros for a new one
 * @param readOnly whether the client accepts a server without a quorum; null if the frame ends before the flag, as in
 *     clients up to 3.3
 */
public record ConnectRequest(
        int protocolVersion,
        long lastZxidSeen,
        int timeoutMillis,
        long sessionId,
        byte @Nullable [] password,
        @Nullable Boolean readOnly)
        implements WireRecord {

    public static ConnectRequest read(WireReader in) {
        return new ConnectRequest(
                in.readInt(),
                in.readLong(),
                in.readInt(),
                in.readLong(),
                in.readNullableBuffer(),
                in.remaining() > 0 ? (Boolean) in.readBoolean() : null);
    }

    @Override
    public void writeTo(WireWriter out) {
        out.writeInt(protocolVersion);
        out.writeLong(lastZxidSeen);
        out.writeInt(timeoutMillis);
        out.writeLong(sessionId);
        out.writeBuffer(password);
        if (readOnly != null) {
            out.writeBoolean(readOnly);
        }
    }
}
