package dev.baton.benchmarks.clients;

import dev.baton.benchmarks.load.Scripts;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateResult;
import dev.baton.client.OverloadPolicy;
import dev.baton.client.error.NodeExistsException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Measures how long a tree cache takes to load. Each znode holds 100 B, and each parent has a thousand children. */
final class CacheBench {
    private static final int CHILDREN = 1000;
    private static final byte[] DATA = new byte[100];

    private CacheBench() {}

    static @Nullable Map<ClientMetric, Double> run(ClientKind kind, int port, int nodes) throws Exception {
        try (BenchClient client = kind.connect(port)) {
            long cpu = Clocks.processCpuNanos();
            long start = System.nanoTime();
            AutoCloseable cache = client.warmCache(root(nodes), nodes);
            if (cache == null) {
                return null;
            }
            long took = System.nanoTime() - start;
            cpu = Clocks.processCpuNanos() - cpu;
            cache.close();
            return Map.of(ClientMetric.READY, took / 1e6, ClientMetric.CPU, cpu / 1e3 / nodes);
        }
    }

    /** Creates the tree, unless it exists. */
    static void prepare(int port, int nodes) {
        ClientOptions options = ClientOptions.of("127.0.0.1:" + port).withOverloadPolicy(OverloadPolicy.AWAIT);
        try (BatonClient client = BatonClient.connect(options)) {
            List<CompletableFuture<CreateResult>> creates = new ArrayList<>();
            creates.add(client.createAsync(root(nodes), DATA));
            for (int i = 0; i < nodes; i++) {
                String parent = root(nodes) + "/group-" + i / CHILDREN;
                if (i % CHILDREN == 0) {
                    creates.add(client.createAsync(parent, DATA));
                }
                creates.add(client.createAsync(parent + String.format("/member-%08d", i), DATA));
            }
            creates.forEach(CacheBench::made);
        }
    }

    private static void made(CompletableFuture<CreateResult> create) {
        try {
            create.join();
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof NodeExistsException)) {
                throw e;
            }
        }
    }

    private static String root(int nodes) {
        return Scripts.ROOT + "/cache-" + nodes;
    }
}
