package dev.baton.recipes.internal.hook;

import java.util.function.Consumer;

/**
 * A check that runs on the calling thread before each blocking acquisition of a lock. The Spring Boot starter sets it,
 * to refuse locks in a database transaction that commits only after their release.
 */
public final class BlockingLockHook {
    private static volatile Consumer<String> check = path -> {};

    private BlockingLockHook() {}

    /** Sets the check of this process. It receives the path of the lock, and throws an exception to refuse it. */
    public static void set(Consumer<String> newCheck) {
        check = newCheck;
    }

    /** Throws the exception of the check, if the check refuses the lock. */
    public static void run(String path) {
        check.accept(path);
    }
}
