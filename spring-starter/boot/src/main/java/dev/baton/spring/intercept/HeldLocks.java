package dev.baton.spring.intercept;

import java.util.List;
import java.util.stream.Stream;

/**
 * The locks that a piece of a bean's code is known to hold.
 *
 * @param waits whether the locks outlast a future or a publisher, because it is returned or awaited
 * @param detached whether the code has lost locks, because it can run on another thread or after their release
 */
record HeldLocks(List<DeclaredLock> locks, boolean waits, boolean detached) {
    static final HeldLocks NONE = new HeldLocks(List.of(), false, false);

    HeldLocks with(List<DeclaredLock> more, boolean waits) {
        return new HeldLocks(
                Stream.concat(locks.stream(), more.stream()).distinct().toList(), waits, detached);
    }

    HeldLocks detach() {
        return new HeldLocks(List.of(), false, detached || !locks.isEmpty());
    }
}
