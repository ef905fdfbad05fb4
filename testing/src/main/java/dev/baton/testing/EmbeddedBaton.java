package dev.baton.testing;

import dev.baton.server.BatonServer;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * An embedded Baton server for tests. It listens on a free loopback port and keeps its data in a temporary directory.
 * This class is thread-safe.
 *
 * <pre>{@code
 * try (EmbeddedBaton server = EmbeddedBaton.start();
 *         BatonClient client = BatonClient.connect(server.connectString())) {
 *     ...
 * }
 * }</pre>
 *
 * <p>It is the production server, not a mock, and differs only in its options:
 *
 * <ul>
 *   <li>It grants session timeouts from 100 ms to one hour.
 *   <li>It answers all four-letter words.
 *   <li>It does not limit the number of connections.
 *   <li>It does not sync writes to disk. Data survives {@link #kill()}, but not a power failure.
 * </ul>
 *
 * <p>It issues larger fencing tokens than any earlier test server, so tests can share a fenced database. This does not
 * apply if you choose its directories yourself.
 */
public final class EmbeddedBaton extends EmbeddedMember implements TestEnsemble {
    private static final Duration TICK = Duration.ofMillis(50);
    private static final Duration SESSION_TIMEOUT_MIN = Duration.ofMillis(100);

    /** The maximum session timeout. It must exceed the clients' default, or every client would log a warning. */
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
     * Starts a server and waits until it is serving clients.
     *
     * @throws UncheckedIOException if the server cannot bind its port or write to its directory
     */
    public static EmbeddedBaton start() {
        return start(UnaryOperator.identity());
    }

    /**
     * Starts a server with custom options and waits until it is serving clients.
     *
     * @param change receives the default test options and returns the options to use. If it sets a data directory,
     *     {@link #close()} does not delete that directory.
     * @throws dev.baton.server.options.InvalidOptionException if the options contradict each other
     * @throws UncheckedIOException if the server cannot bind its port or write to its directory
     */
    public static EmbeddedBaton start(UnaryOperator<ServerOptions> change) {
        EmbeddedLog.keep();
        ClientPause.prepare();
        Path home = TemporaryDirectory.create("baton-embedded-");
        try {
            ServerOptions options = change.apply(defaults(home.resolve("data")));
            if (options.dataDir().startsWith(home) && Files.notExists(options.dataDir())) {
                GrowingTokens.initialize(List.of(options));
            }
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

    /** Always throws {@code FaultNotSupportedException}, because there are no other members. */
    @Override
    public void dropMessagesTo(TestMember other) {
        throw withoutMembers("dropMessagesTo");
    }

    /** Always throws {@code FaultNotSupportedException}, because there are no other members. */
    @Override
    public void delayMessages(Duration delay) {
        throw withoutMembers("delayMessages");
    }

    /** Always throws {@code FaultNotSupportedException}, because there are no other members. */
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

    /** Does nothing, because a standalone server is serving as soon as it has started. */
    @Override
    public void awaitServing() {}

    /** Returns the client port. It does not change when the server restarts. */
    public synchronized int port() {
        return server.clientPort();
    }

    /** Returns the server's options, including its actual port. */
    @Override
    public ServerOptions options() {
        return options;
    }

    @Override
    public synchronized boolean isRunning() {
        return running && !server.terminated().isDone();
    }

    /**
     * Expires a session, as if its session timeout had elapsed.
     *
     * @return whether the session existed
     * @throws IllegalStateException if the server is not running
     */
    @Override
    public synchronized boolean expireSession(long sessionId) {
        return running().expireSession(sessionId);
    }

    /**
     * Returns the number of live sessions.
     *
     * @throws IllegalStateException if the server is not running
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
            throw new IllegalStateException(this + " is not running");
        }
        return server;
    }

    @Override
    public String toString() {
        return "EmbeddedBaton[" + options.get(OptionTable.CLIENT_PORT_ADDRESS) + ":"
                + options.get(OptionTable.CLIENT_PORT) + "]";
    }
}
