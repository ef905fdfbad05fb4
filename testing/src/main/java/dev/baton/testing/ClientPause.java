package dev.baton.testing;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.internal.SharedThreads;
import dev.baton.client.internal.recipe.RecipeContext;
import java.util.concurrent.CountDownLatch;

/**
 * Freezes a client to simulate a long garbage collection pause. The client sends and receives nothing, and none of its
 * callbacks run. Other clients in the same JVM are not affected. Call {@link #close()} to resume it.
 *
 * <pre>{@code
 * try (ClientPause pause = ClientPause.of(first)) {
 *     second.acquire(...); // succeeds once the first client's session has expired
 * }
 * }</pre>
 */
public final class ClientPause implements AutoCloseable {
    private final CountDownLatch end = new CountDownLatch(1);

    private ClientPause() {}

    /** Gives every client created from now on its own thread, so that pausing one does not affect the others. */
    static void prepare() {
        try {
            SharedThreads.separate();
        } catch (IllegalAccessError e) {
            // This is the kit's first use of an internal package, and its server would need several more.
            throw new IllegalStateException(
                    "the test kit is on the class path, but Baton's client is on the module path. Run the tests on the"
                            + " class path; with Maven, set useModulePath=false for Surefire and Failsafe.",
                    e);
        }
    }

    /**
     * Pauses a client and returns once it is frozen.
     *
     * @param client a client created in a {@link BatonTest} or after the first embedded server was started. A client
     *     created earlier may share its thread with others, which are then paused too.
     */
    @CheckReturnValue
    public static ClientPause of(BatonClient client) {
        ClientPause pause = new ClientPause();
        CountDownLatch stopped = new CountDownLatch(2);
        Runnable block = () -> {
            stopped.countDown();
            pause.await(pause.end);
        };
        RecipeContext context = RecipeContext.of(client);
        context.callback(block);
        context.execute(block);
        pause.await(stopped);
        return pause;
    }

    private void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            end.countDown();
            Thread.currentThread().interrupt();
        }
    }

    /** Resumes the client. */
    @Override
    public void close() {
        end.countDown();
    }
}
