package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.NodeChildren;
import dev.baton.client.RequestListener;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.ConnectionState;
import dev.baton.data.CreateMode;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/**
 * Base class of the recipe suites. Provides Baton and Curator clients, links that can be broken, and a separate path
 * for each test, and closes all of them after the test.
 */
@Timeout(180)
public abstract class RecipeSuite {
    protected static final Duration LIMIT = Duration.ofSeconds(60);
    protected static final Duration LONG_SESSION = Duration.ofSeconds(30);

    /**
     * The session timeout for tests that let a session time out. A stalled host can expire such a session early, so
     * these tests need {@code @Tag("extended")}. The default build then runs them only in the simulator.
     */
    protected static final Duration SHORT_SESSION = Duration.ofSeconds(4);

    /** The timeout for a session that a test passes to {@link #cutUntilLeaseEnds}. Such a test is also extended. */
    protected static final Duration SESSION_TO_SUSPEND = Duration.ofSeconds(8);

    /** The timeout for a session that a test passes to {@link #loseSession}. It is short only in the simulator. */
    protected static final Duration SESSION_TO_LOSE =
            ServiceLoader.load(BackEnd.class).stream().findAny().isPresent() ? Duration.ofSeconds(1) : LONG_SESSION;

    protected final String path = "/recipe-" + UUID.randomUUID() + "/of/this/test";
    private final List<AutoCloseable> open = new ArrayList<>();
    private BatonClient observer;

    @AfterEach
    protected final void closeAll() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    protected static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    /**
     * Runs an action once on the callback thread of a client. A stage of a future would run on the test's thread if the
     * reply arrives first.
     */
    protected static void runOnCallbackThread(BatonClient client, Runnable action) {
        AtomicBoolean done = new AtomicBoolean();
        client.addConnectionStateListener(state -> {
            if (!done.getAndSet(true)) {
                action.run();
            }
        });
    }

    protected static void assertHeld(LockHandle lock) {
        assertHeld(lock::state, lock::isHeld);
    }

    /** Asserts that the client holds the lock with a valid lease, waiting only if it is briefly suspended. */
    private static void assertHeld(Supplier<LockState> state, BooleanSupplier isHeld) {
        if (!isHeld.getAsBoolean()) {
            assertThat(state.get()).isIn(LockState.HELD, LockState.SUSPENDED);
            await("held again").atMost(LIMIT).until(isHeld::getAsBoolean);
        }
    }

    protected static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    protected static String text(byte[] bytes) {
        return new String(Objects.requireNonNull(bytes), StandardCharsets.UTF_8);
    }

    protected final <T extends AutoCloseable> T closing(T resource) {
        open.add(0, resource);
        return resource;
    }

    protected final BatonClient client(BackEnd on) {
        return client(on.connectString(), LONG_SESSION);
    }

    protected final BatonClient client(FaultProxy link, Duration sessionTimeout) {
        return client(link.connectString(), sessionTimeout);
    }

    protected final BatonClient client(FaultProxy link, Duration sessionTimeout, RequestListener listener) {
        return closing(BatonClient.connect(ClientOptions.of(link.connectString())
                .withSessionTimeout(sessionTimeout)
                .withOperationTimeout(LIMIT)
                .withRequestListener(listener)));
    }

    protected final BatonClient client(String servers, Duration sessionTimeout) {
        return closing(BatonClient.connect(
                ClientOptions.of(servers).withSessionTimeout(sessionTimeout).withOperationTimeout(LIMIT)));
    }

    protected final CuratorFramework curator(BackEnd on) {
        // Curator fails with NoNode if the server deletes an empty container while Curator creates parents below it.
        // A sibling of the test's path keeps the containers above that path from becoming empty.
        CreateOptions ephemeral = CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL);
        observer(on).create(path + "-sibling-", new byte[0], ephemeral.withParents());
        CuratorFramework curator =
                CuratorFrameworkFactory.newClient(on.connectString(), 30_000, 10_000, new RetryNTimes(100, 100));
        curator.start();
        return closing(curator);
    }

    /** Returns a link to one member. It closes after the clients that use it. */
    protected final FaultProxy link(BackEnd on) {
        FaultProxy link = FaultProxy.to(on.oneMember());
        open.add(link);
        return link;
    }

    /** Returns a client with its own connection, for checking results. */
    protected final BatonClient observer(BackEnd on) {
        if (observer == null) {
            observer = client(on);
        }
        return observer;
    }

    /**
     * Breaks the link, makes the client lose its session, and heals the link. The session times out in the simulator.
     * On a real server it is expired explicitly, so that its timeout can be long enough for a heavily loaded host.
     */
    protected static void loseSession(BackEnd on, FaultProxy link, BatonClient client) {
        if (on.isSimulated()) {
            timeOutSession(link, client);
            return;
        }
        await("a session").atMost(LIMIT).until(() -> client.sessionId() != 0);
        CompletableFuture<Void> lost = sessionLoss(client);
        cut(link, client);
        on.endSession(client.sessionId());
        link.heal();
        await("loss of the session").atMost(LIMIT).until(lost::isDone);
    }

    /** Breaks the link and keeps it down until the client gives up its session. */
    protected static void timeOutSession(FaultProxy link, BatonClient client) {
        CompletableFuture<Void> lost = sessionLoss(client);
        link.refuse();
        link.cut();
        await("loss of the session").atMost(LIMIT).until(lost::isDone);
        link.heal();
    }

    private static CompletableFuture<Void> sessionLoss(BatonClient client) {
        long session = client.sessionId();
        CompletableFuture<Void> lost = new CompletableFuture<>();
        client.addConnectionStateListener(change -> {
            if (change.state() == ConnectionState.LOST && change.oldSessionId() == session) {
                lost.complete(null);
            }
        });
        // A short session may already have expired, if the link was broken earlier or the host is overloaded.
        if (client.sessionId() != session || session == 0) {
            lost.complete(null);
        }
        return lost;
    }

    /**
     * Waits until the client gets a reply. Retries the request, since a short session can expire first on a busy
     * machine.
     */
    protected static void awaitAnswer(BatonClient client) {
        await("an answer").atMost(LIMIT).ignoreExceptions().until(() -> {
            get(client.syncAsync("/"));
            return true;
        });
    }

    /** Breaks the link and returns when the client has noticed that. The link stays broken. */
    protected static void cut(FaultProxy link, BatonClient client) {
        link.refuse();
        link.cut();
        await("break of the connection").atMost(LIMIT).until(() -> client.state() != ConnectionState.CONNECTED);
    }

    /**
     * Breaks the link and returns when the session lease has run out. The session survives if the link is healed within
     * a third of its timeout.
     */
    protected static void cutUntilLeaseEnds(FaultProxy link, BatonClient client) {
        // The session outlives the lease by the time between the start of the lease and the last request.
        Duration half = client.sessionTimeout().dividedBy(2);
        await("a short lease").atMost(LIMIT).until(() -> client.remainingLease().compareTo(half) < 0);
        awaitAnswer(client);
        cut(link, client);
        await("end of the lease")
                .atMost(LIMIT)
                .until(() -> client.remainingLease().isZero());
    }

    /**
     * Returns the names of the children, or none if the parent does not exist. The server deletes parents that are
     * empty containers.
     */
    protected final List<String> children(BackEnd on, String parent) throws Exception {
        BatonClient looking = observer(on);
        get(looking.syncAsync("/"));
        return get(looking.getChildrenAsync(parent)
                .thenApply(NodeChildren::names)
                .exceptionally(RecipeSuite::noneWithoutParent));
    }

    private static List<String> noneWithoutParent(Throwable error) {
        if (error instanceof NoNodeException || error.getCause() instanceof NoNodeException) {
            return List.of();
        }
        throw new AssertionError(error);
    }

    protected final int childCount(BackEnd on, String parent) throws Exception {
        return children(on, parent).size();
    }

    protected final void awaitChildren(BackEnd on, String parent, int count) {
        await("children")
                .atMost(LIMIT)
                .untilAsserted(() -> assertThat(children(on, parent)).hasSize(count));
    }
}
