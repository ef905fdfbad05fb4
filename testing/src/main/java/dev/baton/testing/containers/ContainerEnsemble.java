package dev.baton.testing.containers;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.internal.Durations;
import dev.baton.server.DataDirectories;
import dev.baton.testing.EnsembleProxy.Port;
import dev.baton.testing.TestEnsemble;
import dev.baton.testing.TestMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.testcontainers.containers.Network;
import org.testcontainers.lifecycle.Startable;
import org.testcontainers.lifecycle.Startables;
import org.testcontainers.utility.DockerImageName;

/**
 * An ensemble of servers with one container per member. This class is not thread-safe.
 *
 * <p>An additional proxy container forwards all connections, both between members and from clients, and injects network
 * and disk faults. The client addresses never change. Each member keeps its data in memory, up to 256 MiB.
 *
 * @param <SELF> the type of the ensemble, for method chaining
 */
public abstract class ContainerEnsemble<SELF extends ContainerEnsemble<SELF>> implements Startable, TestEnsemble {
    private static final int MEMBERS_MAX = 9;
    private static final int MEMBER_NETWORK = 0;
    private static final int CLIENT_NETWORK = 1;
    private static final int MEMBERS = 3;
    private static final Duration SERVING_LIMIT = Duration.ofMinutes(1);
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Map<String, String> environment = new TreeMap<>(Map.of(
            "ZOO_TICK_TIME", "500",
            "ZOO_INIT_LIMIT", "20",
            "ZOO_SYNC_LIMIT", "6",
            "ZOO_MAX_CLIENT_CNXNS", "0",
            "ZOO_ADMINSERVER_ENABLED", "false",
            "ZOO_4LW_COMMANDS_WHITELIST", "*",
            "ZK_SERVER_HEAP", "256"));

    /** Members must listen on all interfaces, because the address in their own entry is the proxy's. */
    private final List<String> options =
            new ArrayList<>(List.of("quorumListenOnAllIPs=true", "maxSessionTimeout=60000"));

    private final Map<Integer, DockerImageName> otherImages = new TreeMap<>();
    private final List<ContainerMember> members = new ArrayList<>();
    private final List<Network> networks = new ArrayList<>();
    private final List<MemberVolume> disks = new ArrayList<>();
    private int memberCount = MEMBERS;
    private @Nullable ProxyContainer proxy;
    private boolean growingTokens;

    ContainerEnsemble() {}

    /** Returns the default image for members. The first call may build it. */
    abstract DockerImageName image();

    /** Returns an image whose Java can run the classes of this kit. */
    DockerImageName proxyImage() {
        return image();
    }

    abstract SELF self();

    /** Sets the number of members, from 1 to 9. The default is 3. */
    public SELF withMembers(int count) {
        if (count < 1 || count > MEMBERS_MAX) {
            throw new IllegalArgumentException(
                    "member count is " + count + "; it must be between 1 and " + MEMBERS_MAX);
        }
        memberCount = count;
        return self();
    }

    /**
     * Runs one member from a different image, for example to mix Baton and Apache ZooKeeper in one ensemble. The image
     * must support the environment variables of the official ZooKeeper image.
     *
     * @param member the member's id, starting at 1
     */
    public SELF withMemberImage(int member, String image) {
        otherImages.put(member, DockerImageName.parse(image));
        return self();
    }

    /** Sets an environment variable for all members, for example {@code ZOO_TICK_TIME}. */
    public SELF withEnv(String name, String value) {
        environment.put(name, value);
        return self();
    }

    /** Adds a line to the configuration file of all members. */
    public SELF withOption(String key, String value) {
        options.add(ServerContainer.optionLine(key, value));
        return self();
    }

    /**
     * Makes this ensemble issue fencing tokens that are larger than those of earlier test servers, and smaller than
     * those of later ones.
     */
    final SELF withGrowingTokens() {
        growingTokens = true;
        return self();
    }

    /**
     * Starts all members in parallel and waits until they are serving clients under one leader. Has no effect if the
     * ensemble is already running.
     *
     * @throws IllegalStateException if containers cannot be started, or if the members are not serving within two
     *     minutes
     */
    @Override
    public void start() {
        if (proxy != null) {
            return;
        }
        DockerEngine.check();
        try {
            networks.add(Network.newNetwork());
            networks.add(Network.newNetwork());
            ids().forEach(id -> disks.add(MemberVolume.create()));
            proxy = new ProxyContainer(proxyImage(), disks, networks.get(MEMBER_NETWORK), networks.get(CLIENT_NETWORK));
            proxy.start();
            if (growingTokens) {
                proxy.initializeDisks();
            }
            ids().forEach(id -> members.add(new ContainerMember(id, this, newMember(id))));
            Startables.deepStart(members.stream().map(ContainerMember::container))
                    .join();
            proxy.awaitReady();
            awaitServing(START_LIMIT);
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private Stream<Integer> ids() {
        return IntStream.rangeClosed(1, memberCount).boxed();
    }

    private DockerImageName imageOf(int id) {
        DockerImageName other = otherImages.get(id);
        return other == null ? image() : other;
    }

    private MemberContainer newMember(int id) {
        String servers = ids().map(member -> "server." + member + "=" + ProxyContainer.HOST_NAME + ":"
                        + Port.LEARNERS.of(member) + ":" + Port.ELECTIONS.of(member) + ";"
                        + ServerContainer.CLIENT_PORT)
                .collect(Collectors.joining(" "));
        return new MemberContainer(id, imageOf(id), proxy(), networks.get(MEMBER_NETWORK), disks.get(id - 1))
                .withEnv("ZOO_SERVERS", servers)
                .withEnv("ZOO_CFG_EXTRA", String.join(" ", options))
                .withEnv(environment);
    }

    final ProxyContainer proxy() {
        if (proxy == null) {
            throw new IllegalStateException("the ensemble is not running. Call start() first.");
        }
        return proxy;
    }

    @Override
    public String connectString() {
        return ids().map(proxy()::connectString).collect(Collectors.joining(","));
    }

    /** Returns the network for clients in containers. */
    @CheckReturnValue
    public Network getNetwork() {
        proxy();
        return networks.get(CLIENT_NETWORK);
    }

    /** Returns the connect string for clients in containers attached to {@link #getNetwork}. */
    public String getInternalConnectString() {
        return ids().map(id -> ProxyContainer.HOST_NAME + ":" + Port.CLIENTS.of(id))
                .collect(Collectors.joining(","));
    }

    @Override
    public List<? extends TestMember> members() {
        return List.copyOf(members);
    }

    /**
     * Returns a member's container, for example to execute a command in it.
     *
     * @param member the member's id, starting at 1
     */
    @CheckReturnValue
    public ServerContainer<?> container(int member) {
        return members.get(member(member).id() - 1).container();
    }

    /** The response of a running, unpaused member. */
    private record Answer(ContainerMember member, SrvrAnswer srvr) {}

    private List<Answer> answers() {
        List<Answer> answers = members.stream()
                .filter(ContainerMember::isActive)
                .map(member -> new Answer(member, member.srvr().orElse(SrvrAnswer.NONE)))
                .toList();
        if (growingTokens) {
            answers.forEach(answer -> DataDirectories.noteEpoch(answer.srvr().epoch()));
        }
        return answers;
    }

    /**
     * Returns the leader with the newest epoch, because an isolated leader takes a while to notice that it has been
     * replaced.
     */
    private static Optional<Answer> newestLeader(List<Answer> answers) {
        return answers.stream()
                .filter(answer -> answer.srvr().leads())
                .max(Comparator.comparingLong(answer -> answer.srvr().epoch()));
    }

    @Override
    public TestMember leader() {
        return newestLeader(answers())
                .orElseThrow(() -> new IllegalStateException("the ensemble currently has no leader"))
                .member();
    }

    /** Returns whether a member can exchange messages with a majority, including itself. */
    final boolean reachesMajority(int id) {
        return isMajority(members.stream()
                .filter(other -> other.isActive() && proxy().connects(id, other.id()))
                .count());
    }

    private boolean isMajority(long count) {
        return 2 * count > memberCount;
    }

    @Override
    public void awaitServing() {
        awaitServing(SERVING_LIMIT);
    }

    private void awaitServing(Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!servesTogether()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException("the members are not serving clients under one leader after "
                        + Durations.format(limit) + ". Their states: " + states());
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("interrupted while waiting for the ensemble");
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private boolean servesTogether() {
        List<Answer> answers = answers();
        return newestLeader(answers)
                .map(leader -> answers.stream()
                        .filter(answer -> proxy().connects(
                                        leader.member().id(), answer.member().id()))
                        .toList())
                .filter(group -> isMajority(group.size()))
                .filter(group -> group.stream().allMatch(answer -> answer.srvr().serves()))
                .filter(group ->
                        group.stream().filter(answer -> answer.srvr().leads()).count() == 1)
                .isPresent();
    }

    private Map<Integer, String> states() {
        Map<Integer, String> states = new TreeMap<>();
        for (ContainerMember member : members) {
            String answer = member.srvr().map(SrvrAnswer::text).orElse("no answer");
            states.put(member.id(), member.isActive() ? answer.strip() : "not running");
        }
        return states;
    }

    @Override
    public boolean expireSession(long sessionId) {
        return members.get(leader().id() - 1).container().expireSession(sessionId);
    }

    @Override
    public void heal() {
        members.forEach(ContainerMember::heal);
    }

    /** Deletes all containers, networks and data. */
    @Override
    public void stop() {
        close();
    }

    @Override
    public void close() {
        if (growingTokens) {
            noteLastEpoch();
        }
        members.parallelStream().forEach(member -> member.container().stop());
        members.clear();
        if (proxy != null) {
            proxy.stop();
            proxy = null;
        }
        networks.forEach(Network::close);
        networks.clear();
        disks.forEach(MemberVolume::close);
        disks.clear();
    }

    private void noteLastEpoch() {
        try {
            answers();
        } catch (RuntimeException e) {
            // The containers must be removed even if they cannot be queried, for example after a failed start.
            LoggerFactory.getLogger(ContainerEnsemble.class).debug("cannot read the last epoch of {}", this, e);
        }
    }

    @Override
    public String toString() {
        return getClass().getSimpleName() + "[" + memberCount + " members]";
    }
}
