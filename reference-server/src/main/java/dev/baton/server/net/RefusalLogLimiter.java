package dev.baton.server.net;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Rate-limits log lines about refused connections. A host that keeps retrying, such as a health check, is logged once
 * per reason every ten minutes. Across all hosts, each reason is logged at most once per second. Not thread-safe.
 */
public final class RefusalLogLimiter {
    private static final long HOST_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long REASON_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int HOSTS_MAX = 256;

    /** When each reason was last logged. */
    private final Map<Enum<?>, Long> reasonNanos = new HashMap<>();

    /** When each host was last logged, most recent last. */
    private final Map<Refusal, Long> hostNanos = new LinkedHashMap<>();

    private record Refusal(Enum<?> reason, Object host) {}

    /** Returns whether a refusal should be logged, and if so, records it as logged. */
    public boolean tryPass(Enum<?> reason, Object peer, long nowNanos) {
        // Ignore the port, which differs for each connection.
        Object host = peer instanceof InetSocketAddress address ? address.getAddress() : peer;
        Refusal refusal = new Refusal(reason, host);
        if (isRecent(hostNanos.get(refusal), nowNanos, HOST_NANOS)
                || isRecent(reasonNanos.get(reason), nowNanos, REASON_NANOS)) {
            return false;
        }
        reasonNanos.put(reason, nowNanos);
        hostNanos.remove(refusal);
        hostNanos.put(refusal, nowNanos);
        if (hostNanos.size() > HOSTS_MAX) {
            hostNanos.remove(hostNanos.keySet().iterator().next());
        }
        return true;
    }

    private static boolean isRecent(@Nullable Long lineNanos, long nowNanos, long limit) {
        return lineNanos != null && nowNanos - lineNanos < limit;
    }
}
