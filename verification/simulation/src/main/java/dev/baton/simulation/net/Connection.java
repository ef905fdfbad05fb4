package dev.baton.simulation.net;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A connection with one stream in each direction. It preserves order and loses nothing until it breaks. A cut direction
 * holds its packets back until the cut heals or one side closes the connection. The two ends notice a break at
 * different times. If a machine loses power, the other end notices only when the machine responds again.
 */
public final class Connection {
    private enum Fin {
        INSTANCE
    }

    private record Packet(long readyAt, Object what) {}

    private final Network network;
    private final int port;
    private final Stream toListener;
    private final Stream toDialer;

    /** Whether the accepting side has sent anything. */
    private boolean answered;

    Connection(Network network, Host dialer, Receiver atDialer, Host listener, int port) {
        this.network = network;
        this.port = port;
        toListener = new Stream(dialer, listener, null);
        toDialer = new Stream(listener, dialer, atDialer);
    }

    /** Returns the port on which the connection was accepted. */
    public int port() {
        return port;
    }

    public Host dialer() {
        return toListener.from;
    }

    public Host listener() {
        return toListener.to;
    }

    /** Returns the host at the other end of the connection. */
    public Host other(Host side) {
        return side == dialer() ? listener() : dialer();
    }

    /** Sends a packet after all earlier ones. */
    public void send(Host from, Object what) {
        streamFrom(from).send(what);
    }

    /** Sends a packet whose transmission takes the given time. */
    public void sendLong(Host from, Object what, long nanos) {
        streamFrom(from).send(what, nanos);
    }

    /** Closes one side. Packets in flight either arrive before the other side notices, or are lost. */
    public void close(Host side) {
        streamFrom(side).closeBehind(network.random().nextInt(2) == 0);
        streamFrom(other(side)).deaf = true;
    }

    /** Closes one side. The other side first receives all earlier packets. */
    public void finish(Host side) {
        streamFrom(side).closeBehind(false);
        streamFrom(other(side)).deaf = true;
    }

    /** Half-closes one side, which can still receive. The other side first receives all earlier packets. */
    public void finishOutput(Host side) {
        streamFrom(side).closeBehind(false);
    }

    /** Returns whether packets are in flight to this side. */
    public boolean isUnderWayTo(Host side) {
        return !streamFrom(other(side)).packets.isEmpty();
    }

    /** Drops one side without notifying the other. */
    public void vanish(Host side) {
        streamFrom(side).packets.clear();
        streamFrom(side).mute = true;
        streamFrom(other(side)).deaf = true;
    }

    /** Drops all packets from now on, without notifying either side. */
    void vanish() {
        vanish(dialer());
        vanish(listener());
    }

    /** Breaks the connection. Each side notices it at a different time. */
    public void reset() {
        toListener.closeBehind(true);
        toDialer.closeBehind(true);
    }

    /** Returns whether one of the ends may still receive something. */
    boolean isOpen() {
        return !toListener.deaf || !toDialer.deaf;
    }

    void drain() {
        toListener.drain();
        toDialer.drain();
    }

    /** Sends the bytes that are queued behind a bandwidth limit at full speed. */
    void unthrottle() {
        toListener.unthrottle();
        toDialer.unthrottle();
    }

    /** Tells one side whether its send buffer is full. */
    void setCongested(Host side, boolean congested) {
        Stream incoming = streamFrom(other(side));
        side.whenAwake(() -> {
            if (incoming.receiver != null && !incoming.deaf) {
                incoming.receiver.onCongestion(congested);
            }
        });
    }

    private Stream streamFrom(Host side) {
        return side == dialer() ? toListener : toDialer;
    }

    /** One direction of the connection. */
    private final class Stream {
        private final Host from;
        private final Host to;
        private final int incarnation;
        private final ArrayDeque<Packet> packets = new ArrayDeque<>();
        private @Nullable Receiver receiver;
        private long lastReady;

        /** When the last segment that was sent under a bandwidth limit arrives. */
        private long throttledUntil;

        /** Whether the receiver no longer accepts packets. */
        private boolean deaf;

        /** Whether the sender no longer sends packets. */
        private boolean mute;

        Stream(Host from, Host to, @Nullable Receiver receiver) {
            this.from = from;
            this.to = to;
            this.receiver = receiver;
            incarnation = to.incarnation();
        }

        void send(Object what) {
            send(what, 0);
        }

        void send(Object what, long sendingNanos) {
            if (mute) {
                return;
            }
            long delay = network.delay(from, to) + network.retransmissions(port);
            lastReady = Math.max(lastReady, network.now() + delay) + sendingNanos;
            Network.Bandwidth limit = network.bandwidth(from, to, port);
            if (limit != null && what instanceof byte[] bytes) {
                for (int at = 0; at < bytes.length; at += limit.bytes()) {
                    int length = Math.min(limit.bytes(), bytes.length - at);
                    lastReady += limit.nanos() * length / limit.bytes();
                    enqueue(Arrays.copyOfRange(bytes, at, at + length));
                }
                throttledUntil = lastReady;
            } else {
                enqueue(what);
            }
        }

        void unthrottle() {
            if (throttledUntil > network.now()) {
                throttledUntil = 0;
                lastReady = network.now() + network.delay(from, to);
                List<Packet> queued = List.copyOf(packets);
                packets.clear();
                queued.forEach(packet -> enqueue(packet.what()));
            }
        }

        private void enqueue(Object what) {
            packets.add(new Packet(lastReady, what));
            network.at(lastReady, this::drain);
        }

        void closeBehind(boolean loseWhatIsUnderWay) {
            if (mute) {
                return;
            }
            if (loseWhatIsUnderWay) {
                packets.clear();
            }
            send(Fin.INSTANCE);
            mute = true;
        }

        private void drain() {
            if (packets.isEmpty()) {
                return;
            }
            Traffic traffic = new Traffic(dialer(), listener(), port, this == toDialer, /* connecting= */ false);
            if (network.isCut(from, to) || network.isBlocked(traffic)) {
                network.waitsForHealing(Connection.this);
                return;
            }
            while (!packets.isEmpty() && packets.element().readyAt() <= network.now()) {
                deliver(packets.remove().what());
            }
        }

        private void deliver(Object what) {
            if (deaf) {
                return;
            }
            if (!to.isUp() || to.incarnation() != incarnation) {
                // The process at this address is down or has restarted. A restarted one does not know this connection,
                // and closes it.
                deaf = true;
                streamFrom(to).mute = false;
                if (to.isUp() && what != Fin.INSTANCE) {
                    streamFrom(to).closeBehind(true);
                }
                return;
            }
            if (this == toDialer && !answered && what != Fin.INSTANCE) {
                answered = true;
                network.answered(from, to);
            }
            to.whenAwake(() -> receive(what));
        }

        private void receive(Object what) {
            if (deaf) {
                return;
            }
            Receiver known = receiver;
            if (what == Fin.INSTANCE) {
                deaf = true;
                if (known != null) {
                    known.onClosed(Connection.this);
                }
                return;
            }
            if (known == null) {
                known = to.accept(Connection.this);
                receiver = known;
            }
            known.onPacket(Connection.this, what);
        }
    }
}
