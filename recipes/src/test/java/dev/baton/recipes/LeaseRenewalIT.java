package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.AuthInfo;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.Acl;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.CapturedLog;
import dev.baton.testing.harness.OnBackEnds;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import dev.baton.wire.op.OpCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests what renewing the session lease costs, and that it needs no permissions. */
class LeaseRenewalIT extends RecipeSuite {
    private static final int LOCKS = 500;

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    @Tag("extended")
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
        // Wait until each participant has set the delayed watch on its own znode, so that those requests are not
        // counted.
        pass(Duration.ofSeconds(1));
        int before = requests.get();
        pass(client.sessionTimeout());
        if (kind.isSimulated()) { // in real time, a stall can delay those watches or cause a reconnect
            // The recipes must send no requests. The session renews the lease internally, which LeaseTest covers.
            assertThat(requests).hasValue(before);
        }
        for (CompletableFuture<LockHandle> lock : locks) {
            assertHeld(get(lock));
        }
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void aTestThatLosesTheReplyToAWriteDoesNotHitARenewal(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        link.loseReply(1);

        get(RecipeContext.of(client).quorumSync("/"));

        assertThatThrownBy(() -> client.transaction().check("/").commit()).isInstanceOf(OutcomeUnknownException.class);
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource("dev.baton.testing.harness.ServerProduct#tested")
    void theLeaseIsRenewedUnderAChrootWithoutAnyPermissionOutsideOfIt(ServerProduct kind) throws Exception {
        ServerUnderTest server = closing(kind.server(ServerSettings.forSuites()).start());
        BatonClient admin = client(server.connectString(), LONG_SESSION);
        admin.addAuth(AuthInfo.digest("super", "secret"));
        admin.create("/app", null);
        for (String outside : List.of("/", "/zookeeper", "/zookeeper/config")) {
            admin.setAcl(outside, Acl.CREATOR_ALL);
        }
        BatonClient client = client(server.connectString() + "/app", SHORT_SESSION);
        LockHandle lock = Mutex.on(client, "/lock").acquire(LIMIT);
        admin.sync("/");
        long zxid = admin.lastZxid();
        long start = System.nanoTime();

        pass(SHORT_SESSION.multipliedBy(3).dividedBy(2));

        assertHeld(lock);
        admin.sync("/");
        long thirds = 3 * (System.nanoTime() - start) / SHORT_SESSION.toNanos();
        assertThat(admin.lastZxid() - zxid).as("writes").isBetween(2L, 2 * thirds);
    }

    /**
     * Suspended locks must share the writes that confirm them. With one write per lock, lease renewals would be delayed
     * so long that the locks would be suspended over and over.
     */
    @ParameterizedTest
    @OnBackEnds(calm = true)
    @Tag("extended")
    void suspendedLocksShareTheWritesThatConfirmThem(BackEnd kind) throws Exception {
        AtomicInteger writes = new AtomicInteger();
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_SUSPEND, (operation, at, nanos, error) -> {
            if (operation.equals(OpCode.MULTI.spec().userName())) {
                writes.incrementAndGet();
            }
        });
        List<LockHandle> locks = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            locks.add(Mutex.on(client, path + "/lock-" + i).acquire(LIMIT));
        }
        cutUntilLeaseEnds(link, client);
        writes.set(0);

        link.heal();

        locks.forEach(RecipeSuite::assertHeld);
        assertThat(writes).hasValueBetween(1, 5);
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    @Tag("extended")
    void aLockStaysSuspendedWithAWarningWhileRepliesAreTooSlowForALease(BackEnd kind) throws Exception {
        CapturedLog log = closing(new CapturedLog("dev.baton.recipes"));
        FaultProxy link = link(kind);
        LockHandle lock = Mutex.on(client(link, Duration.ofSeconds(8)), path).acquire(LIMIT);
        List<LockState> states = new CopyOnWriteArrayList<>();
        closing(lock.addListener(states::add));

        link.delay(FaultProxy.Direction.TO_CLIENT, Duration.ofSeconds(2));

        await().atMost(LIMIT).untilAsserted(() -> {
            assertThat(states).containsExactly(LockState.HELD, LockState.SUSPENDED);
            assertThat(log.warningsWith(path)).anyMatch(line -> line.contains("session timeout"));
        });
        link.heal();
        assertHeld(lock);
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    @Tag("extended")
    void aHandlerDoesNotStartWithoutALease(BackEnd kind) throws Exception {
        CapturedLog log = closing(new CapturedLog("dev.baton.recipes"));
        FaultProxy link = link(kind);
        BatonClient client = client(link, Duration.ofSeconds(8));
        WorkQueue<String> producer = WorkQueue.on(observer(kind), path, DataCodec.utf8());
        List<Boolean> held = new CopyOnWriteArrayList<>();
        closing(WorkQueue.on(client, path, DataCodec.utf8()).consume(item -> held.add(item.isHeld())));
        producer.put("first");
        await().atMost(LIMIT).until(() -> held.size() == 1);

        link.delay(FaultProxy.Direction.TO_CLIENT, Duration.ofMillis(2_500));
        await().atMost(LIMIT).until(() -> client.remainingLease().isZero());
        producer.put("second");
        await().atMost(LIMIT)
                .until(() -> held.size() == 2
                        || log.warningsWith(path).stream().anyMatch(line -> line.contains("cannot start a handler")));
        link.heal();

        await().atMost(LIMIT).untilAsserted(() -> assertThat(held).containsExactly(true, true));
    }

    private static void pass(Duration time) {
        long until = System.nanoTime() + time.toNanos();
        await().atMost(LIMIT).until(() -> System.nanoTime() - until > 0);
    }
}
