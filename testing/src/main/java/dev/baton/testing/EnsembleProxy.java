package dev.baton.testing;

import dev.baton.data.InternalApi;
import dev.baton.testing.FaultProxy.Direction;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards all connections of a containerized ensemble and injects faults into them. This program runs in its own
 * container, so the members' containers need no extra tools. It also mounts the members' disks, which lets it fill or
 * corrupt them.
 *
 * <p>The proxy has three ports per member: for clients, learners and elections. It recognizes a connection from a
 * member by its source address. The control port accepts one command per connection, for example {@code drop 1 2}.
 */
@InternalApi
public final class EnsembleProxy {
    /** The port that accepts commands. */
    public static final int CONTROL_PORT = 4000;

    /** The response to a successful command. Any other response describes a failure. */
    public static final String DONE = "done";

    private static final Logger LOG = LoggerFactory.getLogger(EnsembleProxy.class);
    private static final int CONNECT_MILLIS_MAX = 5_000;
    private static final int ANSWER_MILLIS_MAX = 2_000;
    private static final long LEADER_STARTS_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int CLIENT = 0;

    /** The kinds of connections that a member accepts. */
    public enum Port {
        CLIENTS(2180),
        LEARNERS(2880),
        ELECTIONS(3880);

        private final int base;

        Port(int base) {
            this.base = base;
        }

        /** Returns the proxy port that forwards to the given member. */
        public int of(int member) {
            return base + member;
        }

        /** Returns the port on which the member itself listens. */
        private int target(int member) {
            return this == CLIENTS ? of(1) : of(member);
        }
    }

    /** A direction of traffic between two members. The id 0 represents clients. */
    private record Way(int from, int to) {}

    private final int memberCount;
    private final Map<Way, ProxyFaults> faults = new ConcurrentHashMap<>();
    private final Map<ProxyLink, Way> links = new ConcurrentHashMap<>();
    private final AtomicInteger accepted = new AtomicInteger();

    private EnsembleProxy(int memberCount) {
        this.memberCount = memberCount;
    }

    /**
     * Returns the host name of a member's container. Only the proxy connects to it.
     *
     * @param member the member's id, starting at 1
     */
    public static String hostOf(int member) {
        return "member-" + member;
    }

    /** Returns the directory where a member's disk is mounted in the proxy's container. */
    public static String diskOf(int member) {
        return "/disks/" + member;
    }

    /** Runs the proxy until the process exits. The only argument is the number of members. */
    public static void main(String[] args) throws IOException {
        EnsembleProxy proxy = new EnsembleProxy(Integer.parseInt(args[0]));
        for (int member = 1; member <= proxy.memberCount; member++) {
            for (Port port : Port.values()) {
                proxy.forward(port, member);
            }
        }
        try (ServerSocket control = new ServerSocket(CONTROL_PORT)) {
            while (true) {
                proxy.answer(control);
            }
        }
    }

    private void forward(Port port, int to) throws IOException {
        ServerSocket listener = new ServerSocket(port.of(to));
        ProxyLink.daemon("accept-" + listener.getLocalPort(), () -> {
            while (true) {
                Socket from = new Socket();
                try {
                    from = listener.accept();
                    forward(from, port, to);
                } catch (IOException e) {
                    LOG.info("cannot forward a connection to={} port={} cause={}", to, port, e.toString());
                    ProxyLink.abort(from);
                }
            }
        });
    }

    private void forward(Socket from, Port port, int to) throws IOException {
        Way way = new Way(port == Port.CLIENTS ? CLIENT : memberAt(from.getInetAddress()), to);
        ProxyFaults present = faults(way);
        if (present.refusing()) {
            throw new IOException("the link is blocked by an injected fault");
        }
        Socket target = connect(port, to);
        ProxyLink link = new ProxyLink(accepted.incrementAndGet(), from, target, present, null, links::remove);
        links.put(link, way);
        if (present.refusing()) {
            link.reset();
            return;
        }
        from.setTcpNoDelay(true);
        target.setTcpNoDelay(true);
        link.start();
    }

    /**
     * Connects to a member, retrying briefly if its learner port refuses the connection. A follower can learn of a new
     * leader before that leader is listening for learners. An Apache ZooKeeper follower retries a refused connection
     * for half a second, but does not retry a connection that was accepted and then closed. The proxy has already
     * accepted the follower's connection, so it has to retry on the follower's behalf.
     */
    private static Socket connect(Port port, int to) throws IOException {
        long deadline = System.nanoTime() + LEADER_STARTS_NANOS;
        while (true) {
            Socket target = new Socket();
            try {
                // The address of a container can change when it restarts.
                target.connect(new InetSocketAddress(hostOf(to), port.target(to)), CONNECT_MILLIS_MAX);
                return target;
            } catch (ConnectException refused) {
                if (port != Port.LEARNERS || System.nanoTime() - deadline > 0) {
                    throw refused;
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    private int memberAt(InetAddress address) throws IOException {
        for (int member = 1; member <= memberCount; member++) {
            try {
                if (Arrays.asList(InetAddress.getAllByName(hostOf(member))).contains(address)) {
                    return member;
                }
            } catch (UnknownHostException e) {
                LOG.debug("the container is not running member={}", member);
            }
        }
        throw new IOException("no member has the address " + address.getHostAddress());
    }

    private ProxyFaults faults(Way way) {
        return faults.computeIfAbsent(way, none -> new ProxyFaults());
    }

    private void answer(ServerSocket control) {
        try (Socket caller = control.accept()) {
            String command = new BufferedReader(
                            new InputStreamReader(caller.getInputStream(), StandardCharsets.US_ASCII))
                    .readLine();
            String answer = command == null ? "" : run(command);
            caller.getOutputStream().write((answer + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.info("cannot handle a command cause={}", e.toString());
        }
    }

    private String run(String command) {
        LOG.debug("command={}", command);
        String[] words = command.split(" ");
        try {
            int member = words.length > 1 ? Integer.parseInt(words[1]) : 0;
            switch (words[0]) {
                case "ping" -> {}
                case "srvr" -> {
                    return srvr(member);
                }
                case "drop" -> drop(member, Integer.parseInt(words[2]));
                case "delay" -> delay(member, Duration.ofMillis(Long.parseLong(words[2])));
                case "fill" -> disk(member).fill();
                case "corrupt" -> NewestLogFile.corrupt(Path.of(diskOf(member)));
                case "erase" -> disk(member).erase();
                case "heal" -> heal(member);
                default -> throw new IllegalArgumentException("unknown command");
            }
            return DONE;
        } catch (IOException | RuntimeException e) {
            return e.toString();
        }
    }

    /** Returns a member's response to {@code srvr}, bypassing any injected faults. */
    private static String srvr(int member) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(hostOf(member), Port.CLIENTS.target(member)), ANSWER_MILLIS_MAX);
            socket.setSoTimeout(ANSWER_MILLIS_MAX);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    private static MemberDisk disk(int member) {
        return new MemberDisk(Path.of(diskOf(member)));
    }

    /**
     * Discards what {@code from} sends to {@code to}. New connections between them fail, because TCP needs both
     * directions to open one.
     */
    private void drop(int from, int to) {
        faults(new Way(from, to)).blackHole(Direction.TO_SERVER, true);
        faults(new Way(from, to)).refuse(true);
        faults(new Way(to, from)).blackHole(Direction.TO_CLIENT, true);
        faults(new Way(to, from)).refuse(true);
    }

    private void delay(int member, Duration delay) {
        for (int other = 1; other <= memberCount; other++) {
            for (Direction direction : Direction.values()) {
                faults(new Way(member, other)).delay(direction, delay.toNanos());
                faults(new Way(other, member)).delay(direction, delay.toNanos());
            }
        }
    }

    /** Clears all of a member's faults. Connections that lost bytes are closed, because their streams have gaps. */
    private void heal(int member) throws IOException {
        links.forEach((link, way) -> {
            if ((way.from() == member || way.to() == member) && faults(way).refusing()) {
                link.reset();
            }
        });
        faults.forEach((way, present) -> {
            if (way.from() == member || way.to() == member) {
                present.heal();
            }
        });
        disk(member).free();
    }
}
