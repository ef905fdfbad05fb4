package dev.baton.testing.harness;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.server.file.SessionSecret;
import dev.baton.server.options.OptionTable;
import dev.baton.server.session.SessionPasswords;
import dev.baton.testing.EmbeddedEnsemble;
import dev.baton.testing.SessionExpiry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Servers that listen on real sockets. Baton's run in this JVM, and Apache ZooKeeper's are processes.
 *
 * <p>Each starts when a test first needs it. All suites in this JVM share it, so a test must not stop it.
 */
public enum RealBackEnd implements BackEnd {
    /** A standalone Apache ZooKeeper server. */
    APACHE,
    /** A standalone Baton server. */
    BATON,
    /** Three Apache ZooKeeper servers, each in a separate process. */
    APACHE_ENSEMBLE,
    /** Three Baton servers in this process, with their logs on disk. */
    BATON_ENSEMBLE;

    /** The secret from which the Baton ensemble derives session passwords. */
    private static final String SECRET = "known to all members and to the tests";

    private static final List<AutoCloseable> RUNNING = new ArrayList<>();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(RealBackEnd::closeAll));
    }

    // Guarded by the class's monitor.
    private @Nullable String connectString;

    @Override
    public String connectString() {
        synchronized (RealBackEnd.class) {
            if (connectString == null) {
                connectString = start();
                openReceipts(connectString);
            }
            return connectString;
        }
    }

    @Override
    public void endSession(long sessionId) {
        SessionExpiry.expire(oneMember(), sessionId, passwords().passwordOf(sessionId));
    }

    @Override
    public List<String> watchedPaths(long sessionId) {
        List<String> paths = new ArrayList<>();
        boolean its = false;
        for (String line : FourLetterWords.ask(oneMember(), "wchc").lines().toList()) {
            if (line.startsWith("0x")) {
                its = line.trim().equals("0x" + Long.toHexString(sessionId));
            } else if (its) {
                paths.add(line.trim());
            }
        }
        return paths;
    }

    private SessionPasswords passwords() {
        return switch (this) {
            case APACHE, APACHE_ENSEMBLE -> SessionPasswords.apacheCompatible();
            case BATON_ENSEMBLE -> SessionPasswords.keyed(SECRET.getBytes(StandardCharsets.UTF_8));
            case BATON -> {
                try {
                    Path directory = SharedServers.of(ServerProduct.BATON).dataDir();
                    yield SessionPasswords.keyed(SessionSecret.readOrCreate(directory));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }

    private String start() {
        return switch (this) {
            case APACHE -> SharedServers.of(ServerProduct.APACHE).connectString();
            case BATON -> SharedServers.of(ServerProduct.BATON).connectString();
            case APACHE_ENSEMBLE -> SharedServers.ensemble(ServerProduct.APACHE).connectString();
            case BATON_ENSEMBLE -> {
                EmbeddedEnsemble ensemble = EmbeddedEnsemble.startEmpty(
                        3,
                        settings -> settings.with(OptionTable.SESSION_SECRET, SECRET)
                                .with(OptionTable.CONTAINER_CHECK_INTERVAL, ServerSettings.CONTAINER_CHECK_MILLIS)
                                .with(OptionTable.MIN_SESSION_TIMEOUT, ServerSettings.SESSION_TIMEOUT_MILLIS_MIN)
                                .with(OptionTable.MAX_SESSION_TIMEOUT, ServerSettings.SESSION_TIMEOUT_MILLIS_MAX));
                RUNNING.add(ensemble);
                yield ensemble.connectString();
            }
        };
    }

    /**
     * Creates the parent of all receipts, open to everyone. Otherwise it would get the ACL of whichever test writes
     * first. Another client's first write would then be rejected and sent again, and a test that drops the reply to one
     * write would hit that attempt.
     */
    private static void openReceipts(String servers) {
        try (BatonClient client =
                BatonClient.connect(ClientOptions.of(servers).withOperationTimeout(Duration.ofMinutes(1)))) {
            if (client.exists("/baton-receipts").isEmpty()) {
                client.create("/baton-receipts", new byte[0]);
            }
        }
    }

    private static void closeAll() {
        synchronized (RealBackEnd.class) {
            for (AutoCloseable each : RUNNING) {
                try {
                    each.close();
                } catch (Exception e) {
                    System.err.println("not closed: " + e);
                }
            }
        }
    }
}
