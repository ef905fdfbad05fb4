package dev.baton.spring.intercept;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs a call under locks. The auto-configuration for locks provides the bean, and jobs use it for direct calls. */
public interface CallLocks {
    String BEAN_NAME = "batonCallLocks";

    /**
     * Invokes a method while holding the locks at the given paths, with the default timeout and layout.
     *
     * @param adviceIfBusy a sentence for the exception, if another caller keeps a lock for too long
     */
    @Nullable
    Object invoke(GuardedCall call, List<String> paths, String adviceIfBusy) throws Throwable;
}
