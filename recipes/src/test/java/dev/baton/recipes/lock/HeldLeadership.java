package dev.baton.recipes.lock;

import dev.baton.recipes.lock.RaceParticipant.Held;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** Passes the leadership from a selector's callback to another thread, which waits for it and later gives it up. */
final class HeldLeadership {
    private static final Held END = new Held(0, "", true, () -> true, () -> {});

    private final BlockingQueue<Held> offered = new LinkedBlockingQueue<>();

    /**
     * Runs in the callback. Returns when the other thread gives up the leadership, or throws if the selector interrupts
     * the callback first.
     */
    void lead(long token, String path, BooleanSupplier revoked) throws InterruptedException {
        CountDownLatch end = new CountDownLatch(1);
        AtomicBoolean over = new AtomicBoolean();
        offered.add(new Held(token, path, true, () -> over.get() || revoked.getAsBoolean(), end::countDown));
        try {
            end.await();
        } finally {
            over.set(true);
        }
    }

    /** Reports that no leadership will follow. */
    void end() {
        offered.add(END);
    }

    /** Waits for the next leadership that has not ended yet. */
    Held await() throws InterruptedException, TimeoutException {
        while (true) {
            Held held = offered.poll(RaceParticipant.PATIENCE.toSeconds(), TimeUnit.SECONDS);
            if (held == null || held == END) {
                throw new TimeoutException("never led");
            }
            if (!held.over().getAsBoolean()) {
                return held;
            }
        }
    }
}
