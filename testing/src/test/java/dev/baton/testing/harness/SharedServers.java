package dev.baton.testing.harness;

import dev.baton.testing.harness.EnsembleUnderTest.Part;
import java.util.EnumMap;
import java.util.Map;

/**
 * Keeps one running server of each kind for all suites in this JVM that neither stop it nor read the whole data tree.
 *
 * <p>A server takes seconds to start, so tests share one, and each keeps its data under its own znode.
 */
public final class SharedServers {
    private static final Map<ServerProduct, ServerUnderTest> RUNNING = new EnumMap<>(ServerProduct.class);

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(SharedServers::closeAll));
    }

    private static final Map<ServerProduct, EnsembleUnderTest> ENSEMBLES = new EnumMap<>(ServerProduct.class);

    private SharedServers() {}

    public static synchronized ServerUnderTest of(ServerProduct kind) {
        // No test crashes these servers, and a sync is slow on macOS.
        ServerUnderTest server = RUNNING.computeIfAbsent(
                kind, product -> product.server(ServerSettings.forSuites().withConfig("forceSync", "no")));
        if (!server.alive()) {
            server.start();
        }
        return server;
    }

    /** Returns a follower of the ensemble of this kind that all suites share. */
    public static synchronized ServerUnderTest follower(ServerProduct kind) {
        EnsembleUnderTest running = ensemble(kind);
        int leader = running.leader().orElseThrow();
        return running.member(leader == 1 ? 2 : 1);
    }

    /** Returns the ensemble of three processes of this kind that all suites share. */
    public static synchronized EnsembleUnderTest ensemble(ServerProduct kind) {
        return ENSEMBLES.computeIfAbsent(kind, SharedServers::start);
    }

    private static EnsembleUnderTest start(ServerProduct kind) {
        Part part = Part.of(kind);
        return EnsembleUnderTest.of(part, part, part).start();
    }

    private static synchronized void closeAll() {
        ENSEMBLES.values().forEach(EnsembleUnderTest::close);
        RUNNING.values().forEach(ServerUnderTest::close);
    }
}
