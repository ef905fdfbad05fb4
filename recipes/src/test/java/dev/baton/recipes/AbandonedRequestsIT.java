package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.CreateResult;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.RequestInterruptedException;
import dev.baton.data.AddWatchMode;
import dev.baton.data.CreateMode;
import dev.baton.data.WatcherType;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Tests abandoning requests whose effect can be undone only with their result, such as the name of a protected znode or
 * the registration of a watch.
 */
class AbandonedRequestsIT extends RecipeSuite {
    private static final CreateOptions PROTECTED =
            CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL).withProtection();

    private FaultProxy link;
    private BatonClient client;

    private void connect(BackEnd on) throws Exception {
        link = link(on);
        client = client(link, LONG_SESSION);
        client.create(path, null, CreateOptions.DEFAULT.withParents());
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void createsThatShareTheirOptionsAreNotMistakenForEachOther(BackEnd on) throws Exception {
        connect(on);
        String first = client.create(path + "/job-", null, PROTECTED).path();
        link.blackHole(FaultProxy.Direction.TO_SERVER);
        CompletableFuture<CreateResult> second = client.createAsync(path + "/job-", null, PROTECTED);
        // Wait for a later request to time out. Requests are sent in order, so the create above is then certain to be
        // in flight.
        assertThatThrownBy(() -> client.withTimeout(Duration.ofMillis(50)).exists(path))
                .isInstanceOf(DeadlineExceededException.class);

        cut(link, client);
        link.heal();

        assertThat(get(second).path()).isNotEqualTo(first);
        assertThat(children(on, path)).hasSize(2);
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void aProtectedEphemeralZnodeIsDeletedIfItsCallerGivesUp(BackEnd on) throws Exception {
        connect(on);
        String kept = client.create(path + "/kept-", null, PROTECTED).path();
        link.hold(FaultProxy.Direction.TO_CLIENT);

        client.createAsync(path + "/cancelled-", null, PROTECTED).cancel(false);
        interrupt(() -> client.create(path + "/interrupted-", null, PROTECTED), () -> childCount(on, path) == 3);
        assertThatThrownBy(() -> client.withTimeout(Duration.ofMillis(200)).create(path + "/late-", null, PROTECTED))
                .isInstanceOf(DeadlineExceededException.class);
        link.heal();
        awaitAnswer(client);

        awaitChildren(on, path, 1);
        assertThat(client.exists(kept)).isPresent();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void aWatchIsRemovedIfItsCallerGivesUp(BackEnd on) throws Exception {
        connect(on);
        link.hold(FaultProxy.Direction.TO_CLIENT);

        client.addWatchAsync(path + "/cancelled", AddWatchMode.PERSISTENT, event -> {})
                .cancel(false);
        // A round trip on another client gives the request time to be sent.
        interrupt(
                () -> client.addWatch(path + "/interrupted", AddWatchMode.PERSISTENT, event -> {}),
                () -> childCount(on, path) == 0);
        link.heal();

        await().atMost(LIMIT)
                .until(() -> !client.checkWatches(path + "/cancelled", WatcherType.ANY)
                        && !client.checkWatches(path + "/interrupted", WatcherType.ANY));
    }

    /** Makes a request on another thread, and interrupts that thread once the request has been sent. */
    private static void interrupt(Runnable request, Callable<Boolean> isSent) throws Exception {
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        Thread caller = new Thread(() -> {
            try {
                request.run();
            } catch (RequestInterruptedException e) {
                interrupted.complete(true);
            }
        });
        caller.start();
        await().atMost(LIMIT).until(isSent);
        caller.interrupt();
        get(interrupted);
    }
}
