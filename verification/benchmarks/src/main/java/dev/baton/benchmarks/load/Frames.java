package dev.baton.benchmarks.load;

import dev.baton.data.Acl;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.CloseSession;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.Ping;
import dev.baton.wire.op.SetData;
import dev.baton.wire.session.ConnectRequest;
import dev.baton.wire.session.ConnectResponse;
import org.jspecify.annotations.Nullable;

/**
 * Creates complete frames as byte arrays: the length, the header and the body. The connection writes the xid at
 * {@link #XID_AT}.
 */
public final class Frames {
    /** Offset of the xid in a request frame. */
    public static final int XID_AT = 4;

    /** Size of the smallest reply frame: length and header. */
    static final int REPLY_BYTES_MIN = 20;

    private Frames() {}

    /** Returns the connect request of a new session. */
    public static byte[] connect(int timeoutMillis) {
        return connect(timeoutMillis, 0, new byte[ConnectResponse.PASSWORD_BYTES]);
    }

    /** Returns the connect request that resumes a session. */
    static byte[] connect(int timeoutMillis, long sessionId, byte @Nullable [] password) {
        var out = new WireWriter();
        int mark = out.beginFrame();
        new ConnectRequest(0, 0, timeoutMillis, sessionId, password, false).writeTo(out);
        out.endFrame(mark);
        return out.toByteArray();
    }

    public static byte[] request(int xid, OpRequest body) {
        var out = new WireWriter();
        int mark = out.beginFrame();
        out.writeInt(xid);
        out.writeInt(body.op().code());
        body.writeTo(out);
        out.endFrame(mark);
        return out.toByteArray();
    }

    public static byte[] getData(String path) {
        return request(0, new GetData.Request(path, false));
    }

    public static byte[] setData(String path, byte[] data) {
        return request(0, new SetData.Request(path, data, -1));
    }

    public static byte[] create(String path, byte @Nullable [] data, int flags) {
        return request(0, new Create.Request(path, data, Acl.OPEN, flags));
    }

    public static byte[] delete(String path) {
        return request(0, new Delete.Request(path, -1));
    }

    public static byte[] ping() {
        return request(0, new Ping.Request());
    }

    public static byte[] closeSession() {
        return request(0, new CloseSession.Request());
    }
}
