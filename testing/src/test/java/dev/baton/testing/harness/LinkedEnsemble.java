package dev.baton.testing.harness;

import static org.awaitility.Awaitility.await;

import dev.baton.testing.FaultProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * An ensemble of servers of one kind, each in a separate process. All traffic to quorum ports goes through a {@link
 * FaultProxy}, so a test can cut a single link between a follower and its leader.
 *
 * <p>Elections use other links, which a test cannot cut.
 */
public final class LinkedEnsemble implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofSeconds(120);

    private final List<ServerUnderTest> members = new ArrayList<>();

    /** The links, indexed by connecting member and then by accepting member; null on the diagonal. */
    private final FaultProxy[][] links;

    /** A second proxy behind each link, which can hide a disconnect from the member that accepted the connection. */
    private final FaultProxy[][] farEnds;

    private LinkedEnsemble(ServerProduct kind, int size, int tickMillis, int syncLimitTicks) {
        links = new FaultProxy[size][size];
        farEnds = new FaultProxy[size][size];
        int[] quorumPorts = new int[size];
        int[] electionPorts = new int[size];
        for (int i = 0; i < size; i++) {
            quorumPorts[i] = Ports.free();
            electionPorts[i] = Ports.free();
        }
        for (int from = 0; from < size; from++) {
            ServerSettings settings = ServerSettings.forSuites()
                    .withConfig("tickTime", String.valueOf(tickMillis))
                    .withConfig("minSessionTimeout", String.valueOf(2 * tickMillis))
                    .withConfig("initLimit", "20")
                    .withConfig("syncLimit", String.valueOf(syncLimitTicks))
                    .withConfig("leaderTimeout", String.valueOf(syncLimitTicks * tickMillis));
            for (int to = 0; to < size; to++) {
                int quorumPort = quorumPorts[to];
                if (from != to) {
                    farEnds[from][to] = FaultProxy.to("127.0.0.1:" + quorumPort);
                    links[from][to] = FaultProxy.to(farEnds[from][to].connectString());
                    quorumPort = links[from][to].port();
                }
                // A Baton member advertises the host in its own entry unless it is the wildcard address. That would let
                // the others bypass the proxy.
                String host = from == to && kind == ServerProduct.BATON ? "0.0.0.0" : "127.0.0.1";
                settings = settings.withConfig("server." + (to + 1), host + ":" + quorumPort + ":" + electionPorts[to]);
            }
            writeId(settings, from + 1);
            members.add(kind.server(settings));
        }
    }

    private static void writeId(ServerSettings settings, int id) {
        try {
            Files.createDirectories(settings.dataDir());
            Files.writeString(settings.dataDir().resolve("myid"), String.valueOf(id));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Starts an ensemble and waits until all its members serve.
     *
     * @param syncLimitTicks the number of silent ticks after which a follower gives up on its leader
     */
    public static LinkedEnsemble start(ServerProduct kind, int size, int tickMillis, int syncLimitTicks) {
        LinkedEnsemble ensemble = new LinkedEnsemble(kind, size, tickMillis, syncLimitTicks);
        ensemble.members.forEach(ServerUnderTest::spawn);
        await("start of an ensemble")
                .atMost(START_LIMIT)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> ensemble.members.stream()
                        .allMatch(member -> !mode(member).isEmpty()));
        return ensemble;
    }

    public List<ServerUnderTest> members() {
        return List.copyOf(members);
    }

    public ServerUnderTest leader() {
        return members.stream()
                .filter(member -> mode(member).equals("leader"))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no leader"));
    }

    public List<ServerUnderTest> followers() {
        return members.stream()
                .filter(member -> mode(member).equals("follower"))
                .toList();
    }

    /** Returns the link between a follower and its leader. */
    public FaultProxy link(ServerUnderTest follower, ServerUnderTest leader) {
        return links[members.indexOf(follower)][members.indexOf(leader)];
    }

    /**
     * Makes the followers abandon their leader, which does not notice until {@code syncLimit} has elapsed. Returns when
     * they have elected a new one.
     */
    public void deposeLeader() {
        int leader = members.indexOf(leader());
        List<ServerUnderTest> followers = followers();
        for (ServerUnderTest follower : followers) {
            int from = members.indexOf(follower);
            farEnds[from][leader].blackHole();
            links[from][leader].refuse();
        }
        followers.forEach(follower -> links[members.indexOf(follower)][leader].cut());
        await("a second leader")
                .atMost(START_LIMIT)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> followers.stream().anyMatch(member -> mode(member).equals("leader")));
    }

    /**
     * Returns the role that a member reports, {@code leader} or {@code follower}, or an empty string while it does not
     * serve.
     */
    private static String mode(ServerUnderTest member) {
        return member.fourLetterWord("srvr")
                .lines()
                .filter(line -> line.startsWith("Mode: "))
                .map(line -> line.substring("Mode: ".length()).trim())
                .findFirst()
                .orElse("");
    }

    @Override
    public void close() {
        members.forEach(ServerUnderTest::close);
        Stream.of(links, farEnds)
                .flatMap(Stream::of)
                .flatMap(Stream::of)
                .filter(Objects::nonNull)
                .forEach(FaultProxy::close);
    }
}
