package dev.baton.conformance.harness;

import dev.baton.conformance.harness.EnsembleUnderTest.Part;
import java.util.EnumMap;
import java.util.Map;

/**
 * Keeps one running server of each kind for all suites of this JVM that neither stop it nor read the whole data tree.
 *
 * <p>A server takes seconds to start. So the tests share one, and each test has a separate znode for its data.
 */
public final class SharedServers {
    private static final Map<ServerKind, ServerUnderTest> RUNNING = new EnumMap<>(ServerKind.class);

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(SharedServers::closeAll));
    }

    private static final Map<ServerKind, EnsembleUnderTest> ENSEMBLES = new EnumMap<>(ServerKind.class);

    private SharedServers() {}

    public static synchronized ServerUnderTest of(ServerKind kind) {
        ServerUnderTest server = RUNNING.computeIfAbsent(kind, ServerKind::server);
        if (!server.alive()) {
            server.start();
        }
        return server;
    }

    /** Returns a follower of the ensemble of this kind that all suites share. */
    public static synchronized ServerUnderTest follower(ServerKind kind) {
        EnsembleUnderTest running = ensemble(kind);
        int leader = running.leader().orElseThrow();
        return running.member(leader == 1 ? 2 : 1);
    }

    /** Returns the ensemble of three processes of this kind that all suites share. */
    public static synchronized EnsembleUnderTest ensemble(ServerKind kind) {
        return ENSEMBLES.computeIfAbsent(kind, SharedServers::start);
    }

    private static EnsembleUnderTest start(ServerKind kind) {
        Part part = Part.of(kind);
        return EnsembleUnderTest.of(part, part, part).start();
    }

    private static synchronized void closeAll() {
        ENSEMBLES.values().forEach(EnsembleUnderTest::close);
        RUNNING.values().forEach(ServerUnderTest::close);
    }
}
