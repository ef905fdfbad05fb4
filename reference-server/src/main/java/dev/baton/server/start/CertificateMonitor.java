package dev.baton.server.start;

import dev.baton.server.driver.ServerDriver;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.net.tls.TlsMaterial;
import dev.baton.server.net.tls.TlsMaterialException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks when the server's certificates expire, and logs a warning once a day for each that does so soon. Thread-safe. */
public final class CertificateMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateMonitor.class);
    private static final long WARNING_DAYS = 30;

    private final Map<Path, TlsMaterial> byFile = new ConcurrentHashMap<>();
    private final ServerEventLoop eventLoop;
    private final ServerDriver driver;
    private final ThreadFactory threads;

    public CertificateMonitor(ServerEventLoop eventLoop, ServerDriver driver) {
        this.eventLoop = eventLoop;
        this.driver = driver;
        this.threads = eventLoop.workerThreads("baton-tls");
    }

    /** Adds a certificate, unless another port uses the same file. */
    public void add(TlsMaterial material) {
        byFile.putIfAbsent(material.keyFile(), material);
    }

    /** Checks the certificates immediately and then once a day. The files may change, and reading them can block. */
    public void start() {
        if (!byFile.isEmpty()) {
            threads.newThread(this::check).start();
        }
    }

    private void check() {
        SortedMap<Path, Instant> expiries = expiries();
        eventLoop.executor().execute(() -> {
            expiries.forEach((file, expiry) -> {
                Duration left = Duration.between(Instant.now(), expiry);
                long days = left.isNegative() ? -1 : left.toDays();
                if (days <= WARNING_DAYS) {
                    driver.report(events -> events.certificateExpires(file.toString(), days));
                }
            });
            eventLoop.executor().schedule(this::start, 1, TimeUnit.DAYS);
        });
    }

    /** Returns when the first certificate expires, or null if there is none. This method can block. */
    @Nullable
    Instant firstExpiry() {
        return expiries().values().stream().min(Comparator.naturalOrder()).orElse(null);
    }

    private SortedMap<Path, Instant> expiries() {
        SortedMap<Path, Instant> expiries = new TreeMap<>();
        byFile.forEach((file, material) -> {
            try {
                expiries.put(file, material.expires());
            } catch (TlsMaterialException e) {
                LOG.warn("the certificate cannot be read file={} cause={}", file, e.getMessage());
            }
        });
        return expiries;
    }
}
