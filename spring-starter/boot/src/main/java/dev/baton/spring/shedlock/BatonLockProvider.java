package dev.baton.spring.shedlock;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.NodeData;
import dev.baton.client.error.NoNodeException;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.lock.LockPath;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * Provides ShedLock with locks that end with the session of the client. Thread-safe.
 *
 * <ul>
 *   <li>If an instance dies, another one can run the task after the session timeout. It need not wait for
 *       {@code lockAtMostFor}.
 *   <li>The client releases the lock after {@code lockAtMostFor} also if the task still runs, as ShedLock demands.
 *   <li>No instance runs the task again before {@code lockAtLeastFor} is over, even if the first one ends before. A
 *       persistent znode beside the lock holds this time. Only the clocks of the servers count.
 * </ul>
 *
 * <p>New code needs no ShedLock: {@link dev.baton.spring.annotation.LeaderOnly} and
 * {@link dev.baton.spring.annotation.ClusterScheduled} do more.
 */
public final class BatonLockProvider implements ExtensibleLockProvider {
    /** The end of the name of the znode with {@code lockAtLeastFor} in milliseconds. {@link LockPath} never uses it. */
    private static final String MINIMUM = "#minimum";

    private final BatonClient client;
    private final String root;

    /**
     * Creates a provider and sends no request.
     *
     * @param root the path below which the locks are
     */
    public BatonLockProvider(BatonClient client, String root) {
        this.client = client;
        this.root = root;
    }

    /**
     * Acquires the lock if it is free, and does not wait for it.
     *
     * @throws dev.baton.client.error.BatonException if no server answers
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration task) {
        String path = LockPath.of(root, task.getName());
        try {
            LockHandle handle = Mutex.on(client, path).tryAcquire().orElse(null);
            if (handle == null) {
                return Optional.empty();
            }
            boolean acquired = false;
            try {
                if (isMinimumOver(path, handle)) {
                    writeMinimum(path, task.getLockAtLeastFor());
                    acquired = true;
                }
            } finally {
                if (!acquired) {
                    handle.release();
                }
            }
            return acquired
                    ? Optional.of(new HeldLock(path, handle, releaseAt(handle, task.getLockAtMostUntil())))
                    : Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /** Returns whether {@code lockAtLeastFor} of the previous run was over when this client created its lock. */
    private boolean isMinimumOver(String path, LockHandle handle) throws InterruptedException {
        NodeData minimum;
        try {
            minimum = client.getData(path + MINIMUM);
        } catch (NoNodeException e) {
            return true;
        }
        long millis = Long.parseLong(new String(minimum.data(), StandardCharsets.US_ASCII));
        return client.exists(handle.path())
                .filter(own -> own.ctime() >= minimum.stat().mtime() + millis)
                .isPresent();
    }

    /** Writes the minimum before the task begins, since the process can end at any time. */
    private void writeMinimum(String path, Duration lockAtLeastFor) throws InterruptedException {
        if (!lockAtLeastFor.isZero()) {
            byte[] millis = Long.toString(lockAtLeastFor.toMillis()).getBytes(StandardCharsets.US_ASCII);
            client.create(path + MINIMUM, millis, CreateOptions.DEFAULT.withOverwrite());
        }
    }

    private static CompletableFuture<Void> releaseAt(LockHandle handle, Instant time) {
        long millis = Duration.between(Instant.now(), time).toMillis();
        return CompletableFuture.runAsync(
                handle::release, CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS));
    }

    /** The lock of one run of a task. */
    private final class HeldLock implements SimpleLock {
        private final String path;
        private final LockHandle handle;

        /** Releases the lock after {@code lockAtMostFor}, unless it is cancelled before. */
        private final CompletableFuture<Void> end;

        HeldLock(String path, LockHandle handle, CompletableFuture<Void> end) {
            this.path = path;
            this.handle = handle;
            this.end = end;
        }

        @Override
        public void unlock() {
            end.cancel(false);
            handle.release();
        }

        @Override
        public Optional<SimpleLock> extend(Duration lockAtMostFor, Duration lockAtLeastFor) {
            if (end.isDone() || !end.cancel(false) || !handle.isHeld()) {
                return Optional.empty();
            }
            CompletableFuture<Void> newEnd = releaseAt(handle, Instant.now().plus(lockAtMostFor));
            try {
                writeMinimum(path, lockAtLeastFor);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return Optional.of(new HeldLock(path, handle, newEnd));
        }
    }
}
