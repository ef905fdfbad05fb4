package dev.baton.spring.annotation;

import dev.baton.client.Transaction;
import dev.baton.client.error.ErrorContext;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.spring.intercept.LeaseScope;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Provides {@link CurrentLease} to a unit test that calls an annotated method directly, without Spring or a server.
 *
 * <pre>{@code
 * try (TestLease lease = TestLease.open(42)) {
 *     new Invoices(mail).send(); // CurrentLease.fencingToken() returns 42
 * }
 * }</pre>
 *
 * <p>The lease does not lock anything and is rejected by the fence table, so do not use it in production code. Close it on
 * the thread that opened it. All other methods are thread-safe.
 */
public final class TestLease implements FencedLease, AutoCloseable {
    private static final Duration REMAINING = Duration.ofHours(1);

    private final long fencingToken;
    private final @Nullable LeaseScope previous = LeaseScope.current();
    private volatile boolean held = true;
    private boolean closed;

    private TestLease(long fencingToken) {
        this.fencingToken = fencingToken;
    }

    /** Makes a new lease with the given token the current lease of this thread, until it is closed. */
    public static TestLease open(long fencingToken) {
        TestLease lease = new TestLease(fencingToken);
        LeaseScope.swap(new LeaseScope(lease, null, lease.previous));
        return lease;
    }

    /** Simulates the loss of the lease. From now on, {@link #isHeld()} is false and {@link #requireHeld()} throws. */
    public void lose() {
        held = false;
    }

    @Override
    public long fencingToken() {
        return fencingToken;
    }

    /** Always throws an {@link IllegalStateException}, because a fence cannot confirm a lease without a znode. */
    @Override
    public List<ExclusiveHold> exclusiveHolds() {
        throw new IllegalStateException("cannot fence a TestLease; use a real lock, for example with @BatonTest");
    }

    @Override
    public boolean isHeld() {
        return held;
    }

    @Override
    public void requireHeld() {
        if (!held) {
            throw new LockLostException(new ErrorContext("lock", null, 0), "the test simulated the loss of the lease");
        }
    }

    /** Returns one hour while the lease is held, and zero afterwards. */
    @Override
    public Duration remainingLease() {
        return held ? REMAINING : Duration.ZERO;
    }

    /**
     * Returns the transaction unchanged, since this lease has no znode.
     *
     * @throws LockLostException if the lease is no longer held
     */
    @Override
    public Transaction fence(Transaction transaction) {
        requireHeld();
        return transaction;
    }

    /**
     * Releases the lease and restores the previous lease of this thread, if any. Closing it again has no effect.
     *
     * @throws IllegalStateException if this is not the current lease of this thread
     */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        LeaseScope current = LeaseScope.current();
        if (current == null || current.lease() != this) {
            throw new IllegalStateException(
                    "close a TestLease on the thread that opened it, and close nested leases first");
        }
        closed = true;
        held = false;
        LeaseScope.swap(previous);
    }
}
