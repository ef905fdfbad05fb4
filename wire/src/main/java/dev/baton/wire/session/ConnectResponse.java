package dev.baton.wire.session;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireRecord;
import dev.baton.wire.io.WireWriter;
import org.jspecify.annotations.Nullable;

/**
 * The first frame from a server. It has no header.
 *
 * @param timeoutMillis the negotiated session timeout; 0 or less means that the requested session has expired
 * @param password the 16-byte session password
 * @param readOnly whether the server has no quorum; null if the request had no such flag, in which case the response
 *     omits it too
 */
public record ConnectResponse(
        int protocolVersion,
        int timeoutMillis,
        long sessionId,
        byte @Nullable [] password,
        @Nullable Boolean readOnly) implements WireRecord {

    /** The length of a session password. */
    public static final int PASSWORD_BYTES = 16;

    /** Returns the reply to a client that wants to resume an expired or unknown session. */
    public static ConnectResponse expired(@Nullable Boolean readOnly) {
        return new ConnectResponse(0, 0, 0, new byte[PASSWORD_BYTES], readOnly == null ? null : Boolean.FALSE);
    }

    public static ConnectResponse read(WireReader in) {
        return new ConnectResponse(
                in.readInt(),
                in.readInt(),
                in.readLong(),
                in.readNullableBuffer(),
                in.remaining() > 0 ? (Boolean) in.readBoolean() : null);
    }

    public boolean isExpired() {
        return timeoutMillis <= 0;
    }

    @Override
    public void writeTo(WireWriter out) {
        out.writeInt(protocolVersion);
        out.writeInt(timeoutMillis);
        out.writeLong(sessionId);
        out.writeBuffer(password);
        if (readOnly != null) {
            out.writeBoolean(readOnly);
        }
    }
}
