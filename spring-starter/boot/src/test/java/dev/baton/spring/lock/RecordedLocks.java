package dev.baton.spring.lock;

import dev.baton.spring.intercept.LeaseScope;
import java.util.ArrayList;
import java.util.List;

/** Locks that exclude nobody, and only tell which of them the current thread holds. */
public final class RecordedLocks {
    private static final ScopedValue<List<String>> HELD = ScopedValue.newInstance();

    public static final LockTemplate TEMPLATE = new LockTemplate((locks, _, task) -> hold(locks, task), null);

    private RecordedLocks() {}

    private static Object hold(List<String> locks, LeaseScope.Call task) throws Throwable {
        List<String> all = new ArrayList<>(HELD.orElse(List.of()));
        all.addAll(locks);
        return ScopedValue.where(HELD, all).call(task::run);
    }

    /** Returns whether the current thread holds a lock, such as {@code orders:7}. */
    public static boolean isHeld(String lock) {
        return HELD.orElse(List.of()).contains(lock);
    }
}
