package dev.baton.server.driver;

import dev.baton.server.zab.StorageOp;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Reports a disk that does not complete an operation for a second. The log thread cannot report that itself, because it
 * is blocked on the disk. The timer runs only while operations are outstanding. Confined to the event loop.
 */
final class StorageStallDetector {
    static final long PATIENCE_MILLIS = 1_000;

    private final Consumer<Runnable> timer;
    private final LongSupplier persistedToken;
    private final LongConsumer onStall;
    private long submittedToken;
    private long expectedToken;
    private boolean armed;
    private boolean stalled;

    /**
     * @param timer runs a task on the event loop after {@link #PATIENCE_MILLIS}
     * @param persistedToken returns the last token that the storage has completed
     * @param onStall receives the duration of the stall so far in milliseconds, once per stall
     */
    StorageStallDetector(Consumer<Runnable> timer, LongSupplier persistedToken, LongConsumer onStall) {
        this.timer = timer;
        this.persistedToken = persistedToken;
        this.onStall = onStall;
    }

    /** Records operations that were submitted to the storage. */
    void submitted(List<StorageOp> ops) {
        for (StorageOp op : ops) {
            // Monitor only log appends for stalls. Other operations can legitimately take long, for example if they
            // rebuild the tree.
            if (op.kind() == StorageOp.Kind.APPEND) {
                submittedToken = op.token();
            }
        }
        if (!armed && submittedToken > persistedToken.getAsLong()) {
            arm();
        }
    }

    /** Returns whether the last check found the disk stalled. */
    boolean isStalled() {
        return stalled;
    }

    private void arm() {
        armed = true;
        expectedToken = submittedToken;
        timer.accept(this::check);
    }

    private void check() {
        armed = false;
        long persisted = persistedToken.getAsLong();
        boolean stallsNow = persisted < expectedToken;
        if (stallsNow && !stalled) {
            onStall.accept(PATIENCE_MILLIS);
        }
        stalled = stallsNow;
        if (submittedToken > persisted) {
            arm();
        }
    }
}
