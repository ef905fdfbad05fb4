package dev.baton.benchmarks.server;

import dev.baton.benchmarks.load.LoadFailedException;
import dev.baton.testing.PeerFaultProxies;
import dev.baton.testing.PeerFaultProxies.MemberPorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An ensemble of server processes of one kind. Both kinds use the same settings: 500 ms ticks, an initLimit of 20 and a
 * syncLimit of 4. Baton's members also share a session secret. Not thread-safe.
 */
public final class EnsembleProcesses implements Deployment {

    private static final String SECRET = "sessionSecret=of the benchmarks";
    private static final List<String> DEFAULT_LIMITS = List.of("tickTime=2000", "initLimit=10", "syncLimit=5");
    private static final long SERVES_WITHIN_NANOS = TimeUnit.SECONDS.toNanos(120);
    private static final long PAUSE_NANOS = 20_000_000;

    private final ServerKind kind;
    private final IntFunction<List<String>> configurations;
    private final List<ServerProcess> members = new ArrayList<>();
    private final List<Integer> portsLeaderFirst = new ArrayList<>();
    private final @Nullable PeerFaultProxies links;

    private EnsembleProcesses(
            ServerKind kind, IntFunction<List<String>> configurations, @Nullable PeerFaultProxies links) {
        this.kind = kind;
        this.configurations = configurations;
        this.links = links;
    }

    /**
     * Starts the members on empty data directories. Does not wait for them to serve.
     *
     * @param proxied whether the {@link #links()} between the members are proxies
     */
    public static EnsembleProcesses start(ServerKind kind, ServerOptions options, int size, boolean proxied)
            throws IOException {
        return start(kind, options, size, proxied, List.of());
    }

    /** Starts the members with additional lines in each zoo.cfg. */
    public static EnsembleProcesses start(
            ServerKind kind, ServerOptions options, int size, boolean proxied, List<String> settings)
            throws IOException {
        var ports = new ArrayList<MemberPorts>();
        for (int i = 0; i < size; i++) {
            ports.add(new MemberPorts(Ports.free(), Ports.free()));
        }
        PeerFaultProxies links = proxied ? PeerFaultProxies.between(ports) : null;
        var configurations = new ArrayList<List<String>>();
        for (int id = 1; id <= size; id++) {
            var lines = new ArrayList<>(configuration(kind, id, ports, links));
            lines.addAll(settings);
            configurations.add(lines);
        }
        var ensemble = new EnsembleProcesses(kind, id -> configurations.get(id - 1), links);
        ensemble.growTo(size, options);
        return ensemble;
    }

    /** Starts the members with the timeouts of the sample configuration, and no other settings. */
    public static EnsembleProcesses withDefaults(ServerKind kind, ServerOptions options, int size) throws IOException {
        return withDefaults(kind, options, size, id -> List.of());
    }

    /** Starts the members with the timeouts of the sample configuration, and with further lines for each id. */
    public static EnsembleProcesses withDefaults(
            ServerKind kind, ServerOptions options, int size, IntFunction<List<String>> settings) throws IOException {
        var lines = new ArrayList<>(DEFAULT_LIMITS);
        for (int id = 1; id <= size; id++) {
            lines.add("server.%d=127.0.0.1:%d:%d".formatted(id, Ports.free(), Ports.free()));
        }
        var ensemble = new EnsembleProcesses(
                kind,
                id -> Stream.concat(lines.stream(), settings.apply(id).stream()).toList(),
                null);
        ensemble.growTo(size, options);
        return ensemble;
    }

    /** Starts configured members in id order until {@code size} of them are running. */
    private void growTo(int size, ServerOptions options) throws IOException {
        try {
            for (int id = members.size() + 1; id <= size; id++) {
                members.add(ServerProcess.start(kind, options, Ports.free(), id, configurations.apply(id)));
            }
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private static List<String> configuration(
            ServerKind kind, int id, List<MemberPorts> ports, @Nullable PeerFaultProxies links) {
        var lines = new ArrayList<>(List.of("tickTime=500", "initLimit=20", "syncLimit=4"));
        if (kind != ServerKind.APACHE) {
            lines.add(SECRET);
        }
        for (int other = 1; other <= ports.size(); other++) {
            MemberPorts direct = ports.get(other - 1);
            int quorum = direct.quorum();
            int election = direct.election();
            if (links != null && id != other) {
                quorum = links.quorumPort(id, other);
                // An Apache server connects to a peer with a higher ID only to ask it to connect back, and that
                // connection would bypass the proxies. Give the server an unused port for such a peer, so that the
                // request never arrives.
                boolean arrives = id > other || kind != ServerKind.APACHE;
                election = arrives ? links.electionPort(id, other) : Ports.free();
            }
            // A Baton member advertises the host in its own entry, which would let the others bypass the proxies.
            boolean hidden = links != null && id == other && kind != ServerKind.APACHE;
            lines.add("server." + other + "=" + (hidden ? "0.0.0.0:" : "127.0.0.1:") + quorum + ":" + election);
        }
        return lines;
    }

    /**
     * Waits until all members reply to a request in a new session, and one of them reports that it leads.
     *
     * @throws LoadFailedException if that takes too long, or if a process has exited
     */
    public void awaitServing(byte[] firstRequest) {
        members.forEach(member -> member.awaitServing(firstRequest));
        long start = System.nanoTime();
        while (members.stream().filter(member -> member.mode().equals("leader")).count() != 1) {
            if (System.nanoTime() - start > SERVES_WITHIN_NANOS) {
                throw new LoadFailedException("the " + kind.label() + " ensemble has no leader" + logTail());
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        int leader = leader();
        portsLeaderFirst.clear();
        for (int i = 0; i < members.size(); i++) {
            portsLeaderFirst.add(members.get((leader - 1 + i) % members.size()).port());
        }
    }

    /** Returns the id of the member that reports being the leader. */
    public int leader() {
        for (int id = 1; id <= members.size(); id++) {
            if (members.get(id - 1).mode().equals("leader")) {
                return id;
            }
        }
        throw new LoadFailedException("the " + kind.label() + " ensemble has no leader" + logTail());
    }

    public ServerProcess member(int id) {
        return members.get(id - 1);
    }

    /** Lets a member die silently. */
    public PowerCut cutPower(int id) throws IOException, InterruptedException {
        String[] entry = configurations.apply(id).stream()
                .filter(line -> line.startsWith("server." + id + "="))
                .findFirst()
                .orElseThrow()
                .split(":");
        return new PowerCut(
                member(id), List.of(member(id).port(), Integer.parseInt(entry[1]), Integer.parseInt(entry[2])));
    }

    public int size() {
        return members.size();
    }

    /** Returns the proxies between the members. The ensemble must have been started with them. */
    public PeerFaultProxies links() {
        if (links == null) {
            throw new IllegalStateException("the ensemble was started without proxies");
        }
        return links;
    }

    @Override
    public ServerKind kind() {
        return kind;
    }

    @Override
    public int port(int lane) {
        return portsLeaderFirst.get(lane % portsLeaderFirst.size());
    }

    @Override
    public List<ServerProcess> processes() {
        return List.copyOf(members);
    }

    @Override
    public String logTail() {
        var all = new StringBuilder();
        members.forEach(member -> all.append(member.logTail()));
        return all.toString();
    }

    @Override
    public long cpuNanos() {
        return members.stream().mapToLong(ServerProcess::cpuNanos).sum();
    }

    @Override
    public long writtenBytes() {
        return members.stream().mapToLong(ServerProcess::writtenBytes).sum();
    }

    @Override
    public void close() {
        members.forEach(ServerProcess::close);
        if (links != null) {
            links.close();
        }
    }
}
