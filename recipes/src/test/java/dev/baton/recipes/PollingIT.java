package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.cache.TreeCache;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.MultiLockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.harness.RealBackEnd;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that polling for an event does not create a future for each call, which the recipe would have to keep. */
class PollingIT extends RecipeSuite {
    private static final int POLLS = 1_000;

    /** Polls a method, and returns the last future. */
    private static <T> CompletableFuture<T> poll(Supplier<CompletableFuture<T>> method) {
        assertThat(Stream.generate(method).limit(POLLS).distinct().count()).isLessThan(POLLS / 2);
        return method.get();
    }

    @Test
    void holdersCanBePolled() throws Exception {
        BatonClient client = client(RealBackEnd.BATON);
        Mutex mutex = Mutex.on(client, path + "/mutex");
        LockHandle lock = mutex.acquire(LIMIT);
        LockHandle cohort = CohortLock.of(Mutex.on(client, path + "/cohort"), 2).acquire(LIMIT);
        MultiLockHandle multi =
                MultiLock.of(List.of(Mutex.on(client, path + "/part"))).acquire(LIMIT);
        var leadership =
                get(closing(LeaderLatch.on(client, path + "/leader").start()).elected());

        poll(cohort::revocationRequested);
        poll(multi::revocationRequested);
        var revocation = poll(lock::revocationRequested);
        var losses = CompletableFuture.allOf(
                poll(lock::lost), poll(cohort::lost), poll(multi::lost), poll(leadership::ended));

        mutex.requestRevocation();
        get(revocation);
        client.close();
        get(losses);
    }

    @Test
    void recipesCanBePolledDuringAnOutage() throws Exception {
        var link = link(RealBackEnd.BATON);
        BatonClient client = client(link, LONG_SESSION);
        cut(link, client);
        ProcessGroup group = ProcessGroup.on(client, path + "/group");
        ServiceDiscovery discovery = ServiceDiscovery.on(client, path + "/services");

        var started = CompletableFuture.allOf(
                poll(closing(TreeCache.on(client, path + "/tree"))::ready),
                poll(closing(LeaderLatch.on(client, path + "/leader").start())::elected),
                poll(closing(ConfigStore.on(client, path + "/config").view())::ready),
                poll(closing(group.view())::ready),
                poll(closing(group.join("a", bytes("")))::joined),
                poll(closing(discovery.register(ServiceInstance.of("orders", "a", "host", 1)))::registered),
                poll(closing(discovery.view("orders"))::ready));

        link.heal();
        get(started);
    }
}
