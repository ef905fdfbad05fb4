package dev.baton.samples.stalepong;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Uses {@link LockHandle#isHeld()}, which counts only replies to requests that went through the leader. */
final class BatonParticipant implements Participant {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final BatonClient client;
    private final Mutex mutex;
    private volatile @Nullable LockHandle handle;

    BatonParticipant(String server, String path, Duration sessionTimeout) {
        client = BatonClient.connect(ClientOptions.of(server).withSessionTimeout(sessionTimeout));
        mutex = Mutex.on(client, path);
    }

    @Override
    public void acquire() throws InterruptedException {
        handle = mutex.acquire(PATIENCE);
    }

    @Override
    public boolean believesToHold() {
        LockHandle held = handle;
        return held != null && held.isHeld();
    }

    @Override
    public void close() {
        client.close();
    }
}
