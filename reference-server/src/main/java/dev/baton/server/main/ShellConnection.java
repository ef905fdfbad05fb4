package dev.baton.server.main;

import dev.baton.data.ErrorCode;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.CloseSession;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.session.ConnectRequest;
import dev.baton.wire.session.ConnectResponse;
import dev.baton.wire.session.ReplyHeader;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** A session for {@link ShellCommand}. It sends one request at a time and does not reconnect. */
final class ShellConnection implements AutoCloseable {
    private static final int PASSWORD_BYTES = 16;

    private final Socket socket = new Socket();
    private final DataInputStream in;
    private int xid;

    /** Thrown when the server rejects a request. */
    static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        private final ErrorCode code;

        private RefusedException(ErrorCode code) {
            super(code.name());
            this.code = code;
        }

        ErrorCode code() {
            return code;
        }
    }

    /** Connects to a server and opens a session. */
    ShellConnection(InetSocketAddress server, int timeoutMillis) throws IOException {
        try {
            socket.connect(server, timeoutMillis);
            socket.setSoTimeout(timeoutMillis);
            socket.setTcpNoDelay(true);
            in = new DataInputStream(socket.getInputStream());
            WireWriter out = new WireWriter();
            int mark = out.beginFrame();
            new ConnectRequest(0, 0, timeoutMillis, 0, new byte[PASSWORD_BYTES], false).writeTo(out);
            out.endFrame(mark);
            socket.getOutputStream().write(out.toByteArray());
            ConnectResponse.read(new WireReader(frame()));
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /**
     * Sends a request and returns the body of its reply.
     *
     * @throws RefusedException if the reply has an error code
     */
    WireReader call(OpRequest request) throws IOException {
        WireWriter out = new WireWriter();
        int mark = out.beginFrame();
        out.writeInt(++xid);
        out.writeInt(request.op().code());
        request.writeTo(out);
        out.endFrame(mark);
        socket.getOutputStream().write(out.toByteArray());
        WireReader reply = new WireReader(frame());
        int error = ReplyHeader.read(reply).err();
        if (error != 0) {
            throw new RefusedException(ErrorCode.of(error));
        }
        return reply;
    }

    private byte[] frame() throws IOException {
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return frame;
    }

    /** Closes the session. */
    @Override
    public void close() throws IOException {
        try (socket) {
            call(new CloseSession.Request());
        }
    }
}
