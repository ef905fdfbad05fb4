package dev.baton.server.net.client;

import dev.baton.server.health.Limit;
import dev.baton.server.net.RefusalLogLimiter;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts refused connections by reason, and logs them. Confined to the event loop. */
final class RefusalCounter {
    private static final Logger LOG = LoggerFactory.getLogger(RefusalCounter.class);

    private final RefusalLogLimiter limiter = new RefusalLogLimiter();
    private final long[] counts = new long[RefusalReason.values().length];
    private final Consumer<Limit> onLimit;

    /** @param onLimit is told about each refusal that a limit has caused */
    RefusalCounter(Consumer<Limit> onLimit) {
        this.onLimit = onLimit;
    }

    /** Returns how many connections have been refused for this reason since startup. */
    long count(RefusalReason reason) {
        return counts[reason.ordinal()];
    }

    void add(RefusalReason reason, Object peer) {
        add(reason, peer, "");
    }

    /**
     * Counts a refused connection and logs it.
     *
     * @param cause additional text for the log, or an empty string
     */
    void add(RefusalReason reason, Object peer, String cause) {
        long total = ++counts[reason.ordinal()];
        Limit limit = reason.limit();
        if (limit != null) {
            onLimit.accept(limit);
        }
        if (limiter.tryPass(reason, peer, System.nanoTime())) {
            String more = cause.isEmpty() ? "" : " cause=" + cause;
            LOG.warn("connection refused reason={} client={} total={}{}", reason, peer, total, more);
        }
    }
}
