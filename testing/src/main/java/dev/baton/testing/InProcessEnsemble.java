package dev.baton.testing;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.internal.Durations;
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
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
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
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * An ensemble of production servers in this JVM, for tests and demos. Each member has its own event loop, temporary
 * directory and loopback ports. A test can stop, kill, pause, isolate and restart members. The ensemble issues larger
 * fencing tokens than any earlier test server. This class is thread-safe.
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
    private static final int START_ATTEMPTS_MAX = 5;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final Duration TICK = Duration.ofMillis(500);
    private static final int INIT_LIMIT_TICKS = 20;
    private static final int SYNC_LIMIT_TICKS = 4;
    private static final int PREALLOC_KIB = 1024;
    private static final String HOST = "127.0.0.1";

    /** The maximum number of members. A session id has one byte for the member id, and the value 255 is reserved. */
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
     * Starts voting members, numbered from 1, and waits until all of them are serving clients.
     *
     * @throws IllegalStateException if they are not serving within one minute
     */
    @CheckReturnValue
    public static InProcessEnsemble start(int members) {
        return start(members, 0, settings -> settings);
    }

    /**
     * Starts voting members and observers, and waits until all of them are serving clients. Members are numbered from
     * 1, with the observers last.
     *
     * @param settings customizes each member's options. The ensemble sets the directories, ports and member list
     *     itself.
     * @throws IllegalStateException if they are not serving within one minute
     */
    @CheckReturnValue
    public static InProcessEnsemble start(int voters, int observers, UnaryOperator<ServerOptions> settings) {
        return start(voters, observers, settings, GrowingTokens::initialize);
    }

    /**
     * Starts an ensemble like {@link #start(int, int, UnaryOperator)}, but on empty directories, as a new production
     * ensemble would. Its fencing tokens start in the first epoch, so they can be smaller than those of earlier test
     * servers.
     */
    @CheckReturnValue
    public static InProcessEnsemble startEmpty(int voters, int observers, UnaryOperator<ServerOptions> settings) {
        return start(voters, observers, settings, members -> {});
    }

    /** Starts over with new ports if one has been taken, because only Linux can reserve them. */
    static InProcessEnsemble start(
            int voters,
            int observers,
            UnaryOperator<ServerOptions> settings,
            Consumer<Collection<ServerOptions>> initialize) {
        for (int attempt = 1; ; attempt++) {
            InProcessEnsemble ensemble = prepare(voters, observers, settings);
            try {
                initialize.accept(ensemble.options.values());
                ensemble.startMembers();
                ensemble.awaitServing(START_LIMIT);
                return ensemble;
            } catch (RuntimeException | Error e) {
                ensemble.close();
                if (attempt == START_ATTEMPTS_MAX || !Restart.isPortTaken(e)) {
                    throw e;
                }
            }
        }
    }

    private synchronized void startMembers() {
        options.forEach((id, member) -> {
            GrowingTokens.follow(member.dataDir());
            running.put(id, faults(id).start(member));
        });
    }

    private static InProcessEnsemble prepare(int voters, int observers, UnaryOperator<ServerOptions> settings) {
        if (voters < 1 || observers < 0 || voters + observers > MEMBERS_MAX) {
            throw new IllegalArgumentException("invalid ensemble of " + voters + " voters and " + observers
                    + " observers: expected at least one voter and at most " + MEMBERS_MAX + " members");
        }
        // A port that cannot be reserved may be chosen twice.
        Map<Integer, PortReservation> ports = new HashMap<>();
        while (ports.size() < 3 * (voters + observers)) {
            PortReservation reservation = PortReservation.open();
            ports.put(reservation.port(), reservation);
        }
        Iterator<Integer> free = ports.keySet().iterator();
        List<EnsembleMember> members = new ArrayList<>();
        for (long id = 1; id <= voters + observers; id++) {
            EnsembleMember member =
                    EnsembleMember.of(id, HOST, free.next(), free.next()).withClientAddress(HOST, free.next());
            members.add(id <= voters ? member : member.asObserver());
        }
        Path dir = TemporaryDirectory.create("baton-ensemble-");
        InProcessEnsemble ensemble = new InProcessEnsemble(dir, List.copyOf(ports.values()));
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

    /** Returns the ids of all members, including stopped ones, in ascending order. */
    public List<Long> ids() {
        return List.copyOf(options.keySet());
    }

    /** Returns the connect string with the addresses of all members. */
    public String connectString() {
        return String.join(",", ids().stream().map(this::connectString).toList());
    }

    /** Returns a connect string that contains only the given member. */
    public String connectString(long id) {
        return HOST + ":" + options(id).get(OptionTable.CLIENT_PORT);
    }

    /** Returns a member's options, whether or not it is running. */
    public ServerOptions options(long id) {
        ServerOptions found = options.get(id);
        if (found == null) {
            throw new IllegalArgumentException("there is no member " + id + "; expected one of " + options.keySet());
        }
        return found;
    }

    /**
     * Returns a member's server.
     *
     * @throws IllegalStateException if the member is not running
     */
    @CheckReturnValue
    public synchronized BatonServer member(long id) {
        BatonServer server = running.get(options(id).serverId());
        if (server == null) {
            throw new IllegalStateException("member " + id + " is not running");
        }
        return server;
    }

    /** Returns a member's fault injector. Network and disk faults persist across restarts. */
    ServerFaults faults(long id) {
        options(id);
        return Objects.requireNonNull(faults.get(id));
    }

    /** Returns whether a member is running. A paused member counts as running; a server whose disk fails shuts down. */
    public synchronized boolean isRunning(long id) {
        BatonServer server = running.get(id);
        return server != null && !server.terminated().isDone();
    }

    /** Returns the status of every member that is running and not paused. */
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
     * Returns the leader's id. After a network fault, two members may both believe that they are the leader; this
     * method returns the one with the later epoch.
     */
    public OptionalLong leader() {
        return statuses().entrySet().stream()
                .filter(entry -> entry.getValue().role() == ServerStatus.Role.LEADER)
                .max(Comparator.comparingLong(entry -> entry.getValue().epoch()))
                .map(entry -> OptionalLong.of(entry.getKey()))
                .orElse(OptionalLong.empty());
    }

    /**
     * Waits until a leader is serving clients together with a majority that includes every running, unpaused member
     * that can exchange messages with it.
     *
     * @return the leader's id
     * @throws IllegalStateException if the timeout elapses, or if the thread is interrupted
     */
    public long awaitServing(Duration timeout) {
        await("the members are not serving clients under one leader", timeout, this::servesTogether);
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
     * Waits until all running, unpaused members have the same data tree. Clients must not write in the meantime.
     *
     * @throws IllegalStateException if the timeout elapses, or if the thread is interrupted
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
                        problem + " after " + Durations.format(timeout),
                        new TimeoutException(String.valueOf(statuses())));
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("interrupted while waiting: " + problem);
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** Kills a member, simulating a process crash. Has no effect on a stopped member. */
    public synchronized void kill(long id) {
        BatonServer server = running.remove(options(id).serverId());
        if (server != null) {
            server.kill();
        }
    }

    /** Shuts a member down gracefully. Has no effect on a stopped member. */
    public synchronized void stop(long id) {
        BatonServer server = running.remove(options(id).serverId());
        if (server != null) {
            server.close();
        }
    }

    /**
     * Starts a member with its existing data, stopping it first if it is running. Does not wait until the member is
     * serving clients.
     */
    public synchronized void restart(long id) {
        stop(id);
        running.put(id, Restart.onSamePort(options(id), faults(id)));
    }

    /**
     * Deletes the data of a stopped member.
     *
     * @throws IllegalStateException if the member is running
     */
    public synchronized void deleteData(long id) {
        if (running.containsKey(id)) {
            throw new IllegalStateException("member " + id + " is running. Stop it before you delete its data.");
        }
        GrowingTokens.noteEpoch(options(id).dataDir());
        delete(options(id).dataDir());
    }

    /**
     * Blocks a member's event loop, simulating a long process pause. Its connections stay open, but it does not
     * respond.
     */
    public void pause(long id) {
        faults(id).pause();
    }

    /** Resumes a member after {@link #pause}. */
    public void resume(long id) {
        faults(id).resume();
    }

    /**
     * Partitions a member from the other members by dropping their messages, in one or both directions. Clients can
     * still reach it.
     */
    public void isolate(long id, Direction cut) {
        for (long other : options.keySet()) {
            if (other != id) {
                faults(id).cut(other, cut != Direction.INCOMING, cut != Direction.OUTGOING);
            }
        }
    }

    /**
     * Partitions a member from the other members by dropping their messages in both directions. Clients can still reach
     * it.
     */
    public void isolate(long id) {
        isolate(id, Direction.BOTH);
    }

    /** Clears the faults of all members. Stopped members are not restarted. */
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
        options.values().forEach(member -> GrowingTokens.forget(member.dataDir()));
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
