package dev.baton.simulation.hosted;

import dev.baton.server.session.SessionPasswords;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.net.Connection;
import dev.baton.simulation.net.Host;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.net.Receiver;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireRecord;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.session.ConnectRequest;
import dev.baton.wire.session.ConnectResponse;
import dev.baton.wire.session.ReplyHeader;
import dev.baton.wire.session.RequestHeader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Closes another client's session, as a test does on a real server: it resumes the session on a connection of its own
 * and sends {@code closeSession}. It tries the servers in turn until one confirms that the session is gone.
 */
final class SessionCloser implements Host, Receiver {
    private static final long ATTEMPT_NANOS = 200 * SimContext.MILLI;
    private static final int TIMEOUT_MILLIS = 1_000;
    private static final int CLOSE_XID = 1;

    private final SimContext context;
    private final Network network;
    private final List<? extends Host> servers;
    private final int address;
    private final long sessionId;
    private @Nullable Connection connection;
    private int attempts;
    private boolean resumed;
    private boolean done;

    SessionCloser(SimContext context, Network network, List<? extends Host> servers, int address, long sessionId) {
        this.context = context;
        this.network = network;
        this.servers = servers;
        this.address = address;
        this.sessionId = sessionId;
    }

    boolean isDone() {
        return done;
    }

    /** Abandons the current attempt, and starts another one unless the session is gone. */
    void tryNextServer() {
        if (connection != null) {
            connection.close(this);
            connection = null;
        }
        if (done) {
            return;
        }
        resumed = false;
        network.dial(this, this, servers.get(attempts++ % servers.size()), Network.CLIENT_PORT, made -> {
            connection = made;
            if (made != null) {
                byte[] password = SessionPasswords.apacheCompatible().passwordOf(sessionId);
                send(made, new ConnectRequest(0, 0, TIMEOUT_MILLIS, sessionId, password, false));
            }
            context.events().after(ATTEMPT_NANOS, this::tryNextServer);
        });
    }

    private void send(Connection to, WireRecord record) {
        WireWriter out = new WireWriter();
        int mark = out.beginFrame();
        record.writeTo(out);
        out.endFrame(mark);
        to.send(this, out.toByteArray());
    }

    @Override
    public void onPacket(Connection from, Object what) {
        WireReader packet = new WireReader((byte[]) what);
        while (packet.remaining() > 0 && !done) {
            WireReader frame = new WireReader(packet.readBytes(packet.readInt()));
            if (resumed) {
                ReplyHeader reply = ReplyHeader.read(frame);
                done = reply.xid() == CLOSE_XID && reply.err() == 0;
            } else if (ConnectResponse.read(frame).isExpired()) {
                done = true;
            } else {
                resumed = true;
                send(from, new RequestHeader(CLOSE_XID, OpCode.CLOSE_SESSION.code()));
            }
        }
    }

    @Override
    public void onClosed(Connection closed) {
        // Nothing to do, since a timer starts the next attempt.
    }

    @Override
    public int address() {
        return address;
    }

    @Override
    public boolean isUp() {
        return true;
    }

    @Override
    public int incarnation() {
        return 1;
    }

    @Override
    public void whenAwake(Runnable action) {
        action.run();
    }

    @Override
    public Receiver accept(Connection unexpected) {
        throw new ViolationError("NET", "unexpected incoming connection to a client");
    }
}
