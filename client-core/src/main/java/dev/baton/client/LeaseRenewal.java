package dev.baton.client;

import dev.baton.client.event.ConnectionState;
import dev.baton.client.internal.SafeLogger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * Extends the lease of a session with syncs. All recipes of the session share this object, so that a thousand locks need
 * no more requests than one.
 *
 * <p>A renewal consists of two syncs, one after the other. It proves the session from a third of its timeout before
 * the first. With a renewal in each sixth of the timeout, half of the timeout is always left.
 */
final class LeaseRenewal {
    private static final Logger LOG = SafeLogger.of(LeaseRenewal.class);

    /** The longest lease after a renewal, in sixths of the session timeout. */
    private static final int SIXTHS_AFTER_SYNC = 4;

    private final BatonClient client;
    private final AtomicLong lastNanos = new AtomicLong(System.nanoTime() - Long.MAX_VALUE / 2);

    LeaseRenewal(BatonClient client) {
        this.client = client;
    }

    /**
     * Renews the lease if the client has not proved the session otherwise, and not renewed it for almost a sixth of the
     * timeout. Timers are not precise, so the recipe that sends the syncs can be early.
     */
    void renew() {
        long now = System.nanoTime();
        long sixth = Math.max(1, client.sessionTimeout().toNanos() / 6);
        long last = lastNanos.get();
        boolean proven = client.leaseExpiryNanos() - now > SIXTHS_AFTER_SYNC * sixth;
        if (proven
                || client.state() != ConnectionState.CONNECTED
                || now - last < sixth - sixth / 16
                || !lastNanos.compareAndSet(last, now)) {
            return;
        }
        BatonClient library = client.view(Caller.LIBRARY);
        library.syncAsync("/").thenCompose(first -> library.syncAsync("/")).whenComplete((done, error) -> {
            if (error != null) {
                LOG.debug("the session lease was not extended client={}", client, error);
            }
        });
    }
}
