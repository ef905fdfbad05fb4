package dev.baton.simulation.hosted;

import dev.baton.client.session.HostPort;
import dev.baton.simulation.context.EventQueue;
import dev.baton.simulation.net.Connection;
import dev.baton.simulation.net.Host;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.net.Receiver;
import dev.baton.wire.io.WireReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A proxy that injects faults between clients and one member. The simulated equivalent of {@code testing.FaultProxy}.
 */
public final class SimulatedProxy implements Host, AutoCloseable {
    /** The direction of the data. */
    public enum Direction {
        TO_SERVER,
        TO_CLIENT
    }

    /** The faults that apply to one direction. */
    private static final class Way {
        boolean holds;
        boolean swallows;
        long delayNanos;

        /** The arrival time of the last delayed packet. No later packet overtakes it. */
        long arrivalNanos;

        long bytesLeft = Long.MAX_VALUE;

        void heal() {
            holds = false;
            swallows = false;
            delayNanos = 0;
            bytesLeft = Long.MAX_VALUE;
        }
    }

    private final EventQueue events;
    private final Network network;
    private final int address;
    private final Host server;
    private final Map<Direction, Way> ways = new EnumMap<>(Direction.class);
    private final List<Pipe> pipes = new ArrayList<>();
    private boolean refuses;
    private boolean closed;
    private int accepted;

    SimulatedProxy(EventQueue events, Network network, int address, Host server) {
        this.events = events;
        this.network = network;
        this.address = address;
        this.server = server;
        for (Direction direction : Direction.values()) {
            ways.put(direction, new Way());
        }
    }

    /** Opens a proxy to a member of the ensemble in which the calling thread's test runs. */
    public static SimulatedProxy to(String member) {
        return TestHost.here().link(member);
    }

    public String connectString() {
        return host().toString();
    }

    HostPort host() {
        return new HostPort("link" + address, 1);
    }

    public int acceptedCount() {
        return accepted;
    }

    public int connectionCount() {
        return pipes.size();
    }

    public void cut() {
        List.copyOf(pipes).forEach(pipe -> pipe.end(Connection::reset));
    }

    public void cutAfterBytes(Direction direction, long byteCount) {
        way(direction).bytesLeft = byteCount;
    }

    public void refuse() {
        refuses = true;
    }

    public void blackHole(Direction direction) {
        way(direction).swallows = true;
    }

    public void blackHole() {
        ways.values().forEach(way -> way.swallows = true);
    }

    public void hold(Direction direction) {
        way(direction).holds = true;
    }

    public void hold() {
        ways.values().forEach(way -> way.holds = true);
    }

    public void delay(Direction direction, Duration delay) {
        way(direction).delayNanos = delay.toNanos();
    }

    public void heal() {
        refuses = false;
        ways.values().forEach(Way::heal);
        List.copyOf(pipes).forEach(Pipe::deliver);
    }

    @Override
    public void close() {
        closed = true;
        cut();
    }

    /** Delivers a packet after the delay configured for its direction. */
    private void late(Direction direction, Runnable arrival) {
        Way way = way(direction);
        long now = events.now();
        if (way.delayNanos == 0 && way.arrivalNanos <= now) {
            arrival.run();
        } else {
            way.arrivalNanos = Math.max(way.arrivalNanos, now + way.delayNanos);
            events.at(way.arrivalNanos, arrival);
        }
    }

    private Way way(Direction direction) {
        Way way = ways.get(direction);
        if (way == null) {
            throw new IllegalArgumentException("unknown direction: " + direction);
        }
        return way;
    }

    // ---- on the network ----

    @Override
    public int address() {
        return address;
    }

    @Override
    public boolean isUp() {
        return !closed;
    }

    @Override
    public int incarnation() {
        return 0;
    }

    @Override
    public void whenAwake(Runnable action) {
        action.run();
    }

    @Override
    public Receiver accept(Connection connection) {
        accepted++;
        Pipe pipe = new Pipe(connection);
        if (refuses) {
            connection.close(this);
        } else {
            pipes.add(pipe);
            network.dial(this, pipe.back, server, Network.CLIENT_PORT, pipe::connected);
        }
        return pipe;
    }

    /** A client's connection to the proxy, paired with the proxy's connection to the member. */
    private final class Pipe implements Receiver {
        private final Connection front;
        private final Receiver back = new Receiver() {
            @Override
            public void onPacket(Connection connection, Object what) {
                late(Direction.TO_CLIENT, () -> {
                    toClient.add((byte[]) what);
                    deliver();
                });
            }

            @Override
            public void onClosed(Connection connection) {
                late(Direction.TO_CLIENT, () -> {
                    serverGone = true;
                    deliver();
                });
            }
        };
        private final List<byte[]> toServer = new ArrayList<>();
        private final List<byte[]> toClient = new ArrayList<>();
        private @Nullable Connection target;
        private boolean clientGone;
        private boolean serverGone;
        private boolean over;

        Pipe(Connection front) {
            this.front = front;
        }

        void connected(@Nullable Connection made) {
            if (made == null) {
                finish();
            } else if (over) {
                made.close(SimulatedProxy.this);
            } else {
                target = made;
                deliver();
            }
        }

        @Override
        public void onPacket(Connection connection, Object what) {
            late(Direction.TO_SERVER, () -> {
                toServer.add((byte[]) what);
                deliver();
            });
        }

        @Override
        public void onClosed(Connection connection) {
            late(Direction.TO_SERVER, () -> {
                clientGone = true;
                deliver();
            });
        }

        /** Delivers the data that may pass. A close is held back or dropped just like the data before it. */
        void deliver() {
            Connection behind = target;
            if (over || behind == null) {
                return;
            }
            pass(way(Direction.TO_SERVER), toServer, behind);
            pass(way(Direction.TO_CLIENT), toClient, front);
            if (clientGone && passes(Direction.TO_SERVER) || serverGone && passes(Direction.TO_CLIENT)) {
                finish();
            }
        }

        private boolean passes(Direction direction) {
            return !way(direction).holds && !way(direction).swallows;
        }

        private void pass(Way way, List<byte[]> packets, Connection to) {
            while (!over && !way.holds && !packets.isEmpty()) {
                byte[] packet = packets.remove(0);
                if (way.swallows) {
                    continue;
                }
                if (packet.length <= way.bytesLeft) {
                    way.bytesLeft -= way.bytesLeft == Long.MAX_VALUE ? 0 : packet.length;
                    to.send(SimulatedProxy.this, packet);
                } else {
                    byte[] passed = wholeFrames(packet, way.bytesLeft);
                    if (passed.length > 0) {
                        to.send(SimulatedProxy.this, passed);
                    }
                    way.bytesLeft = Long.MAX_VALUE;
                    finish();
                }
            }
        }

        private void finish() {
            end(connection -> connection.finish(SimulatedProxy.this));
        }

        void end(Consumer<Connection> how) {
            if (!over) {
                over = true;
                pipes.remove(this);
                how.accept(front);
                Connection behind = target;
                if (behind != null) {
                    how.accept(behind);
                }
            }
        }
    }

    /** Returns the complete frames at the start of a packet. No receiver could read a partial frame. */
    private static byte[] wholeFrames(byte[] packet, long bytesMax) {
        WireReader in = new WireReader(packet);
        int end = 0;
        while (in.remaining() > 0) {
            in.readBytes(in.readInt());
            if (packet.length - in.remaining() > bytesMax) {
                break;
            }
            end = packet.length - in.remaining();
        }
        return Arrays.copyOf(packet, end);
    }
}
