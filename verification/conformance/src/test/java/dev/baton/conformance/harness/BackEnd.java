package dev.baton.conformance.harness;

import dev.baton.server.file.SessionSecret;
import dev.baton.server.options.OptionTable;
import dev.baton.server.session.SessionPasswords;
import dev.baton.simulation.hosted.TestHost;
import dev.baton.testing.InProcessEnsemble;
import dev.baton.testing.SessionExpiry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The servers on which the recipe tests run: single servers as processes, and ensembles of three members. Baton's
 * ensemble runs in this process, and Apache's members are processes.
 *
 * <p>Each starts when a test first needs it. All suites of this JVM share it, and no test stops it.
 */
public enum BackEnd {
    /** One server of Apache ZooKeeper. */
    APACHE(1),
    /** One server of Baton. */
    BATON(1),
    /** Three servers of Apache ZooKeeper, each in a separate process. */
    APACHE_ENSEMBLE(3),
    /** Three servers of Baton in this process, with their logs on disk. */
    BATON_ENSEMBLE(3),
    /**
     * Three servers of Baton in a simulated ensemble. Each test has a new one, see {@link SimulatedEnsembleExtension}.
     */
    SIMULATED(3);

    /** The secret from which Baton's ensemble derives the passwords of sessions. */
    private static final String SECRET = "known to all members and to the tests";

    private static final List<AutoCloseable> RUNNING = new ArrayList<>();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(BackEnd::closeAll));
    }

    private final int size;

    // guarded by the class
    private @Nullable String connectString;

    BackEnd(int size) {
        this.size = size;
    }

    /** Returns whether there are several members. */
    public boolean isEnsemble() {
        return size > 1;
    }

    /** Returns the connect string with all members. */
    public String connectString() {
        synchronized (BackEnd.class) {
            if (connectString == null) {
                connectString = start();
            }
            return connectString;
        }
    }

    /** Returns the connect string of one member, for connections that a test breaks. */
    public String oneMember() {
        return connectString().split(",", 2)[0];
    }

    /**
     * Ends a session on the servers, as if it had expired. When this method returns, its ephemeral znodes are deleted.
     * The client learns this with its next request.
     *
     * <p>A connected client can resume the session first. Then this method tries again. A test that must prevent this
     * cuts the client's link first.
     */
    public void endSession(long sessionId) {
        if (this == SIMULATED) {
            TestHost.endSession(sessionId);
            return;
        }
        SessionExpiry.expire(oneMember(), sessionId, passwords().passwordOf(sessionId));
    }

    /** Returns the paths that a session watches at the member of {@link #oneMember()}. */
    public List<String> watchedPaths(long sessionId) {
        if (this == SIMULATED) {
            return TestHost.watchedPaths(sessionId);
        }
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
            case SIMULATED -> throw new IllegalStateException("no test on a stage gets here");
            case BATON_ENSEMBLE -> SessionPasswords.keyed(SECRET.getBytes(StandardCharsets.UTF_8));
            case BATON -> {
                try {
                    Path directory = SharedServers.of(ServerKind.BATON).dataDir();
                    yield SessionPasswords.keyed(SessionSecret.readOrCreate(directory));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }

    private String start() {
        return switch (this) {
            case SIMULATED -> TestHost.connectString();
            case APACHE -> SharedServers.of(ServerKind.APACHE).connectString();
            case BATON -> SharedServers.of(ServerKind.BATON).connectString();
            case APACHE_ENSEMBLE -> SharedServers.ensemble(ServerKind.APACHE).connectString();
            case BATON_ENSEMBLE -> {
                InProcessEnsemble ensemble = InProcessEnsemble.start(
                        size,
                        0,
                        settings -> settings.with(OptionTable.SESSION_SECRET, SECRET)
                                .with(OptionTable.CONTAINER_CHECK_INTERVAL, ServerSettings.CONTAINER_CHECK_MILLIS)
                                .with(OptionTable.MIN_SESSION_TIMEOUT, ServerSettings.SESSION_TIMEOUT_MILLIS_MIN)
                                .with(OptionTable.MAX_SESSION_TIMEOUT, ServerSettings.SESSION_TIMEOUT_MILLIS_MAX));
                RUNNING.add(ensemble);
                yield ensemble.connectString();
            }
        };
    }

    private static void closeAll() {
        synchronized (BackEnd.class) {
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
