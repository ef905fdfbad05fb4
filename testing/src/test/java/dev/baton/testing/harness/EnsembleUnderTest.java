package dev.baton.testing.harness;

import static org.awaitility.Awaitility.await;

import dev.baton.testing.PeerFaultProxies;
import dev.baton.testing.PeerFaultProxies.MemberPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * An ensemble in which each member can be either kind of server. Member ids start at 1, in argument order. Among
 * members with equal histories, the one with the highest id becomes the leader.
 *
 * <p>A member keeps its ports and its directory across restarts, and when a test {@linkplain #replace replaces} it with
 * the other kind of server.
 */
public final class EnsembleUnderTest implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    /** A member's server product and role. */
    public enum Part {
        APACHE(ServerProduct.APACHE, false),
        BATON(ServerProduct.BATON, false),
        APACHE_OBSERVER(ServerProduct.APACHE, true),
        BATON_OBSERVER(ServerProduct.BATON, true);

        private final ServerProduct kind;
        private final boolean observer;

        Part(ServerProduct kind, boolean observer) {
            this.kind = kind;
            this.observer = observer;
        }

        /** Returns a voter of this kind. */
        public static Part of(ServerProduct kind) {
            return kind == ServerProduct.BATON ? BATON : APACHE;
        }
    }

    private final List<Part> parts;
    private final List<Integer> clientPorts = new ArrayList<>();
    private final UnaryOperator<ServerSettings> change;
    private final List<ServerUnderTest> servers = new ArrayList<>();
    private final List<ServerSettings> settings = new ArrayList<>();

    /** The ports on which each member listens for its peers. */
    private final List<MemberPorts> ports = new ArrayList<>();

    /** The members that {@link #freeze} has paused. */
    private final Set<Integer> frozen = new TreeSet<>();

    private final @Nullable PeerFaultProxies links;

    /** The host names that the members use for each other, or null if they use addresses. */
    private final @Nullable HostNames names;

    /** The networks between the members, or null if all of them use the loopback address. */
    private final @Nullable TwoNetworks networks;

    private EnsembleUnderTest(
            List<Part> parts, UnaryOperator<ServerSettings> change, boolean proxied, @Nullable HostNames names) {
        this(parts, change, proxied, names, null);
    }

    private EnsembleUnderTest(
            List<Part> parts,
            UnaryOperator<ServerSettings> change,
            boolean proxied,
            @Nullable HostNames names,
            @Nullable TwoNetworks networks) {
        this.networks = networks;
        this.parts = new ArrayList<>(parts);
        this.change = change;
        this.names = names;
        parts.forEach(part -> addPorts());
        links = proxied ? PeerFaultProxies.between(ports) : null;
        parts.forEach(this::addServer);
    }

    private void addPorts() {
        clientPorts.add(Ports.free());
        ports.add(new MemberPorts(Ports.free(), Ports.free()));
    }

    private void addServer(Part part) {
        int self = servers.size() + 1;
        ServerSettings own = change.apply(
                ServerSettings.forSuites().withConfig("initLimit", "40").withConfig("syncLimit", "8"));
        boolean dynamic = "true".equals(own.config().get("reconfigEnabled"));
        for (int id = 1; id <= ports.size(); id++) {
            own = own.withConfig("server." + id, dynamic ? dynamicEntry(id) : entry(self, id));
        }
        if (part.observer) {
            own = own.withConfig("peerType", "observer");
        }
        if (names != null) {
            own = names.usedBy(self, own);
        }
        settings.add(own);
        servers.add(new ServerUnderTest(part.kind, own, clientPorts.get(self - 1)));
        if (networks != null) {
            member(self).runElsewhere(networks.launcher(self), networks.clientHost(self));
        }
        writeId(own, self);
    }

    private String entry(int viewer, int member) {
        return address(viewer, member) + (parts.get(member - 1).observer ? ":observer" : ":participant");
    }

    private String dynamicEntry(int id) {
        return entry(id, id) + ";" + (networks == null ? "127.0.0.1" : networks.clientHost(id)) + ":"
                + clientPorts.get(id - 1);
    }

    /** Returns the entry that a reconfiguration needs to add this member. */
    public String joining(int id) {
        return "server." + id + "=" + dynamicEntry(id);
    }

    /**
     * Starts an additional member, waits until it serves, and returns its id. The new member's configuration lists all
     * members, but the others do not know it yet.
     */
    public int join(Part part) {
        parts.add(part);
        addPorts();
        addServer(part);
        int id = servers.size();
        member(id).spawn();
        awaitServing();
        return id;
    }

    /**
     * Returns a second server with the same id as a member, as if {@code myid} were misconfigured. It has its own ports
     * and an empty directory. The test must start and close it.
     */
    public ServerUnderTest duplicateOf(int id) {
        ServerSettings own = change.apply(ServerSettings.forSuites());
        for (int listed = 1; listed <= size(); listed++) {
            own = own.withConfig("server." + listed, entry(id, listed));
        }
        own = own.withConfig("server." + id, "0.0.0.0:" + Ports.free() + ":" + Ports.free() + ":participant");
        writeId(own, id);
        return new ServerUnderTest(ServerProduct.BATON, own, Ports.free());
    }

    /** Adds members that list everyone but are not yet listed by the others. The test must start them. */
    public void add(Part... added) {
        for (Part part : added) {
            parts.add(part);
            addPorts();
        }
        for (Part part : added) {
            addServer(part);
        }
    }

    /** Replaces the list of members in the configuration file of a stopped member. */
    public void list(int id, List<Integer> members) {
        ServerSettings changed = settings.get(id - 1);
        for (int listed = 1; listed <= size(); listed++) {
            changed = members.contains(listed)
                    ? changed.withConfig("server." + listed, entry(id, listed))
                    : changed.withoutConfig("server." + listed);
        }
        settings.set(id - 1, changed);
        servers.set(id - 1, member(id).with(changed));
    }

    /** Changes the settings of a stopped member. */
    public void configure(int id, UnaryOperator<ServerSettings> changes) {
        settings.set(id - 1, changes.apply(settings.get(id - 1)));
        servers.set(id - 1, member(id).with(settings.get(id - 1)));
    }

    /**
     * Chooses new ports for a member, and expects it there from now on. Returns the entry that a reconfiguration needs
     * to move the member.
     */
    public String move(int id) {
        clientPorts.set(id - 1, Ports.free());
        ports.set(id - 1, new MemberPorts(Ports.free(), Ports.free()));
        member(id).movedTo(clientPorts.get(id - 1));
        return joining(id);
    }

    /**
     * Returns the address that one member uses for another. With proxies, an Apache ZooKeeper server is given an unused
     * election port for each member with a higher id. It would connect only to ask that member to connect back to its
     * real port, bypassing the proxies.
     */
    private String address(int viewer, int member) {
        if (networks != null) {
            return TwoNetworks.addresses(member);
        }
        MemberPorts direct = ports.get(member - 1);
        if (names != null) {
            return HostNames.nameOf(member) + ":" + direct.quorum() + ":" + direct.election();
        }
        if (links == null || viewer == member) {
            // A Baton member advertises the host in its own entry unless it is the wildcard address. That would let the
            // others bypass the proxies.
            boolean hidden = links != null && parts.get(viewer - 1).kind == ServerProduct.BATON;
            return (hidden ? "0.0.0.0:" : "127.0.0.1:") + direct.quorum() + ":" + direct.election();
        }
        boolean reached = viewer > member || parts.get(viewer - 1).kind == ServerProduct.BATON;
        int election = reached ? links.electionPort(viewer, member) : Ports.free();
        return "127.0.0.1:" + links.quorumPort(viewer, member) + ":" + election;
    }

    /** Returns an unstarted ensemble with the default test settings. */
    public static EnsembleUnderTest of(Part... parts) {
        return new EnsembleUnderTest(List.of(parts), settings -> settings, false, null);
    }

    /** Returns an ensemble that permits reconfiguration. The test must start it. */
    public static EnsembleUnderTest reconfigurable(List<Part> parts) {
        return new EnsembleUnderTest(parts, settings -> settings.withConfig("reconfigEnabled", "true"), false, null);
    }

    /** Like {@link #of(Part...)}, but with modified settings. */
    public static EnsembleUnderTest of(List<Part> parts, UnaryOperator<ServerSettings> change) {
        return new EnsembleUnderTest(parts, change, false, null);
    }

    /** Like {@link #of(List, UnaryOperator)}, but with a proxy on each link between members. */
    public static EnsembleUnderTest proxied(List<Part> parts, UnaryOperator<ServerSettings> change) {
        return new EnsembleUnderTest(parts, change, true, null);
    }

    /** Like {@link #of(List, UnaryOperator)}, but the members find each other by host {@link #names}. */
    public static EnsembleUnderTest named(List<Part> parts, UnaryOperator<ServerSettings> change) {
        return new EnsembleUnderTest(parts, change, false, new HostNames(parts.size()));
    }

    /** Like {@link #of(List, UnaryOperator)}, but each process is attached to two {@link #networks}. */
    public static EnsembleUnderTest inTwoNetworks(List<Part> parts, UnaryOperator<ServerSettings> change) {
        UnaryOperator<ServerSettings> several = settings ->
                change.apply(settings.inOwnProcess().withProperty("zookeeper.multiAddress.enabled", "true"));
        return new EnsembleUnderTest(parts, several, false, null, new TwoNetworks(parts.size()));
    }

    /** Returns the networks of an ensemble {@link #inTwoNetworks}. */
    public TwoNetworks networks() {
        return Objects.requireNonNull(networks, "not an ensemble in two networks");
    }

    /** Returns the host names of a {@link #named} ensemble. */
    public HostNames names() {
        return Objects.requireNonNull(names, "not a named ensemble");
    }

    /** Returns the links between the members of a {@link #proxied} ensemble. */
    public PeerFaultProxies links() {
        return Objects.requireNonNull(links, "not a proxied ensemble");
    }

    private static void writeId(ServerSettings settings, int id) {
        try {
            Files.createDirectories(settings.dataDir());
            Files.writeString(settings.dataDir().resolve("myid"), String.valueOf(id));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts all members and waits until all of them serve. */
    public EnsembleUnderTest start() {
        servers.forEach(ServerUnderTest::spawn);
        await("start of " + this)
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> running().size() < size() || servers.stream().allMatch(ServerUnderTest::serves));
        servers.stream().filter(server -> !server.alive()).findFirst().ifPresent(server -> {
            throw new IllegalStateException(server + " ended at its start:\n" + server.log());
        });
        awaitServing();
        return this;
    }

    /**
     * Waits until all running members serve, one of them as the leader. Stopped and frozen members do not count.
     *
     * @throws IllegalStateException if this takes too long; the message includes the members' output
     */
    public void awaitServing() {
        try {
            await("service of " + this)
                    .atMost(LIMIT)
                    .pollInterval(Duration.ofMillis(50))
                    .until(() -> running().stream().allMatch(ServerUnderTest::serves)
                            && withMode("leader").size() == 1);
        } catch (ConditionTimeoutException e) {
            StringBuilder logs = new StringBuilder();
            servers.forEach(
                    server -> logs.append("\n---- ").append(server).append('\n').append(server.log()));
            throw new IllegalStateException(e.getMessage() + logs, e);
        }
    }

    public int size() {
        return servers.size();
    }

    /** Returns the member with this id. */
    public ServerUnderTest member(int id) {
        return servers.get(id - 1);
    }

    /** Returns the members that have started and are not frozen. */
    public List<ServerUnderTest> running() {
        List<ServerUnderTest> running = new ArrayList<>();
        for (int id = 1; id <= servers.size(); id++) {
            if (runs(id)) {
                running.add(member(id));
            }
        }
        return running;
    }

    private boolean runs(int id) {
        return member(id).alive() && !frozen.contains(id);
    }

    /** Returns the id of the member that reports being the leader. */
    public Optional<Integer> leader() {
        return withMode("leader").stream().findFirst();
    }

    private List<Integer> withMode(String mode) {
        List<Integer> ids = new ArrayList<>();
        for (int id = 1; id <= servers.size(); id++) {
            if (runs(id) && mode(id).equals(mode)) {
                ids.add(id);
            }
        }
        return ids;
    }

    /** Returns the id of a voter that reports being a follower. */
    public Optional<Integer> follower() {
        return withMode("follower").stream().findFirst();
    }

    /** Returns the role that a member reports, or an empty string if it does not serve. */
    public String mode(int id) {
        return member(id)
                .fourLetterWord("srvr")
                .lines()
                .filter(line -> line.startsWith("Mode: "))
                .map(line -> line.substring("Mode: ".length()).trim())
                .findFirst()
                .orElse("");
    }

    /** Returns the connect string with all members. */
    public String connectString() {
        return String.join(
                ",", servers.stream().map(ServerUnderTest::connectString).toList());
    }

    /** Kills a member, as in a crash. */
    public void kill(int id) {
        member(id).kill();
        frozen.remove(id);
    }

    /** Restarts a killed member, and waits until all members serve. */
    public void restart(int id) {
        member(id).spawn();
        awaitServing();
    }

    /** Suspends a member, as SIGSTOP does. Its connections stay open, so the other members are not notified. */
    public void freeze(int id) {
        member(id).pause();
        frozen.add(id);
    }

    /** Resumes a frozen member. */
    public void thaw(int id) {
        member(id).resume();
        frozen.remove(id);
    }

    /** Replaces a stopped member with another kind of server that uses the same directory and ports. */
    public void replace(int id, ServerProduct kind) {
        servers.set(id - 1, member(id).as(kind));
    }

    /** Deletes all data of a stopped member except its id. */
    public void wipe(int id) {
        ServerUnderTest.deleteTree(settings.get(id - 1).dataDir());
        writeId(settings.get(id - 1), id);
    }

    /** Returns whether a member's log shows that it synchronized with its leader in the given way. */
    public boolean wasSynchronized(int id, String by) {
        String log = member(id).log();
        if (member(id).kind() == ServerProduct.BATON) {
            return log.contains("by=" + by);
        }
        return switch (by) {
            case "SNAP" -> log.contains("Getting a snapshot from leader");
            case "TRUNC" -> log.contains("Truncating log to get in sync with the leader");
            default -> log.contains("Getting a diff from the leader");
        };
    }

    @Override
    public void close() {
        servers.forEach(ServerUnderTest::close);
        if (links != null) {
            links.close();
        }
        if (names != null) {
            names.close();
        }
        if (networks != null) {
            networks.close();
        }
    }

    @Override
    public String toString() {
        return "ensemble of " + parts;
    }
}
