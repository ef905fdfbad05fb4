package dev.baton.server.runtime;

import dev.baton.server.driver.ServerDriver;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.net.tls.TlsMaterial;
import dev.baton.server.net.tls.TlsMaterialException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the state machine when the server's certificates expire, and whether it has rejected changed files. Logs a warning
 * once a day for each certificate that expires soon. Thread-safe.
 */
public final class CertificateMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateMonitor.class);
    private static final long WARNING_DAYS = 30;
    private static final long INTERVAL_SECONDS = 10;
    private static final long CHECKS_PER_DAY = TimeUnit.DAYS.toSeconds(1) / INTERVAL_SECONDS;

    private final List<TlsMaterial> materials = new CopyOnWriteArrayList<>();
    private final ServerEventLoop eventLoop;
    private final ServerDriver driver;
    private final ThreadFactory threads;

    public CertificateMonitor(ServerEventLoop eventLoop, ServerDriver driver) {
        this.eventLoop = eventLoop;
        this.driver = driver;
        this.threads = eventLoop.workerThreads("baton-tls");
    }

    /** Adds the files of a port. */
    public void add(TlsMaterial material) {
        materials.add(material);
    }

    /** Checks the certificates immediately and then regularly. The files may change, and reading them can block. */
    public void start() {
        if (!materials.isEmpty()) {
            startCheck(0);
        }
    }

    private void startCheck(long number) {
        threads.newThread(() -> check(number)).start();
    }

    private void check(long number) {
        SortedMap<Path, Dates> dates = refresh();
        onEventLoop(() -> {
            if (number % CHECKS_PER_DAY == 0) {
                dates.forEach(this::warn);
            }
            eventLoop.executor().schedule(() -> startCheck(number + 1), INTERVAL_SECONDS, TimeUnit.SECONDS);
        });
    }

    /** Reads any changed files, and reports the result to the state machine. */
    private SortedMap<Path, Dates> refresh() {
        SortedMap<Path, Dates> dates = dates();
        boolean rejected = materials.stream().anyMatch(TlsMaterial::isStale);
        onEventLoop(() -> driver.input(server ->
                server.certificates(firstMillis(dates, Dates::renewal), firstMillis(dates, Dates::expiry), rejected)));
        return dates;
    }

    private void onEventLoop(Runnable task) {
        try {
            eventLoop.executor().execute(task);
        } catch (RejectedExecutionException e) {
            // The server has stopped.
        }
    }

    private void warn(Path file, Dates dates) {
        Duration left = Duration.between(Instant.now(), dates.expiry());
        long days = left.isNegative() ? -1 : left.toDays();
        if (days <= WARNING_DAYS) {
            driver.report(events -> events.certificateExpires(file.toString(), days));
        }
    }

    private static long firstMillis(Map<Path, Dates> dates, Function<Dates, Instant> date) {
        return dates.values().stream()
                .map(date)
                .mapToLong(Instant::toEpochMilli)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns when the first certificate expires, or null if there is none. This method can block. */
    @Nullable
    Instant firstExpiry() {
        // An admin command waits for this, so it sees a renewal that the regular check has not found yet.
        return refresh().values().stream()
                .map(Dates::expiry)
                .min(Comparator.naturalOrder())
                .orElse(null);
    }

    private record Dates(Instant renewal, Instant expiry) {}

    private SortedMap<Path, Dates> dates() {
        SortedMap<Path, Dates> dates = new TreeMap<>();
        materials.forEach(material -> {
            Path file = material.keyFile();
            try {
                dates.put(file, new Dates(material.renewal(), material.expires()));
            } catch (TlsMaterialException e) {
                LOG.warn("the certificate cannot be read file={} cause={}", file, e.getMessage());
            }
        });
        return dates;
    }
}
