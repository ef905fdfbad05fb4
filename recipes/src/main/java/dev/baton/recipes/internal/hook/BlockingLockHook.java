package dev.baton.recipes.internal.hook;

import java.util.function.Consumer;

/**
 * A check that runs on the calling thread before each blocking lock acquisition. The Spring Boot starter uses it to
 * reject locks that would be released before the surrounding database transaction commits.
 */
public final class BlockingLockHook {
    private static volatile Consumer<String> check = path -> {};

    private BlockingLockHook() {}

    /** Sets the process-wide check, which receives the lock's path and throws an exception to reject it. */
    public static void set(Consumer<String> newCheck) {
        check = newCheck;
    }

    /** Runs the check, propagating its exception if it rejects the lock. */
    public static void run(String path) {
        check.accept(path);
    }
}
