package dev.baton.conformance.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.conformance.harness.BackEnd;
import dev.baton.conformance.harness.OnBackEnds;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;

/** Counts the requests that idle locks need. */
class LeaseRenewalIT extends RecipeSuite {
    private static final int LOCKS = 500;

    /** In each sixth of the session timeout, one sync extends the lease. */
    private static final int SYNCS = 6;

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void manyIdleLocksNeedAsManyRequestsAsOne(BackEnd kind) throws Exception {
        AtomicInteger requests = new AtomicInteger();
        BatonClient client = closing(BatonClient.connect(ClientOptions.of(kind.connectString())
                .withSessionTimeout(SHORT_SESSION)
                .withRequestListener((operation, at, nanos, error) -> requests.incrementAndGet())));
        List<CompletableFuture<LockHandle>> locks = new ArrayList<>();
        for (int i = 0; i < LOCKS; i++) {
            locks.add(Mutex.on(client, path + "/lock-" + i).acquireAsync(LIMIT));
        }
        for (CompletableFuture<LockHandle> lock : locks) {
            get(lock);
        }
        // after the first moments, in which each participant also begins to watch its znode
        pass(Duration.ofSeconds(1));
        int before = requests.get();
        pass(client.sessionTimeout());
        assertThat(requests.get() - before).isBetween(SYNCS / 2, 2 * SYNCS);
        for (CompletableFuture<LockHandle> lock : locks) {
            assertHeld(get(lock));
        }
    }

    private static void pass(Duration time) {
        long until = System.nanoTime() + time.toNanos();
        await().atMost(LIMIT).until(() -> System.nanoTime() - until > 0);
    }
}
