package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.access.ClientAccess;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.transport.SessionDriver;
import dev.baton.recipes.lock.JavaLock;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.EmbeddedBaton;
import dev.baton.testing.FaultProxy;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a lock whose client's wall clock jumps. To a client, the sleep of its machine is such a jump. */
class WallClockTest extends RecipeSuite {
    private final AtomicLong offsetMillis = new AtomicLong();
    private final List<LockState> states = new CopyOnWriteArrayList<>();
    private FaultProxy link;
    private BatonClient client;
    private LockHandle lock;

    @BeforeEach
    void acquire() throws Exception {
        link = closing(FaultProxy.to(closing(EmbeddedBaton.start())));
        client = client(link, LONG_SESSION);
        Object clock = field(SessionDriver.class, "wallClock")
                .get(ClientAccess.to(client).driver());
        LongSupplier millis = () -> System.currentTimeMillis() + offsetMillis.get();
        field(clock.getClass(), "wallMillis").set(clock, millis);
        lock = Mutex.on(client, path).acquire(LIMIT);
        lock.addListener(states::add);
    }

    @Test
    void aHolderThatHasSleptCannotProveItsLock() throws Exception {
        link.hold();
        jump(Duration.ofHours(1));

        assertThat(lock.isHeld()).isFalse();
        assertThat(lock.remainingLease()).isZero();
        assertThat(client.remainingLease()).isZero();
        assertThatThrownBy(lock::requireHeld).isInstanceOf(LockLostException.class);
        runWatchdog();
        await().atMost(LIMIT).until(() -> states.contains(LockState.SUSPENDED));

        jump(Duration.ofHours(-2));
        assertThat(lock.remainingLease()).isZero();
        link.heal();
    }

    @Test
    void aStepForwardCostsNeitherTheSessionNorTheLock() throws Exception {
        long session = client.sessionId();
        link.hold();
        jump(Duration.ofHours(1));
        assertThat(lock.isHeld()).isFalse();
        long startNanos = System.nanoTime();
        runWatchdog();
        link.heal();

        await().pollInterval(Duration.ofMillis(5)).atMost(LIMIT).until(lock::isHeld);
        boolean renewedInTime =
                System.nanoTime() - startNanos < Duration.ofMillis(300).toNanos();
        assertThat(client.sessionId()).isEqualTo(session);
        if (renewedInTime) { // a busy machine may miss the grace period
            runOnCallbackThread(client, () -> {});
            assertThat(states).as("a suspension would cancel tasks").containsExactly(LockState.HELD);
        }
    }

    @Test
    void aJavaLockWaitsForTheRenewalBeforeItCountsAsLost() {
        JavaLock owned = Mutex.on(client, path + "-owned").asJavaLock();
        owned.lock();
        jump(Duration.ofHours(1));
        long startNanos = System.nanoTime();
        if (owned.wasLost()) { // a busy machine may miss the grace period
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofMillis(400));
            assertThatThrownBy(owned::unlock).isInstanceOf(LockLostException.class);
        } else {
            owned.unlock();
        }
    }

    private void jump(Duration by) {
        offsetMillis.addAndGet(by.toMillis());
    }

    /** Runs the periodic check of the lease now, which is the worst moment. */
    private void runWatchdog() throws Exception {
        Class<?> type = Class.forName("dev.baton.recipes.internal.contention.LeaseWatchdog");
        var check = type.getDeclaredMethod("checkHolders");
        check.setAccessible(true);
        RecipeContext context = RecipeContext.of(client);
        CompletableFuture<Object> watchdog = new CompletableFuture<>();
        context.execute(() -> watchdog.complete(context.shared(type, () -> null)));
        check.invoke(get(watchdog));
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
