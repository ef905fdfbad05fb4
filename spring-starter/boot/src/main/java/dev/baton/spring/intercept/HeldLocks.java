package dev.baton.spring.intercept;

import java.util.List;
import java.util.stream.Stream;

/**
 * The locks that a piece of a bean's code is known to hold.
 *
 * @param entry the method at which the chain of calls has entered the bean
 * @param waits whether the locks outlast a future or a publisher, because it is returned or awaited
 * @param detached whether the code has left the entry's thread, or can run after the entry has returned
 */
record HeldLocks(MethodBody entry, List<DeclaredLock> locks, boolean waits, boolean detached) {
    HeldLocks with(List<DeclaredLock> more, boolean waits) {
        return new HeldLocks(entry, Stream.concat(locks.stream(), more.stream()).distinct().toList(), waits, detached);
    }

    HeldLocks detach() {
        return new HeldLocks(entry, List.of(), false, detached || !locks.isEmpty());
    }
}
