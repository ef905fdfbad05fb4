package dev.baton.cli.net;

import dev.baton.cli.ServerAddress;
import dev.baton.client.AuthInfo;
import dev.baton.data.ErrorCode;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.CloseSession;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.Sync;
import dev.baton.wire.session.ConnectRequest;
import dev.baton.wire.session.ConnectResponse;
import dev.baton.wire.session.ReplyHeader;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A session for one request. The client of Baton does much more, and loads classes for a quarter of a second before its
 * first request.
 */
public final class ShortSession implements AutoCloseable {
    private static final int FRAME_BYTES_MAX = 4 << 20;

    private final Socket socket;
    private final DataInputStream in;
    private int xid;

    private ShortSession(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new DataInputStream(socket.getInputStream());
    }

    /**
     * Creates a session. This is a transaction, so it needs a quorum, except on a server with local sessions or a
     * read-only mode.
     */
    public static ShortSession open(ServerAddress server, @Nullable SSLContext tls, int timeoutMillis)
            throws IOException {
        Socket socket = FourLetterWord.connect(server, tls, timeoutMillis);
        try {
            ShortSession session = new ShortSession(socket);
            session.begin();
            return session;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    /** Adds an identity to the session. A server can require one for each other request. */
    public void authenticate(AuthInfo auth) throws IOException {
        call(new Auth.Request(0, auth.scheme(), auth.credentials()));
    }

    /** Waits for the leader's answer. A server in read-only mode has no leader, and refuses this at once. */
    public void sync() throws IOException {
        exchange(new Sync.Request("/"));
    }

    /** Reads the configuration of an ensemble: its members, one in each line. */
    public String config() throws IOException {
        byte[] data = GetData.Response.read(call(new GetData.Request("/zookeeper/config", false)))
                .data();
        return data == null ? "" : new String(data, StandardCharsets.UTF_8);
    }

    private void begin() throws IOException {
        WireWriter out = new WireWriter();
        int mark = out.beginFrame();
        // The session may be on a server without a quorum, which still knows the members.
        new ConnectRequest(0, 0, 4000, 0, new byte[ConnectResponse.PASSWORD_BYTES], true).writeTo(out);
        out.endFrame(mark);
        socket.getOutputStream().write(out.toByteArray());
        ConnectResponse.read(new WireReader(frame()));
    }

    private WireReader call(OpRequest request) throws IOException {
        WireReader reply = exchange(request);
        int error = ReplyHeader.read(reply).err();
        if (error != 0) {
            throw new IOException("the server refused " + request.op() + ": " + ErrorCode.of(error));
        }
        return reply;
    }

    private WireReader exchange(OpRequest request) throws IOException {
        WireWriter out = new WireWriter();
        int mark = out.beginFrame();
        out.writeInt(++xid);
        out.writeInt(request.op().code());
        request.writeTo(out);
        out.endFrame(mark);
        socket.getOutputStream().write(out.toByteArray());
        return new WireReader(frame());
    }

    private byte[] frame() throws IOException {
        try {
            int length = in.readInt();
            if (length < 0 || length > FRAME_BYTES_MAX) {
                throw new IOException("the port belongs to no server for clients");
            }
            byte[] frame = new byte[length];
            in.readFully(frame);
            return frame;
        } catch (EOFException e) {
            throw new IOException("the server closed the connection, and its log says why", e);
        }
    }

    /** Ends the session, so that the server does not keep it until its timeout. */
    @Override
    public void close() {
        try (socket) {
            call(new CloseSession.Request());
        } catch (IOException e) {
            // The server can close the connection before this client has read the reply.
            return;
        }
    }
}
