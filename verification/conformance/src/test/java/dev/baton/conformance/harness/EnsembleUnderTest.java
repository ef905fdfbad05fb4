package dev.baton.conformance.harness;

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
 * An ensemble. Each member can be a server of either kind. The numbers of the members start at 1, in the
 * order of the arguments. Among members with equal histories, the one with the largest number becomes the leader.
 *
 * <p>A member keeps its ports and its directory when it stops and starts. It also keeps them when a test {@linkplain
 * #replace replaces} it by a server of the other kind.
 */
public final class EnsembleUnderTest implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    /** The kind and the role of a member. */
    public enum Part {
        APACHE(ServerKind.APACHE, false),
        BATON(ServerKind.BATON, false),
        APACHE_OBSERVER(ServerKind.APACHE, true),
        BATON_OBSERVER(ServerKind.BATON, true);

        private final ServerKind kind;
        private final boolean observer;

        Part(ServerKind kind, boolean observer) {
            this.kind = kind;
            this.observer = observer;
        }

        /** Returns a voter of this kind. */
        public static Part of(ServerKind kind) {
            return kind == ServerKind.BATON ? BATON : APACHE;
        }
    }

    private final List<Part> parts;
    private final List<Integer> clientPorts = new ArrayList<>();
    private final UnaryOperator<ServerSettings> change;
    private final List<ServerUnderTest> servers = new ArrayList<>();
    private final List<ServerSettings> settings = new ArrayList<>();

    /** The ports at which each member accepts connections of the other members. */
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
     * Starts one more member and returns its number when it serves. The configuration of the new member names all
     * members; the others do not know it yet.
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
     * Returns another server with the number of a member, as after a mistake in the file {@code myid}. It has separate
     * ports and an empty directory. The test must start and close it.
     */
    public ServerUnderTest duplicateOf(int id) {
        ServerSettings own = change.apply(ServerSettings.forSuites());
        for (int listed = 1; listed <= size(); listed++) {
            own = own.withConfig("server." + listed, entry(id, listed));
        }
        own = own.withConfig("server." + id, "0.0.0.0:" + Ports.free() + ":" + Ports.free() + ":participant");
        writeId(own, id);
        return new ServerUnderTest(ServerKind.BATON, own, Ports.free());
    }

    /** Adds members whose lists name all members. The others do not list them yet. The test must start them. */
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
     * Returns the address at which one member finds another. With proxies, an Apache server gets a closed election port
     * for members with larger numbers, since it would only ask them to connect back.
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
            // Baton's members tell each other the host in their own entry, unless it is the wildcard address. The
            // others
            // would then use a way around the proxies.
            boolean hidden = links != null && parts.get(viewer - 1).kind == ServerKind.BATON;
            return (hidden ? "0.0.0.0:" : "127.0.0.1:") + direct.quorum() + ":" + direct.election();
        }
        boolean reached = viewer > member || parts.get(viewer - 1).kind == ServerKind.BATON;
        int election = reached ? links.electionPort(viewer, member) : Ports.free();
        return "127.0.0.1:" + links.quorumPort(viewer, member) + ":" + election;
    }

    /** Returns an ensemble with the settings of the suites. The test must start it. */
    public static EnsembleUnderTest of(Part... parts) {
        return new EnsembleUnderTest(List.of(parts), settings -> settings, false, null);
    }

    /** Returns an ensemble that permits reconfiguration. The test must start it. */
    public static EnsembleUnderTest reconfigurable(List<Part> parts) {
        return new EnsembleUnderTest(parts, settings -> settings.withConfig("reconfigEnabled", "true"), false, null);
    }

    /** Does the same as {@link #of(Part...)} with other settings. */
    public static EnsembleUnderTest of(List<Part> parts, UnaryOperator<ServerSettings> change) {
        return new EnsembleUnderTest(parts, change, false, null);
    }

    /** Does the same as {@link #of(List, UnaryOperator)}, with a proxy in each link between members. */
    public static EnsembleUnderTest proxied(List<Part> parts, UnaryOperator<ServerSettings> change) {
        return new EnsembleUnderTest(parts, change, true, null);
    }

    /** Does the same as {@link #of(List, UnaryOperator)} with members that find each other by {@link #names}. */
    public static EnsembleUnderTest named(List<Part> parts, UnaryOperator<ServerSettings> change) {
        return new EnsembleUnderTest(parts, change, false, new HostNames(parts.size()));
    }

    /** Does the same as {@link #of(List, UnaryOperator)} with processes that have two {@link #networks} each. */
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

    /** Starts all members and returns when all of them serve. */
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
     * Returns when all running members serve, one of them as the leader. Stopped and frozen members do not count.
     *
     * @throws IllegalStateException if this takes too long; the message has the output of the members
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

    /** Returns the member with this number. */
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

    /** Returns the number of the member that reports that it leads. */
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

    /** Returns the number of a voter that reports that it follows. */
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

    /** Ends a member as a crash does. */
    public void kill(int id) {
        member(id).kill();
        frozen.remove(id);
    }

    /** Starts a killed member, and returns when all members serve. */
    public void restart(int id) {
        member(id).spawn();
        awaitServing();
    }

    /** Lets a member do nothing, as SIGSTOP does. Its connections stay open, so no other member gets a notice. */
    public void freeze(int id) {
        member(id).pause();
        frozen.add(id);
    }

    /** Lets a frozen member continue. */
    public void thaw(int id) {
        member(id).resume();
        frozen.remove(id);
    }

    /** Replaces a stopped member by a server of another kind, with the same directory and ports. */
    public void replace(int id, ServerKind kind) {
        servers.set(id - 1, member(id).as(kind));
    }

    /** Deletes the data of a stopped member, except its number. */
    public void wipe(int id) {
        ServerUnderTest.deleteTree(settings.get(id - 1).dataDir());
        writeId(settings.get(id - 1), id);
    }

    /** Returns whether the log of a member says that it synchronised with its leader in this way. */
    public boolean wasSynchronised(int id, String by) {
        String log = member(id).log();
        if (member(id).kind() == ServerKind.BATON) {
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
