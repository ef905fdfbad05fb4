package dev.baton.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.TestServer;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the locks of the registry on a real server. */
@Timeout(180)
class BatonLockRegistryTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private static Path dir;

    private static TestServer server;
    private static BatonClient here;
    private static BatonClient there;

    private final BatonLockRegistry registry = new BatonLockRegistry(here, "/registry");
    private final BatonLockRegistry elsewhere = new BatonLockRegistry(there, "/registry");
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @BeforeAll
    static void start() {
        server = TestServer.start(dir);
        here = client();
        there = client();
    }

    private static BatonClient client() {
        return BatonClient.connect(ClientOptions.of(server.connectString()).withSessionTimeout(Duration.ofSeconds(30)));
    }

    @AfterAll
    static void stop() {
        here.close();
        there.close();
        server.close();
    }

    @AfterEach
    void endThreads() {
        threads.shutdownNow();
    }

    @Test
    void processesExcludeEachOther() throws Exception {
        FencedRegistryLock lock = registry.obtain("excluded");
        lock.lock();
        long token = lock.fencingToken();
        assertThat(elsewhere.obtain("excluded").tryLock()).isFalse();
        assertThat(elsewhere.obtain("excluded").tryLock(50, TimeUnit.MILLISECONDS))
                .isFalse();
        assertThat(elsewhere.obtain("another").tryLock()).isTrue();
        elsewhere.obtain("another").unlock();
        lock.unlock();

        FencedRegistryLock next = elsewhere.obtain("excluded");
        assertThat(next.tryLock(60, TimeUnit.SECONDS)).isTrue();
        assertThat(next.fencingToken()).isGreaterThan(token);
        next.unlock();
    }

    @Test
    void threadsExcludeEachOther() throws Exception {
        FencedRegistryLock lock = registry.obtain("threads");
        lock.lock();
        assertThat(registry.obtain("threads")).isSameAs(lock);
        Future<Boolean> tried = threads.submit(() -> lock.tryLock());
        assertThat(tried.get(60, TimeUnit.SECONDS)).isFalse();
        Future<Boolean> waited = threads.submit(() -> lock.tryLock(50, TimeUnit.MILLISECONDS));
        assertThat(waited.get(60, TimeUnit.SECONDS)).isFalse();
        Future<Long> next = threads.submit(() -> {
            lock.lockInterruptibly();
            try {
                return lock.fencingToken();
            } finally {
                lock.unlock();
            }
        });
        long token = lock.fencingToken();
        lock.unlock();
        assertThat(next.get(60, TimeUnit.SECONDS)).isGreaterThan(token);
    }

    @Test
    void theLockIsReentrant() throws Exception {
        FencedRegistryLock lock = registry.obtain("again");
        lock.lock();
        long token = lock.fencingToken();
        lock.lock();
        assertThat(lock.tryLock()).isTrue();
        assertThat(lock.fencingToken()).isEqualTo(token);
        lock.unlock();
        lock.unlock();
        assertThat(elsewhere.obtain("again").tryLock()).isFalse();
        lock.unlock();
        assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(lock::fencingToken);
        FencedRegistryLock next = elsewhere.obtain("again");
        assertThat(next.tryLock(60, TimeUnit.SECONDS)).isTrue();
        next.unlock();
    }

    @Test
    void onlyTheOwnerCanUnlock() throws Exception {
        FencedRegistryLock lock = registry.obtain("strangers");
        assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(lock::unlock);
        lock.lock();
        Future<?> other = threads.submit(lock::unlock);
        assertThatThrownBy(() -> other.get(60, TimeUnit.SECONDS))
                .hasCauseInstanceOf(IllegalMonitorStateException.class);
        assertThat(lock.handle().isHeld()).isTrue();
        lock.unlock();
    }

    @Test
    void waitingCanBeInterrupted() throws Exception {
        LockHandle holder = Mutex.on(there, "/registry/interrupted").acquire(PATIENCE);
        FencedRegistryLock lock = registry.obtain("interrupted");
        CountDownLatch begun = new CountDownLatch(1);
        CompletableFuture<Throwable> outcome = new CompletableFuture<>();
        Thread waiter = new Thread(() -> {
            begun.countDown();
            try {
                lock.lockInterruptibly();
                outcome.complete(new AssertionError("acquired"));
            } catch (InterruptedException e) {
                outcome.complete(e);
            }
        });
        waiter.start();
        begun.await();
        waiter.interrupt();
        assertThat(outcome.get(60, TimeUnit.SECONDS)).isInstanceOf(InterruptedException.class);
        holder.release();
        assertThat(lock.tryLock(60, TimeUnit.SECONDS))
                .as("nothing is left behind, here or at the server")
                .isTrue();
        lock.unlock();
    }

    @Test
    void lockKeepsWaitingAfterAnInterruptAndRestoresTheFlag() throws Exception {
        LockHandle holder = Mutex.on(there, "/registry/stubborn").acquire(PATIENCE);
        FencedRegistryLock lock = registry.obtain("stubborn");
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        Thread waiter = new Thread(() -> {
            lock.lock();
            interrupted.complete(Thread.currentThread().isInterrupted());
            lock.unlock();
        });
        waiter.start();
        waiter.interrupt();
        await("a participant behind the holder")
                .atMost(PATIENCE)
                .until(() -> there.getChildren("/registry/stubborn").names().size() == 2);
        holder.release();
        assertThat(interrupted.get(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void unlockReportsALostLock() {
        try (BatonClient unlucky = client()) {
            FencedRegistryLock lock = new BatonLockRegistry(unlucky, "/registry").obtain("lost");
            lock.lock();
            LockHandle handle = lock.handle();
            assertThat(server.expireSession(unlucky.sessionId())).isTrue();
            await("the loss").atMost(PATIENCE).until(() -> handle.lost().isDone());
            assertThatExceptionOfType(ConcurrentModificationException.class)
                    .isThrownBy(lock::unlock)
                    .withMessageContaining("token was " + handle.fencingToken());
            lock.lock();
            assertThat(lock.fencingToken()).isGreaterThan(handle.fencingToken());
            lock.unlock();
        }
    }

    @Test
    void encodesKeysAsZnodeNames() {
        assertThat(registry.pathOfKey("order-42_a.b~c:d@e+f=g,h")).isEqualTo("/registry/order-42_a.b~c:d@e+f=g,h");
        assertThat(registry.pathOfKey("a/b c%")).isEqualTo("/registry/a%2Fb%20c%25");
        assertThat(registry.pathOfKey("ü")).isEqualTo("/registry/%C3%BC");
        assertThat(registry.pathOfKey("..")).isEqualTo("/registry/%2E%2E");
        assertThat(registry.pathOfKey(7)).isEqualTo("/registry/7");
        assertThat(new BatonLockRegistry(here, "/").pathOfKey("x")).isEqualTo("/x");
        assertThatExceptionOfType(IllegalArgumentException.class).isThrownBy(() -> registry.obtain(""));
        assertThatExceptionOfType(IllegalArgumentException.class)
                .isThrownBy(() -> new BatonLockRegistry(here, "no/path"));
        assertThatExceptionOfType(UnsupportedOperationException.class)
                .isThrownBy(() -> registry.obtain("x").newCondition());
    }

    /**
     * A key must keep the same lock object for as long as the application references it, however many other keys are
     * used.
     */
    @Test
    void aKeyHasOneLockWhileTheApplicationRefersToIt() {
        FencedRegistryLock lock = registry.obtain("kept");
        for (int i = 0; i <= 30_000; i++) {
            registry.obtain("key" + i);
        }
        registry.expireUnusedOlderThan(-1);
        FencedRegistryLock again = registry.obtain("kept");
        lock.lock();
        assertThat(again.tryLock()).as("the thread does not wait for itself").isTrue();
        assertThat(again).isSameAs(lock);
        again.unlock();
        lock.unlock();
    }

    @Test
    void aLockThatNobodyRefersToIsCollectedAndReplaced() {
        WeakReference<FencedRegistryLock> dropped = new WeakReference<>(registry.obtain("forgotten"));
        await().atMost(Duration.ofSeconds(60)).until(() -> {
            System.gc();
            return dropped.refersTo(null);
        });
        FencedRegistryLock replacement = registry.obtain("forgotten");
        registry.expireUnusedOlderThan(-1);
        assertThat(registry.obtain("forgotten")).isNotNull().isSameAs(replacement);
    }

    /** A held lock must survive garbage collection even if the thread has dropped its reference to it. */
    @Test
    void aHeldLockNeedsNoReference() {
        registry.obtain("dropped").lock();
        System.gc();
        registry.expireUnusedOlderThan(-1);
        assertThat(elsewhere.obtain("dropped").tryLock()).isFalse();
        registry.obtain("dropped").unlock();
        assertThatExceptionOfType(IllegalMonitorStateException.class)
                .isThrownBy(() -> registry.obtain("dropped").unlock());
    }

    @Test
    void anInterruptedThreadTakesAFreeLock() {
        FencedRegistryLock lock = registry.obtain("free");
        Thread.currentThread().interrupt();
        boolean taken = lock.tryLock();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(taken).isTrue();
        lock.unlock();
    }

    @Test
    void executesUnderTheLock() throws Exception {
        long token =
                registry.executeLocked("task", () -> registry.obtain("task").fencingToken());
        assertThat(token).isPositive();
    }
}
