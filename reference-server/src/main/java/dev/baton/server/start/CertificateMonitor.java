package dev.baton.server.start;

import dev.baton.server.driver.ServerDriver;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.net.tls.TlsMaterial;
import dev.baton.server.net.tls.TlsMaterialException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs a warning once a day if the server's certificate expires soon. */
public final class CertificateMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateMonitor.class);
    private static final long WARNING_DAYS = 30;

    private final TlsMaterial material;
    private final String file;
    private final ServerEventLoop eventLoop;
    private final ServerDriver driver;
    private final ThreadFactory threads;

    /** @param file the name of the certificate file, for the log */
    public CertificateMonitor(TlsMaterial material, String file, ServerEventLoop eventLoop, ServerDriver driver) {
        this.material = material;
        this.file = file;
        this.eventLoop = eventLoop;
        this.driver = driver;
        this.threads = eventLoop.workerThreads("baton-tls");
    }

    /** Checks the certificate immediately and then once a day. The file may change, and reading it can block. */
    public void start() {
        threads.newThread(this::check).start();
    }

    private void check() {
        try {
            long days = Duration.between(Instant.now(), material.expires()).toDays();
            boolean expired = material.expires().isBefore(Instant.now());
            eventLoop.executor().execute(() -> {
                if (expired || days <= WARNING_DAYS) {
                    driver.report(events -> events.certificateExpires(file, expired ? -1 : days));
                }
                eventLoop.executor().schedule(this::start, 1, TimeUnit.DAYS);
            });
        } catch (TlsMaterialException e) {
            LOG.warn("the certificate cannot be read file={} cause={}", file, e.getMessage());
        }
    }
}
