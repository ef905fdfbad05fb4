package dev.baton.simulation.ensemble;

import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.TreeSnapshotter;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.wire.ElectionCodec;
import dev.baton.server.zab.wire.ElectionHello;
import dev.baton.server.zab.wire.QuorumCodec;
import dev.baton.server.zab.wire.QuorumFrames;
import dev.baton.simulation.net.Connection;
import dev.baton.simulation.net.Host;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.net.Receiver;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The sockets of an attacker who has a member's address and id. The attacker has one connection to each port of another
 * member, and can send arbitrary bytes on it.
 */
final class HostileMember implements Host {
    private static final String SNAPSHOT_SIGNATURE = "BenWasHere";

    private record Port(int host, int port) {}

    private final Network network;
    private final int address;
    private final Consumer<PeerMessage> listener;
    private final Map<Port, Socket> sockets = new HashMap<>();

    /** @param listener receives the messages of the other members */
    HostileMember(Network network, int address, Consumer<PeerMessage> listener) {
        this.network = network;
        this.address = address;
        this.listener = listener;
    }

    /** Returns the port whose connections transport this message. */
    static int portOf(PeerMessage message) {
        return message instanceof PeerMessage.Election ? Network.ELECTION_PORT : Network.QUORUM_PORT;
    }

    /** Returns the bytes of a message. A SNAP includes the snapshot of an empty tree. */
    static byte[] encode(PeerMessage message) {
        WireWriter out = new WireWriter();
        if (message instanceof PeerMessage.Election vote) {
            ElectionCodec.encode(vote.notification(), out);
        } else {
            QuorumCodec.encode(message, out);
        }
        if (message instanceof PeerMessage.Snap) {
            TreeSnapshotter snapshot = new DataTree().beginSnapshot();
            while (snapshot.emitSlice(100, out)) {
                // The loop body is empty, because each call in the condition writes one slice of the snapshot.
            }
            out.writeString(SNAPSHOT_SIGNATURE);
        }
        return out.toByteArray();
    }

    /** Opens a connection to replace the current one. On an election connection, it sends the hello message. */
    void connect(Host to, int port) {
        disconnect(to, port);
        Socket socket = new Socket(new Port(to.address(), port));
        if (port == Network.ELECTION_PORT) {
            WireWriter hello = new WireWriter();
            new ElectionHello(ElectionHello.Form.ONE_ADDRESS, address, List.of("host" + address + ":" + port))
                    .writeTo(hello);
            socket.send(hello.toByteArray());
        }
        network.dial(this, socket, to, port, socket::connected);
    }

    void disconnect(Host to, int port) {
        Socket socket = sockets.remove(new Port(to.address(), port));
        if (socket != null && socket.connection != null) {
            socket.connection.close(this);
        }
    }

    boolean isConnected(Host to, int port) {
        return sockets.containsKey(new Port(to.address(), port));
    }

    /** Sends bytes, if there is a connection. */
    void send(Host to, int port, byte[] bytes) {
        Socket socket = sockets.get(new Port(to.address(), port));
        if (socket != null && bytes.length > 0) {
            socket.send(bytes);
        }
    }

    @Override
    public Receiver accept(Connection connection) {
        Socket socket = new Socket(new Port(connection.dialer().address(), connection.port()));
        socket.connection = connection;
        socket.awaitsHello = connection.port() == Network.ELECTION_PORT;
        return socket;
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
    public boolean isHostile() {
        return true;
    }

    @Override
    public int incarnation() {
        return 0;
    }

    @Override
    public void whenAwake(Runnable action) {
        action.run();
    }

    /** The attacker's end of one connection. */
    private final class Socket implements Receiver {
        private final Port port;
        private final List<byte[]> unsent = new ArrayList<>();
        private final WireWriter received = new WireWriter();
        private int position;
        private Connection connection;
        private boolean awaitsHello;
        private boolean inSnapshot;

        Socket(Port port) {
            this.port = port;
            sockets.put(port, this);
        }

        void connected(Connection made) {
            if (made == null) {
                sockets.remove(port, this);
                return;
            }
            connection = made;
            unsent.forEach(this::send);
            if (sockets.get(port) != this) {
                made.finish(HostileMember.this);
            }
        }

        void send(byte[] bytes) {
            if (connection == null) {
                unsent.add(bytes);
            } else {
                connection.send(HostileMember.this, bytes);
            }
        }

        @Override
        public void onClosed(Connection closed) {
            sockets.remove(port, this);
        }

        @Override
        public void onPacket(Connection from, Object what) {
            byte[] bytes = (byte[]) what;
            received.writeBytes(bytes, 0, bytes.length);
            for (int length = nextLength(); length != QuorumFrames.INCOMPLETE; length = nextLength()) {
                WireReader in = new WireReader(received.array(), position, length);
                position += length;
                take(in);
            }
        }

        /** Returns the length of the next hello message, vote, snapshot or packet, if all its bytes have arrived. */
        private int nextLength() {
            byte[] bytes = received.array();
            int left = received.size() - position;
            if (awaitsHello) {
                return ElectionHello.messageBytes(bytes, position, received.size());
            } else if (inSnapshot) {
                int at = new String(bytes, position, left, StandardCharsets.ISO_8859_1).indexOf(SNAPSHOT_SIGNATURE);
                return at < 0 ? QuorumFrames.INCOMPLETE : at + SNAPSHOT_SIGNATURE.length();
            } else if (port.port() != Network.ELECTION_PORT) {
                return QuorumFrames.packetBytes(bytes, position, received.size(), Integer.MAX_VALUE);
            }
            int length = Integer.BYTES + (left < Integer.BYTES ? 0 : new WireReader(bytes, position, left).readInt());
            return length <= left ? length : QuorumFrames.INCOMPLETE;
        }

        private void take(WireReader in) {
            if (awaitsHello) {
                // A member with a lower id only connects to ask for a connection in the other direction.
                awaitsHello = false;
                if (port.host() < address) {
                    connect(connection.dialer(), Network.ELECTION_PORT);
                }
            } else if (inSnapshot) {
                inSnapshot = false;
            } else if (port.port() == Network.ELECTION_PORT) {
                in.skip(Integer.BYTES);
                listener.accept(new PeerMessage.Election(ElectionCodec.decode(in)));
            } else {
                PeerMessage message = QuorumCodec.decode(in);
                inSnapshot = message instanceof PeerMessage.Snap;
                listener.accept(message);
            }
        }
    }
}
