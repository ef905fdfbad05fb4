package dev.baton.testing;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.server.BatonServer;
import dev.baton.server.PortReservation;
import dev.baton.server.ServerStatus;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * An ensemble of production servers in this process, for tests and demonstrations. Each member has a separate event
 * loop, temporary directory and ports on the loopback address. A test can stop, kill, pause, isolate and restart
 * members. Thread-safe.
 *
 * <pre>{@code
 * try (InProcessEnsemble ensemble = InProcessEnsemble.start(3)) {
 *     BatonClient client = BatonClient.connect(ensemble.connectString());
 *     ensemble.kill(ensemble.leader().orElseThrow());
 * }
 * }</pre>
 */
public final class InProcessEnsemble implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofSeconds(60);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final Duration TICK = Duration.ofMillis(500);
    private static final int INIT_LIMIT_TICKS = 20;
    private static final int SYNC_LIMIT_TICKS = 4;
    private static final int PREALLOC_KIB = 1024;
    private static final String HOST = "127.0.0.1";

    /** The ids of sessions have one byte for the member, and 255 has another meaning there. */
    private static final int MEMBERS_MAX = 254;

    /** The direction in which an isolated member loses messages. */
    public enum Direction {
        /** The other members receive nothing from the isolated member. */
        OUTGOING,
        /** The isolated member receives nothing from the other members. */
        INCOMING,
        /** Messages are lost in both directions. */
        BOTH
    }

    private final Path dir;
    private final List<PortReservation> ports;
    private final SortedMap<Long, ServerOptions> options = new TreeMap<>();
    private final SortedMap<Long, BatonServer> running = new TreeMap<>();
    private final SortedMap<Long, ServerFaults> faults = new TreeMap<>();

    private InProcessEnsemble(Path dir, List<PortReservation> ports) {
        this.dir = dir;
        this.ports = ports;
    }

    /**
     * Starts voting members, numbered from 1, and returns when all of them serve clients.
     *
     * @throws IllegalStateException if they do not serve clients within one minute
     */
    @CheckReturnValue
    public static InProcessEnsemble start(int members) {
        return start(members, 0, settings -> settings);
    }

    /**
     * Starts voting members and observers and returns when all of them serve clients. Numbers begin with 1, and the
     * observers have the last ones.
     *
     * @param settings changes the options of each member. The ensemble sets directories, ports and members itself.
     * @throws IllegalStateException if they do not serve clients within one minute
     */
    @CheckReturnValue
    public static InProcessEnsemble start(int voters, int observers, UnaryOperator<ServerOptions> settings) {
        InProcessEnsemble ensemble = prepare(voters, observers, settings);
        try {
            for (long id : ensemble.options.keySet()) {
                ensemble.restart(id);
            }
            ensemble.awaitServing(START_LIMIT);
            return ensemble;
        } catch (RuntimeException | Error e) {
            ensemble.close();
            throw e;
        }
    }

    private static InProcessEnsemble prepare(int voters, int observers, UnaryOperator<ServerOptions> settings) {
        if (voters < 1 || observers < 0 || voters + observers > MEMBERS_MAX) {
            throw new IllegalArgumentException(voters + " voters and " + observers
                    + " observers are not allowed. Allowed: at least one voter, and at most " + MEMBERS_MAX
                    + " members");
        }
        List<PortReservation> ports = new ArrayList<>();
        List<EnsembleMember> members = new ArrayList<>();
        for (long id = 1; id <= voters + observers; id++) {
            int[] own = new int[3];
            for (int i = 0; i < own.length; i++) {
                PortReservation port = PortReservation.open();
                ports.add(port);
                own[i] = port.port();
            }
            EnsembleMember member = EnsembleMember.of(id, HOST, own[0], own[1]).withClientAddress(HOST, own[2]);
            members.add(id <= voters ? member : member.asObserver());
        }
        Path dir = TemporaryDirectory.create("baton-ensemble-");
        InProcessEnsemble ensemble = new InProcessEnsemble(dir, ports);
        Map<Integer, ServerFaults> faultsByPort = new HashMap<>();
        EnsembleConfig all = EnsembleConfig.of(members);
        String secret = UUID.randomUUID().toString();
        for (EnsembleMember member : members) {
            ServerOptions common = settings.apply(defaults(secret));
            ServerFaults faults = new ServerFaults(member.serverId(), faultsByPort);
            faultsByPort.put(member.quorumPort(), faults);
            faultsByPort.put(member.electionPort(), faults);
            ensemble.faults.put(member.serverId(), faults);
            ensemble.options.put(
                    member.serverId(),
                    common.withDataDir(dir.resolve(Long.toString(member.serverId())))
                            .withClientPort(member.clientPort())
                            .with(OptionTable.CLIENT_PORT_ADDRESS, HOST)
                            .withEnsembleConfig(all, member.serverId()));
        }
        return ensemble;
    }

    private static ServerOptions defaults(String secret) {
        return ServerOptions.DEFAULT
                .withTickTime(TICK)
                .with(OptionTable.INIT_LIMIT, INIT_LIMIT_TICKS)
                .with(OptionTable.SYNC_LIMIT, SYNC_LIMIT_TICKS)
                .with(OptionTable.PRE_ALLOC_SIZE, PREALLOC_KIB)
                .with(OptionTable.MAX_CLIENT_CNXNS, 0)
                .with(OptionTable.FOUR_LETTER_WORDS, List.of("*"))
                .with(OptionTable.SESSION_SECRET, secret);
    }

    /** Returns the numbers of all members in ascending order, also of members that do not run. */
    public List<Long> ids() {
        return List.copyOf(options.keySet());
    }

    /** Returns the connect string with the addresses of all members. */
    public String connectString() {
        return String.join(",", ids().stream().map(this::connectString).toList());
    }

    /** Returns the connect string for clients that use only one member. */
    public String connectString(long id) {
        return HOST + ":" + options(id).get(OptionTable.CLIENT_PORT);
    }

    /** Returns the options of a member, also if it does not run. */
    public ServerOptions options(long id) {
        ServerOptions found = options.get(id);
        if (found == null) {
            throw new IllegalArgumentException("there is no member " + id + " among " + options.keySet());
        }
        return found;
    }

    /**
     * Returns the server of a member.
     *
     * @throws IllegalStateException if the member does not run
     */
    @CheckReturnValue
    public synchronized BatonServer member(long id) {
        BatonServer server = running.get(options(id).serverId());
        if (server == null) {
            throw new IllegalStateException("member " + id + " does not run");
        }
        return server;
    }

    /**
     * Returns the object that causes the faults of a member. Faults of the network and of the disk also apply after a
     * restart.
     */
    ServerFaults faults(long id) {
        options(id);
        return Objects.requireNonNull(faults.get(id));
    }

    /** Returns whether a member runs. A paused member runs. A server also ends when its disk fails. */
    public synchronized boolean isRunning(long id) {
        BatonServer server = running.get(id);
        return server != null && !server.terminated().isDone();
    }

    /** Returns the status of each member that runs and is not paused. */
    public SortedMap<Long, ServerStatus> statuses() {
        SortedMap<Long, BatonServer> asked = new TreeMap<>();
        synchronized (this) {
            asked.putAll(running);
            asked.keySet().removeIf(id -> !isRunning(id) || faults(id).isPaused());
        }
        SortedMap<Long, ServerStatus> states = new TreeMap<>();
        asked.forEach((id, server) -> states.put(id, server.status()));
        return states;
    }

    /**
     * Returns the number of the leader. After a network fault two members can believe that they lead; this method
     * returns the one with the later epoch.
     */
    public OptionalLong leader() {
        return statuses().entrySet().stream()
                .filter(entry -> entry.getValue().role() == ServerStatus.Role.LEADER)
                .max(Comparator.comparingLong(entry -> entry.getValue().epoch()))
                .map(entry -> OptionalLong.of(entry.getKey()))
                .orElse(OptionalLong.empty());
    }

    /**
     * Waits until a leader serves clients together with a majority, and with all members that run, are not paused, and
     * can exchange messages with it.
     *
     * @return number of the leader
     * @throws IllegalStateException if that takes longer than the timeout, or if the thread is interrupted
     */
    public long awaitServing(Duration timeout) {
        await("the members do not serve clients under one leader", timeout, this::servesTogether);
        return leader().orElseThrow();
    }

    private boolean servesTogether() {
        SortedMap<Long, ServerStatus> states = statuses();
        return states.keySet().stream().anyMatch(id -> leadsAllWithinReach(id, states));
    }

    private boolean leadsAllWithinReach(long leader, SortedMap<Long, ServerStatus> states) {
        Set<Long> voters = options(leader).ensembleConfig().orElseThrow().voters();
        int votes = 0;
        for (Map.Entry<Long, ServerStatus> entry : states.entrySet()) {
            long id = entry.getKey();
            if (faults(id).isConnectedWith(faults(leader))) {
                if (!entry.getValue().isServing() || entry.getValue().leader() != leader) {
                    return false;
                }
                votes += voters.contains(id) ? 1 : 0;
            }
        }
        return 2 * votes > voters.size();
    }

    /**
     * Waits until all members that run and are not paused have the same data tree. Clients must not write meanwhile.
     *
     * @throws IllegalStateException if that takes longer than the timeout, or if the thread is interrupted
     */
    public void awaitEqual(Duration timeout) {
        await(
                "the data trees of the members differ",
                timeout,
                () -> servesTogether()
                        && statuses().values().stream()
                                        .map(state -> List.of(state.lastZxid(), state.digest()))
                                        .distinct()
                                        .count()
                                == 1);
    }

    private void await(String problem, Duration timeout, BooleanSupplier condition) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException(
                        problem + " after " + timeout, new TimeoutException(String.valueOf(statuses())));
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("interrupted while waiting: " + problem);
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** Stops a member as a crash of its process does. A stopped member stays stopped. */
    public synchronized void kill(long id) {
        BatonServer server = running.remove(options(id).serverId());
        if (server != null) {
            server.kill();
        }
    }

    /** Stops a member in order. A stopped member stays stopped. */
    public synchronized void stop(long id) {
        BatonServer server = running.remove(options(id).serverId());
        if (server != null) {
            server.close();
        }
    }

    /**
     * Starts a member with its data, and stops it first if it runs. This method does not wait until the member serves
     * clients.
     */
    public synchronized void restart(long id) {
        stop(id);
        running.put(id, faults(id).start(options(id)));
    }

    /**
     * Deletes the data of a stopped member.
     *
     * @throws IllegalStateException if the member runs
     */
    public synchronized void deleteData(long id) {
        if (running.containsKey(id)) {
            throw new IllegalStateException("member " + id + " runs. Stop it before you delete its data.");
        }
        delete(options(id).dataDir());
    }

    /**
     * Blocks the event loop of a member, as a long pause of its process does. Its connections stay open, but it answers
     * nothing.
     */
    public void pause(long id) {
        faults(id).pause();
    }

    /** Ends {@link #pause}. */
    public void resume(long id) {
        faults(id).resume();
    }

    /**
     * Discards the messages between a member and the other members, in one or both directions. Clients still reach the
     * member.
     */
    public void isolate(long id, Direction cut) {
        for (long other : options.keySet()) {
            if (other != id) {
                faults(id).cut(other, cut != Direction.INCOMING, cut != Direction.OUTGOING);
            }
        }
    }

    /**
     * Discards the messages between a member and the other members in both directions. Clients still reach the member.
     */
    public void isolate(long id) {
        isolate(id, Direction.BOTH);
    }

    /** Ends the faults of all members. Stopped members stay stopped. */
    public void heal() {
        faults.values().forEach(ServerFaults::heal);
    }

    /** Stops all members and deletes their data. */
    @Override
    public synchronized void close() {
        RuntimeException failed = null;
        for (BatonServer server : running.values()) {
            try {
                server.close();
            } catch (RuntimeException e) {
                failed = e;
            }
        }
        running.clear();
        ports.forEach(PortReservation::close);
        delete(dir);
        if (failed != null) {
            throw failed;
        }
    }

    private static void delete(Path tree) {
        if (Files.exists(tree)) {
            TemporaryDirectory.delete(tree);
        }
    }
}
