package dev.baton.server;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.server.admin.LeaderMoves;
import dev.baton.server.driver.AuditLog;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.stats.EnsembleStats;
import dev.baton.server.stats.ZxidDigest;
import dev.baton.server.tree.DataTree;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running Baton server: a standalone server or a member of an ensemble. Thread-safe.
 *
 * <pre>{@code
 * try (BatonServer server = BatonServer.start(ServerOptions.DEFAULT.withDataDir(dir).withClientPort(0));
 *         BatonClient client = BatonClient.connect(server.connectString())) {
 *     ...
 * }
 * }</pre>
 *
 * <p>Methods that query the server block on its event loop. They throw {@link IllegalStateException} if it does not
 * respond within 30 s, if the server is closed, or if the calling thread is interrupted, in which case the interrupt
 * status is preserved.
 */
public final class BatonServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BatonServer.class);

    /**
     * The timeout for handing over leadership, which normally takes milliseconds. It is short so that most of the
     * shutdown timeout remains for the shutdown itself.
     */
    private static final long HAND_OVER_SECONDS_MAX = 3;

    private final ServerAssembly parts;
    private boolean closed;

    private BatonServer(ServerAssembly parts) {
        this.parts = parts;
    }

    /**
     * Starts a server and waits until it accepts connections. An ensemble member serves clients only once it has a
     * leader, which this method does not wait for.
     *
     * @throws dev.baton.server.options.InvalidOptionException if the options contradict each other
     * @throws dev.baton.server.storage.StorageException if another server uses the data directory, or if its files are
     *     damaged
     * @throws UncheckedIOException if the server cannot bind a port or write to its directory
     */
    @CheckReturnValue
    public static BatonServer start(ServerOptions options) {
        ServerAssembly parts = new ServerAssembly(options);
        parts.start();
        BatonServer server = new BatonServer(parts);
        parts.ended.onFailure(() -> server.end(/* abrupt= */ true));
        return server;
    }

    /** Returns the plaintext client port, or 0 if there is none. A reconfiguration can change it. */
    public int clientPort() {
        return parts.acceptor.address().getPort();
    }

    /** Returns the TLS client port, or 0 if there is none. */
    public int secureClientPort() {
        return parts.acceptor.secureAddress().getPort();
    }

    /** Returns the admin HTTP port, or 0 if there is none. See the option {@code admin.enableServer}. */
    public int adminPort() {
        return parts.http == null ? 0 : parts.http.port();
    }

    /** Returns the port that serves only metrics, or 0 if there is none. */
    public int metricsPort() {
        return parts.http == null ? 0 : parts.http.metricsPort();
    }

    /** Returns the connect string for clients on this machine. It uses the plaintext port if there is one. */
    public String connectString() {
        InetSocketAddress address =
                parts.options.hasPlainPort() ? parts.acceptor.address() : parts.acceptor.secureAddress();
        String host = address.getAddress().isAnyLocalAddress() ? "127.0.0.1" : address.getHostString();
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + address.getPort();
    }

    /** Returns the options that the server was started with. */
    public ServerOptions options() {
        return parts.options;
    }

    /**
     * Returns a future that completes with the reason when the server terminates: {@link #close()}, {@link #kill()}, a
     * disk failure or a fatal error. After a failure, the server closes itself. Dependent stages run on the thread that
     * terminates the server, possibly while the JVM is out of memory.
     */
    @CheckReturnValue
    public CompletableFuture<String> terminated() {
        return parts.ended.reason().copy();
    }

    /**
     * Expires a session as if its timeout had elapsed. This method returns before the session's ephemeral znodes are
     * deleted.
     *
     * @return whether the session existed
     */
    public boolean expireSession(long sessionId) {
        return parts.eventLoop.await(() -> {
            boolean known = parts.driver.view().sessions().stream()
                    .anyMatch(b -> b.sessionIds().contains(sessionId));
            if (known) {
                parts.driver.input(machine -> machine.expire(sessionId));
            }
            return known;
        });
    }

    /** Returns the zxid of the last transaction that this server has applied. */
    public long lastZxid() {
        return parts.eventLoop.await(() -> parts.driver.view().serverStats().lastZxid());
    }

    /** Returns the current role, epoch and last zxid of this server. */
    public ServerStatus status() {
        return parts.eventLoop.await(() -> {
            EnsembleStats stats = parts.driver.view().ensemble();
            ZxidDigest tree = parts.driver.view().digest();
            return new ServerStatus(
                    ServerStatus.Role.valueOf(stats.mode().name()),
                    stats.leader(),
                    stats.epoch(),
                    tree.zxid(),
                    tree.digest());
        });
    }

    /** Returns the number of live sessions. */
    public int sessionCount() {
        return parts.eventLoop.await(() -> parts.driver.view().serverStats().sessionCount());
    }

    /**
     * Simulates a process crash, for tests. Connections are dropped, sessions stay open, and nothing more is written.
     * Every acknowledged write is already on disk.
     */
    public void kill() {
        end(true);
    }

    /**
     * Shuts the server down gracefully. It closes the connections, writes all accepted transactions, and keeps the
     * sessions for the next start. With a separate {@code dataLogDir}, it also writes a snapshot. With
     * {@code moveLeaderOnStop}, a leader first hands over its leadership.
     */
    @Override
    public void close() {
        end(false);
    }

    private synchronized void end(boolean abrupt) {
        if (closed) {
            return;
        }
        closed = true;
        if (!abrupt && parts.options.get(OptionTable.MOVE_LEADER_ON_STOP)) {
            handOverLeadership();
        }
        if (parts.http != null) {
            parts.http.close();
        }
        Future<Optional<DataTree>> stopped = parts.eventLoop.submit(() -> {
            parts.driver.stop();
            parts.closePorts();
            return Optional.ofNullable(parts.driver.committedTree());
        });
        // A test may have paused the event loop. Resume it only after the stop task is queued, so that the server stops
        // without reading the data that arrived during the pause.
        parts.hooks.onEnd();
        Optional<DataTree> committed = Optional.empty();
        try {
            committed = ServerEventLoop.resultOf(stopped);
        } catch (IllegalStateException e) {
            LOG.warn("the event loop did not respond while the server was stopping", e);
        }
        if (abrupt) {
            parts.storage.kill();
        } else {
            committed.ifPresentOrElse(parts.storage::close, parts.storage::close);
        }
        parts.eventLoop.close();
        parts.ended.closed(abrupt ? "killed" : "closed");
        LOG.info("stopped address={} abrupt={}", parts.addresses(), abrupt);
        if (!abrupt) {
            parts.audit(AuditLog::stopped);
        }
    }

    private void handOverLeadership() {
        try {
            CompletableFuture.supplyAsync(
                            () -> LeaderMoves.handOver(parts.driver.view(), parts.info), parts.eventLoop.executor())
                    .thenCompose(moved -> moved)
                    .get(HAND_OVER_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
            LOG.warn("stopping without a confirmed leadership transfer: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
