package dev.baton.samples.recipes.firsttry;

import dev.baton.client.BatonClient;
import dev.baton.client.cache.CachedNode;
import dev.baton.client.cache.TreeCache;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

final class CacheSubtree {
    private CacheSubtree() {}

    static void run(BatonClient client) throws Exception {
        try (TreeCache cache = TreeCache.on(client, "/app")) {
            cache.addListener(event -> System.out.println("changed: " + event));
            cache.start();
            Optional<CachedNode> node = cache.get("/app/a");
            node.ifPresent(n -> System.out.println(new String(n.data(), StandardCharsets.UTF_8)));
        }
    }
}
