package dev.baton.testing;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.SharedThreads;
import java.util.concurrent.CountDownLatch;

/**
 * Stops a client as a long garbage collection of its process does. It sends and receives nothing, and no callback runs.
 * Other clients in the process of the test continue. The pause ends with {@link #close()}.
 *
 * <pre>{@code
 * try (ClientPause pause = ClientPause.of(first)) {
 *     second.acquire(...); // succeeds after the session timeout of the first client
 * }
 * }</pre>
 */
public final class ClientPause implements AutoCloseable {
    private final CountDownLatch end = new CountDownLatch(1);

    private ClientPause() {}

    /** Gives each further client its own thread, so that a pause stops no other client. */
    static void prepare() {
        SharedThreads.separate();
    }

    /**
     * Stops a client and returns when it has stopped.
     *
     * @param client a client that was created after the first embedded server, or in a {@link BatonTest}. Older clients
     *     can share a thread with others, which then stop too.
     */
    @CheckReturnValue
    public static ClientPause of(BatonClient client) {
        ClientPause pause = new ClientPause();
        CountDownLatch stopped = new CountDownLatch(2);
        Runnable block = () -> {
            stopped.countDown();
            pause.await(pause.end);
        };
        ClientHooks.runCallback(client, block);
        ClientHooks.runOnEventLoop(client, block);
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

    /** Lets the client continue. */
    @Override
    public void close() {
        end.countDown();
    }
}
