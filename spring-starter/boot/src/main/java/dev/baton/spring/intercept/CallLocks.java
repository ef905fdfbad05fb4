package dev.baton.spring.intercept;

import dev.baton.recipes.lock.LockOptions;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs a call under locks. The auto-configuration for locks provides the bean, and jobs use it for direct calls. */
public interface CallLocks {
    String BEAN_NAME = "batonCallLocks";

    /**
     * Invokes a method while holding the locks at the given paths.
     *
     * @param timeout how long to wait for all locks together; null for the default
     */
    @Nullable
    Object invoke(GuardedCall call, List<String> paths, @Nullable Duration timeout, LockOptions.Layout layout)
            throws Throwable;
}
