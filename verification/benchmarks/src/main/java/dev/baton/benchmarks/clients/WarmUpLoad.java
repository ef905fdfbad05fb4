package dev.baton.benchmarks.clients;

import dev.baton.benchmarks.load.BenchNodes;
import dev.baton.benchmarks.load.LoadRun;
import dev.baton.benchmarks.load.LoadSpec;
import dev.baton.benchmarks.load.RawConnection;
import dev.baton.benchmarks.load.Script;
import dev.baton.benchmarks.load.Scripts;
import dev.baton.benchmarks.load.SessionChurn;
import dev.baton.benchmarks.server.ServerProcess;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Warms up a freshly started server, so that its JIT compiler does not distort the comparison of clients. The load
 * comes from the load generator, so it favors neither client.
 */
final class WarmUpLoad {
    private static final int CONNECTIONS = 50;
    private static final int DEPTH = 16;
    private static final int ANSWER_WITHIN_MILLIS = 60_000;
    private static final int BYTES = 1024;
    private static final Duration SETTLE = Duration.ofMillis(100);

    private WarmUpLoad() {}

    /**
     * Creates the benchmarks' znodes, the first with 1 KiB of data, and then loads the server for the given time with
     * the benchmarks' most frequent requests.
     */
    static void give(ServerProcess server, double seconds) throws Exception {
        BenchNodes.create(server.port(), CONNECTIONS);
        try (RawConnection connection = RawConnection.open(server.port(), ANSWER_WITHIN_MILLIS)) {
            Scripts.reads(0, BYTES).prepare(connection);
        }
        List<IntFunction<Script>> kinds =
                List.of(lane -> Scripts.reads(lane, BYTES), lane -> Scripts.writes(lane, BYTES), Scripts::ephemerals);
        if (seconds > 0) {
            Duration share = Duration.ofNanos((long) (seconds * 1e9 / (2 * kinds.size() + 1)));
            for (IntFunction<Script> kind : kinds) {
                LoadRun.measure(server.port(), new LoadSpec(CONNECTIONS, DEPTH, 1, SETTLE, share), kind, server);
                LoadRun.measure(server.port(), new LoadSpec(1, 1, 1, SETTLE, share), kind, server);
            }
            SessionChurn.measure(server.port(), new LoadSpec(CONNECTIONS, 1, 1, SETTLE, share), server);
        }
    }
}
