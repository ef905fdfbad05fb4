package dev.baton.cli.net;

import dev.baton.cli.ServerAddress;
import dev.baton.client.AuthInfo;
import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.server.session.SessionPasswords;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.CloseSession;
import dev.baton.wire.op.GetAcl;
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
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A minimal session for a single request. The full Baton client spends a quarter of a second loading classes before its
 * first request.
 */
public final class ShortSession implements AutoCloseable {
    private static final int FRAME_BYTES_MAX = 4 << 20;

    private final Socket socket;
    private final DataInputStream in;
    private int xid;
    private long id;
    private byte @Nullable [] password = new byte[ConnectResponse.PASSWORD_BYTES];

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

    /** Resumes this session on another server and closes it there. Returns false if that server rejects it. */
    public boolean closeAt(ServerAddress server, @Nullable SSLContext tls, int timeoutMillis) throws IOException {
        try (Socket other = FourLetterWord.connect(server, tls, timeoutMillis);
                ShortSession moved = new ShortSession(other)) {
            moved.id = id;
            moved.password = password;
            return moved.begin();
        }
    }

    /** Returns whether anyone can compute this session's password from its ID, because the server has no secret. */
    public boolean hasPredictablePassword() {
        return SessionPasswords.apacheCompatible().matches(id, password);
    }

    /** Authenticates the session. A server may require this before any other request. */
    public void authenticate(AuthInfo auth) throws IOException {
        call(new Auth.Request(0, auth.scheme(), auth.credentials()));
    }

    /**
     * Sends a sync and waits for the leader's reply. A server in read-only mode has no leader, and rejects this
     * immediately.
     *
     * @throws IOException also if the server requires authentication, since it then closes the connection
     */
    public void sync() throws IOException {
        int error = ReplyHeader.read(exchange(new Sync.Request("/"))).err();
        if (ErrorCode.of(error) == ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH) {
            throw new IOException("the server requires authentication, see its enforce.auth.schemes");
        }
    }

    /** Reads the configuration of an ensemble: its members, one per line. */
    public String config() throws IOException {
        byte[] data = GetData.Response.read(call(new GetData.Request("/zookeeper/config", false)))
                .data();
        return data == null ? "" : new String(data, StandardCharsets.UTF_8);
    }

    /** Reads the ACL of the root znode. */
    public List<Acl> rootAcl() throws IOException {
        return GetAcl.Response.read(call(new GetAcl.Request("/"))).acl();
    }

    /** Creates a session, or resumes the one in {@link #id}. Returns whether the server has granted it. */
    private boolean begin() throws IOException {
        WireWriter out = new WireWriter();
        int mark = out.beginFrame();
        // Allow a read-only server, which has no quorum but still knows the members.
        new ConnectRequest(0, 0, 4000, id, password, true).writeTo(out);
        out.endFrame(mark);
        socket.getOutputStream().write(out.toByteArray());
        ConnectResponse response = ConnectResponse.read(new WireReader(frame()));
        id = response.sessionId();
        password = response.password();
        return !response.isExpired();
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
                throw new IOException("unexpected response; this does not seem to be a client port");
            }
            byte[] frame = new byte[length];
            in.readFully(frame);
            return frame;
        } catch (EOFException e) {
            throw new IOException("the server closed the connection; see its log for the reason", e);
        }
    }

    /** Closes the session, so that the server does not keep it until it expires. */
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
