package dev.baton.spring.intercept;

import dev.baton.recipes.FencedLease;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * One invocation of an annotated method, and the lease under which it runs.
 *
 * @param holder the lock, which nested calls share, or the delivery of a listener's item; otherwise null
 * @param outer the annotated method that made the call, if any
 * @param whole the lease that the method sees. It differs if the method has several locks, and so a scope for each
 */
public record LeaseScope(
        FencedLease lease,
        @Nullable Holder holder,
        @Nullable LeaseScope outer,
        FencedLease whole) {
    /** Static, because applications read it through the static methods of {@code CurrentLease}. */
    private static final ThreadLocal<@Nullable LeaseScope> CURRENT = new ThreadLocal<>();

    /** Creates the scope of a method with a single lease. */
    public LeaseScope(FencedLease lease, @Nullable Holder holder, @Nullable LeaseScope outer) {
        this(lease, holder, outer, lease);
    }

    /** The owner of a lease that was acquired for the call. */
    public interface Holder {
        /** Called when a transaction has committed while the client could prove that it held the lease. */
        void committed();

        /** Returns whether {@code LockTemplate} has acquired the lease, which no annotation shows at startup. */
        default boolean isTask() {
            return false;
        }
    }

    /** An invocation of an annotated method, with its arguments bound. */
    @FunctionalInterface
    public interface Call {
        @Nullable
        Object run() throws Throwable;
    }

    /** Returns the innermost scope of this thread. */
    public static @Nullable LeaseScope current() {
        return CURRENT.get();
    }

    /** Returns the leases of a scope and of those around it, outermost first. */
    public static List<FencedLease> leases(@Nullable LeaseScope innermost) {
        if (innermost == null) {
            return new ArrayList<>();
        }
        SequencedSet<FencedLease> leases = new LinkedHashSet<>();
        for (LeaseScope scope = innermost; scope != null; scope = scope.outer()) {
            // Nested calls with the same lock share a lease. List it only once, at its outermost position.
            leases.addFirst(scope.lease());
        }
        return new ArrayList<>(leases);
    }

    /** Runs a method on this thread with the given lease as the current one. */
    public static @Nullable Object call(FencedLease lease, @Nullable Holder holder, Call method) throws Throwable {
        LeaseScope previous = swap(new LeaseScope(lease, holder, CURRENT.get()));
        try {
            return method.run();
        } finally {
            swap(previous);
        }
    }

    /** Sets the innermost scope of this thread, and returns the previous one. */
    public static @Nullable LeaseScope swap(@Nullable LeaseScope scope) {
        LeaseScope previous = CURRENT.get();
        if (scope == null) {
            CURRENT.remove();
        } else {
            CURRENT.set(scope);
        }
        return previous;
    }
}
