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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An embedded ensemble of Baton servers for tests. It elects a leader and serves clients as long as a majority of its
 * voters is running. Each member has its own event loop, temporary directory and loopback ports. The ensemble issues
 * larger fencing tokens than any earlier test server. This class is thread-safe.
 *
 * <pre>{@code
 * try (EmbeddedEnsemble servers = EmbeddedEnsemble.start(3);
 *         BatonClient client = BatonClient.connect(servers.connectString())) {
 *     servers.leader().kill();
 *     client.create("/still-there", null);
 * }
 * }</pre>
 */
public final class EmbeddedEnsemble implements TestEnsemble {
    static final int MEMBERS_MAX = 9;

    private static final Duration SERVING_LIMIT = Duration.ofSeconds(60);
    private static final int START_ATTEMPTS_MAX = 5;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final Duration TICK = Duration.ofMillis(500);
    private static final int INIT_LIMIT_TICKS = 20;
    private static final int SYNC_LIMIT_TICKS = 4;
    private static final int PREALLOC_KIB = 1024;
    private static final String HOST = "127.0.0.1";

    private final Path dir;
    private final Collection<PortReservation> ports;
    private final List<Member> members;

    private EmbeddedEnsemble(int voters, int observers, UnaryOperator<ServerOptions> change) {
        ports = reservePorts(3 * (voters + observers));
        Iterator<Integer> free = ports.stream().map(PortReservation::port).iterator();
        List<EnsembleMember> addresses = new ArrayList<>();
        for (int id = 1; id <= voters + observers; id++) {
            EnsembleMember address =
                    EnsembleMember.of(id, HOST, free.next(), free.next()).withClientAddress(HOST, free.next());
            addresses.add(id <= voters ? address : address.asObserver());
        }
        dir = TemporaryDirectory.create("baton-ensemble-");
        EnsembleConfig config = EnsembleConfig.of(addresses);
        ServerOptions defaults = defaults(UUID.randomUUID().toString());
        Map<Integer, ServerFaults> faultsByPort = new HashMap<>();
        List<Member> all = new ArrayList<>();
        for (EnsembleMember address : addresses) {
            long id = address.serverId();
            ServerFaults faults = new ServerFaults(id, faultsByPort);
            faultsByPort.put(address.quorumPort(), faults);
            faultsByPort.put(address.electionPort(), faults);
            ServerOptions options = change.apply(defaults)
                    .withDataDir(dir.resolve(Long.toString(id)))
                    .withClientPort(address.clientPort())
                    .with(OptionTable.CLIENT_PORT_ADDRESS, HOST)
                    .withEnsembleConfig(config, id);
            all.add(new Member(options, faults, id <= voters));
        }
        members = List.copyOf(all);
    }

    private static Collection<PortReservation> reservePorts(int count) {
        // A port that cannot be reserved may be chosen twice.
        Map<Integer, PortReservation> ports = new HashMap<>();
        while (ports.size() < count) {
            PortReservation reservation = PortReservation.open();
            ports.put(reservation.port(), reservation);
        }
        return ports.values();
    }

    private static ServerOptions defaults(String secret) {
        return ServerOptions.DEFAULT
                .withTickTime(TICK)
                .with(OptionTable.MAX_SESSION_TIMEOUT, (int) EmbeddedBaton.SESSION_TIMEOUT_MAX.toMillis())
                .with(OptionTable.INIT_LIMIT, INIT_LIMIT_TICKS)
                .with(OptionTable.SYNC_LIMIT, SYNC_LIMIT_TICKS)
                .with(OptionTable.PRE_ALLOC_SIZE, PREALLOC_KIB)
                .with(OptionTable.MAX_CLIENT_CNXNS, 0)
                .with(OptionTable.FOUR_LETTER_WORDS, List.of("*"))
                .with(OptionTable.SESSION_SECRET, secret);
    }

    /**
     * Starts voting members, numbered from 1, and waits until all of them are serving clients.
     *
     * @param memberCount the number of members, from 1 to 9
     * @throws IllegalStateException if they are not serving within one minute
     */
    public static EmbeddedEnsemble start(int memberCount) {
        return start(memberCount, options -> options);
    }

    /**
     * Starts voting members with custom options and waits until all of them are serving clients.
     *
     * @param memberCount the number of members, from 1 to 9
     * @param change customizes each member's options. The ensemble sets the directories, ports and member list itself.
     * @throws IllegalStateException if they are not serving within one minute
     */
    public static EmbeddedEnsemble start(int memberCount, UnaryOperator<ServerOptions> change) {
        return start(memberCount, 0, change);
    }

    /**
     * Like {@link #start(int, UnaryOperator)}, but with observers, which get the highest ids.
     *
     * @param observerCount how many of the members are observers; at least one member must be a voter
     */
    public static EmbeddedEnsemble start(int memberCount, int observerCount, UnaryOperator<ServerOptions> change) {
        return start(memberCount, observerCount, change, GrowingTokens::initialize);
    }

    /** Starts over with new ports if one has been taken, because only Linux can reserve them. */
    static EmbeddedEnsemble start(
            int memberCount,
            int observerCount,
            UnaryOperator<ServerOptions> change,
            Consumer<Collection<ServerOptions>> initialize) {
        checkRange("memberCount", memberCount, 1, MEMBERS_MAX);
        checkRange("observerCount", observerCount, 0, memberCount - 1);
        EmbeddedLog.keep();
        ClientPause.prepare();
        for (int attempt = 1; ; attempt++) {
            EmbeddedEnsemble ensemble = new EmbeddedEnsemble(memberCount - observerCount, observerCount, change);
            try {
                initialize.accept(ensemble.members.stream().map(Member::options).toList());
                ensemble.members.forEach(Member::start);
                ensemble.awaitServing();
                return ensemble;
            } catch (RuntimeException | Error e) {
                ensemble.close();
                if (attempt == START_ATTEMPTS_MAX || !Restart.isPortTaken(e)) {
                    throw e;
                }
            }
        }
    }

    /**
     * Like {@link #start(int, UnaryOperator)}, but starts on empty directories, as a new production ensemble would. Its
     * fencing tokens start in the first epoch, so they can be smaller than those of earlier test servers.
     */
    public static EmbeddedEnsemble startEmpty(int memberCount, UnaryOperator<ServerOptions> change) {
        return start(memberCount, 0, change, options -> {});
    }

    private static void checkRange(String name, int value, int min, int max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(name + " is " + value + "; it must be between " + min + " and " + max);
        }
    }

    @Override
    public String connectString() {
        return String.join(",", members.stream().map(Member::connectString).toList());
    }

    @Override
    public List<? extends TestMember> members() {
        return members;
    }

    /**
     * Returns a member's server, for example to read its status or its TLS port. A restart replaces the server.
     *
     * @throws IllegalArgumentException if there is no such member
     * @throws IllegalStateException if the member has been stopped
     */
    @CheckReturnValue
    public BatonServer server(int id) {
        BatonServer server = ((Member) member(id)).server;
        if (server == null) {
            throw new IllegalStateException("member " + id + " is not running");
        }
        return server;
    }

    /**
     * Returns the current leader. After a network fault, two members may both believe that they are the leader; this
     * method returns the one with the later epoch.
     *
     * @throws IllegalStateException if there is currently no leader
     */
    @Override
    public TestMember leader() {
        return statuses().entrySet().stream()
                .filter(entry -> entry.getValue().role() == ServerStatus.Role.LEADER)
                .max(Comparator.comparingLong(entry -> entry.getValue().epoch()))
                .orElseThrow(() -> new IllegalStateException("the ensemble currently has no leader"))
                .getKey();
    }

    @Override
    public void awaitServing() {
        long deadline = System.nanoTime() + SERVING_LIMIT.toNanos();
        while (!isServing()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException(
                        "the members are not serving clients under one leader after " + Durations.format(SERVING_LIMIT),
                        new TimeoutException(String.valueOf(statuses())));
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("interrupted while waiting for the members to serve clients");
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private boolean isServing() {
        Map<Member, ServerStatus> statuses = statuses();
        return statuses.keySet().stream().anyMatch(member -> leadsAllWithinReach(member, statuses));
    }

    private boolean leadsAllWithinReach(Member leader, Map<Member, ServerStatus> statuses) {
        Map<Member, ServerStatus> reachable = new HashMap<>(statuses);
        reachable.keySet().removeIf(member -> !member.faults.isConnectedWith(leader.faults));
        return isMajority(reachable::containsKey)
                && reachable.values().stream().allMatch(status -> status.isServing() && status.leader() == leader.id());
    }

    private boolean isMajority(Predicate<Member> included) {
        List<Member> voters = members.stream().filter(member -> member.isVoter).toList();
        return 2 * voters.stream().filter(included).count() > voters.size();
    }

    /** Returns the status of every member that is running and not paused. */
    private Map<Member, ServerStatus> statuses() {
        Map<Member, ServerStatus> statuses = new LinkedHashMap<>();
        for (Member member : members) {
            BatonServer server = member.server;
            if (server != null && member.isResponsive()) {
                statuses.put(member, server.status());
            }
        }
        return statuses;
    }

    @Override
    public void heal() {
        members.forEach(Member::heal);
    }

    @Override
    public boolean expireSession(long sessionId) {
        return server(leader().id()).expireSession(sessionId);
    }

    @Override
    public synchronized void close() {
        RuntimeException failed = null;
        for (Member member : members) {
            try {
                member.stop();
            } catch (RuntimeException e) {
                failed = e;
            }
        }
        ports.forEach(PortReservation::close);
        members.forEach(member -> GrowingTokens.forget(member.options.dataDir()));
        if (Files.exists(dir)) {
            TemporaryDirectory.delete(dir);
        }
        if (failed != null) {
            throw failed;
        }
    }

    @Override
    public String toString() {
        return "EmbeddedEnsemble[" + connectString() + "]";
    }

    /** One member. Its network and disk faults persist across restarts. */
    private final class Member extends EmbeddedMember {
        private final ServerOptions options;
        private final ServerFaults faults;
        private final boolean isVoter;

        /** Null while the member is stopped. Written only under the member's monitor. */
        private volatile @Nullable BatonServer server;

        Member(ServerOptions options, ServerFaults faults, boolean isVoter) {
            this.options = options;
            this.faults = faults;
            this.isVoter = isVoter;
        }

        synchronized void start() {
            GrowingTokens.follow(options.dataDir());
            server = faults.start(options);
        }

        @Override
        public int id() {
            return Math.toIntExact(options.serverId());
        }

        @Override
        public String connectString() {
            return HOST + ":" + options.get(OptionTable.CLIENT_PORT);
        }

        @Override
        public boolean isRunning() {
            // A server whose disk fails shuts itself down.
            BatonServer started = server;
            return started != null && !started.terminated().isDone();
        }

        boolean isResponsive() {
            return isRunning() && !faults.isPaused();
        }

        @Override
        ServerFaults faults() {
            return faults;
        }

        @Override
        ServerOptions options() {
            return options;
        }

        @Override
        public void isolateFromMembers() {
            members.stream().filter(other -> other.id() != id()).forEach(other -> faults.cut(other.id(), true, true));
        }

        @Override
        public void stop() {
            shutDown(BatonServer::close);
        }

        @Override
        public void kill() {
            shutDown(BatonServer::kill);
        }

        private synchronized void shutDown(Consumer<BatonServer> action) {
            BatonServer started = server;
            server = null;
            if (started != null) {
                action.accept(started);
            }
        }

        @Override
        public void restart() {
            synchronized (this) {
                stop();
                server = Restart.onSamePort(options, faults);
            }
            if (isMajority(Member::isResponsive)) {
                awaitServing();
            }
        }

        @Override
        public void deleteData() {
            GrowingTokens.noteEpoch(options.dataDir());
            super.deleteData();
        }

        @Override
        public String toString() {
            return "member " + id() + " of " + EmbeddedEnsemble.this;
        }
    }
}
