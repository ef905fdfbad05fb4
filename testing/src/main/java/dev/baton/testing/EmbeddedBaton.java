package dev.baton.testing;

import dev.baton.server.BatonServer;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * A Baton server in this process, for tests. It listens on a free port of the loopback address and keeps its data in a
 * temporary directory. Thread-safe.
 *
 * <pre>{@code
 * try (EmbeddedBaton server = EmbeddedBaton.start();
 *         BatonClient client = BatonClient.connect(server.connectString())) {
 *     ...
 * }
 * }</pre>
 *
 * <p>Only its options differ from those of a production server:
 *
 * <ul>
 *   <li>It grants session timeouts from 100 ms to one hour.
 *   <li>It answers all four-letter words.
 *   <li>It does not limit the number of connections.
 *   <li>It does not sync writes to the disk. Data survives {@link #kill()}, but not a power failure.
 * </ul>
 */
public final class EmbeddedBaton extends EmbeddedMember implements TestEnsemble {
    private static final Duration TICK = Duration.ofMillis(50);
    private static final Duration SESSION_TIMEOUT_MIN = Duration.ofMillis(100);

    /** Longer than clients ask for by default. Otherwise each of them would log a warning. */
    static final Duration SESSION_TIMEOUT_MAX = Duration.ofHours(1);

    private final Path home;
    private final ServerOptions options;
    private final ServerFaults faults;
    private BatonServer server;
    private boolean running = true;
    private boolean closed;

    private EmbeddedBaton(Path home, ServerOptions options, ServerFaults faults, BatonServer server) {
        this.home = home;
        this.options = options.withClientPort(server.clientPort());
        this.faults = faults;
        this.server = server;
    }

    /**
     * Starts a server and returns when it serves clients.
     *
     * @throws UncheckedIOException if the server cannot bind its port or write its directory
     */
    public static EmbeddedBaton start() {
        return start(UnaryOperator.identity());
    }

    /**
     * Starts a server with changed options and returns when it serves clients.
     *
     * @param change receives the options described above and returns the options for the start. {@link #close()} does
     *     not delete a data directory that it sets.
     * @throws dev.baton.server.options.InvalidOptionException if the options contradict each other
     * @throws UncheckedIOException if the server cannot bind its port or write its directory
     */
    public static EmbeddedBaton start(UnaryOperator<ServerOptions> change) {
        EmbeddedLog.keep();
        ClientPause.prepare();
        Path home = TemporaryDirectory.create("baton-embedded-");
        try {
            ServerOptions options = change.apply(defaults(home.resolve("data")));
            ServerFaults faults = new ServerFaults(1, Map.of());
            return new EmbeddedBaton(home, options, faults, faults.start(options));
        } catch (RuntimeException | Error e) {
            TemporaryDirectory.delete(home);
            throw e;
        }
    }

    private static ServerOptions defaults(Path dataDir) {
        return ServerOptions.DEFAULT
                .withDataDir(dataDir)
                .withClientPort(0)
                .with(OptionTable.CLIENT_PORT_ADDRESS, "127.0.0.1")
                .withTickTime(TICK)
                .withSessionTimeouts(SESSION_TIMEOUT_MIN, SESSION_TIMEOUT_MAX)
                .with(OptionTable.MAX_CLIENT_CNXNS, 0)
                .with(OptionTable.FORCE_SYNC, false)
                .with(OptionTable.PRE_ALLOC_SIZE, 0)
                .with(OptionTable.FOUR_LETTER_WORDS, List.of("*"));
    }

    @Override
    public int id() {
        return 1;
    }

    @Override
    public synchronized String connectString() {
        return server.connectString();
    }

    @Override
    public List<EmbeddedBaton> members() {
        return List.of(this);
    }

    @Override
    ServerFaults faults() {
        return faults;
    }

    /** Throws an exception, because there are no other members. */
    @Override
    public void dropMessagesTo(TestMember other) {
        throw withoutMembers("dropMessagesTo");
    }

    /** Throws an exception, because there are no other members. */
    @Override
    public void delayMessages(Duration delay) {
        throw withoutMembers("delayMessages");
    }

    /** Throws an exception, because there are no other members. */
    @Override
    public void isolateFromMembers() {
        throw withoutMembers("isolateFromMembers");
    }

    private static FaultNotSupportedException withoutMembers(String fault) {
        return new FaultNotSupportedException(fault, "a single server", "Start an ensemble with members = 3.");
    }

    @Override
    public TestMember leader() {
        return this;
    }

    /** Does nothing: a started server serves. */
    @Override
    public void awaitServing() {}

    /** Returns the client port. It does not change when the server restarts. */
    public synchronized int port() {
        return server.clientPort();
    }

    /** Returns the options of the server, with its actual port. */
    @Override
    public ServerOptions options() {
        return options;
    }

    @Override
    public synchronized boolean isRunning() {
        return running && !server.terminated().isDone();
    }

    /**
     * Expires a session, as the server does when the session timeout has passed without a request.
     *
     * @return whether the session existed
     * @throws IllegalStateException if the server does not run
     */
    @Override
    public synchronized boolean expireSession(long sessionId) {
        return running().expireSession(sessionId);
    }

    /**
     * Returns the number of live sessions.
     *
     * @throws IllegalStateException if the server does not run
     */
    public synchronized int sessionCount() {
        return running().sessionCount();
    }

    @Override
    public synchronized void stop() {
        server.close();
        running = false;
    }

    @Override
    public synchronized void kill() {
        server.kill();
        running = false;
    }

    @Override
    public synchronized void restart() {
        if (closed) {
            throw new IllegalStateException(this + " is closed");
        }
        stop();
        server = Restart.onSamePort(options, faults);
        running = true;
    }

    /** Stops the server and deletes its temporary directory. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        stop();
        TemporaryDirectory.delete(home);
    }

    private BatonServer running() {
        if (!running) {
            throw new IllegalStateException(this + " does not run");
        }
        return server;
    }

    @Override
    public String toString() {
        return "EmbeddedBaton[" + options.get(OptionTable.CLIENT_PORT_ADDRESS) + ":"
                + options.get(OptionTable.CLIENT_PORT) + "]";
    }
}
