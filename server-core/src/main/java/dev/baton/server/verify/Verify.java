package dev.baton.server.verify;

import dev.baton.server.zab.log.InvariantViolationException;
import org.jspecify.annotations.Nullable;

/** Checks invariants, which must hold whatever clients, peers and disks do. */
public final class Verify {
    private Verify() {}

    /**
     * Throws an exception if an invariant does not hold.
     *
     * @throws InvariantViolationException if it does not hold
     */
    public static void that(boolean holds, String invariant) {
        if (!holds) {
            throw new InvariantViolationException(invariant);
        }
    }

    /** Throws an exception if an invariant does not hold. The two numbers are included in the message. */
    public static void that(boolean holds, String invariant, long first, long second) {
        if (!holds) {
            throw new InvariantViolationException(
                    invariant + " (0x" + Long.toHexString(first) + ", 0x" + Long.toHexString(second) + ")");
        }
    }

    /** Returns the value, or throws an exception if it is null. */
    public static <T> T notNull(@Nullable T value, String invariant) {
        if (value == null) {
            throw new InvariantViolationException(invariant);
        }
        return value;
    }
}
