package dev.baton.conformance.harness;

import static org.awaitility.Awaitility.await;

import dev.baton.testing.FaultProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * An ensemble of servers of one kind, each in a separate process. All traffic to quorum ports goes through a {@link
 * FaultProxy}, so a test can cut a single link between a follower and its leader.
 *
 * <p>Elections use other links, which a test cannot cut.
 */
public final class LinkedEnsemble implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofSeconds(120);

    private final List<ServerUnderTest> members = new ArrayList<>();

    /** The links, by the connecting member and then by the other member; null on the diagonal. */
    private final FaultProxy[][] links;

    private LinkedEnsemble(ServerKind kind, int size, int tickMillis, int syncLimitTicks) {
        links = new FaultProxy[size][size];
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
                    .withConfig("syncLimit", String.valueOf(syncLimitTicks));
            for (int to = 0; to < size; to++) {
                int quorumPort = quorumPorts[to];
                if (from != to) {
                    links[from][to] = FaultProxy.to("127.0.0.1:" + quorumPort);
                    quorumPort = links[from][to].port();
                }
                // Baton's members tell each other the host in their own entry, unless it is the wildcard address. The
                // others
                // would then use a way around the proxy.
                String host = from == to && kind == ServerKind.BATON ? "0.0.0.0" : "127.0.0.1";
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
     * Starts an ensemble and returns when all its members serve.
     *
     * @param syncLimitTicks the number of silent ticks after which a follower gives its leader up
     */
    public static LinkedEnsemble start(ServerKind kind, int size, int tickMillis, int syncLimitTicks) {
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
        for (FaultProxy[] row : links) {
            for (FaultProxy link : row) {
                if (link != null) {
                    link.close();
                }
            }
        }
    }
}
