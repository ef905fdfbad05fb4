package dev.baton.server.start;

import dev.baton.server.net.Endpoint;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits at the start until the host name of this server has an address of this machine. An orchestrator can publish the
 * name later than it starts the process, or still publish the address of the previous container.
 */
public final class OwnHostName {
    private static final Logger LOG = LoggerFactory.getLogger(OwnHostName.class);
    private static final long RETRY_NANOS = 1_000_000_000L;
    private static final long LOG_NANOS = 60 * RETRY_NANOS;
    private static final int ANY_PORT = 0;

    private OwnHostName() {}

    /**
     * Returns when the server can listen at the address of an endpoint. It logs one line a minute while it waits.
     *
     * @throws InterruptedIOException if the thread is interrupted; the interrupt flag stays set
     */
    public static void await(@Nullable Endpoint endpoint) throws InterruptedIOException {
        if (endpoint != null) {
            awaitAny(List.of(endpoint));
        }
    }

    /**
     * Does the same as {@link #await(Endpoint)} until the server can listen at one of several endpoints.
     *
     * @throws InterruptedIOException if the thread is interrupted; the interrupt flag stays set
     */
    public static void awaitAny(List<Endpoint> endpoints) throws InterruptedIOException {
        await(() -> problemOfAll(endpoints), System::nanoTime, LockSupport::parkNanos);
    }

    private static @Nullable String problemOfAll(List<Endpoint> endpoints) {
        StringJoiner problems = new StringJoiner("; ");
        for (Endpoint endpoint : endpoints) {
            String problem = endpoint.isLiteral() ? null : problemOf(endpoint);
            if (problem == null) {
                return null;
            }
            problems.add(problem);
        }
        return problems.toString();
    }

    /** Stops the calling thread for some time. */
    interface Pause {
        void nanos(long nanos);
    }

    /** @param problem returns why the server has to wait, or null if it can go on. */
    static void await(Supplier<@Nullable String> problem, LongSupplier clock, Pause pause)
            throws InterruptedIOException {
        long logNanos = clock.getAsLong();
        for (String found = problem.get(); found != null; found = problem.get()) {
            if (clock.getAsLong() - logNanos >= 0) {
                logNanos = clock.getAsLong() + LOG_NANOS;
                LOG.warn("waiting for the address of this server's own host name: {}", found);
            }
            pause.nanos(RETRY_NANOS);
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("Interrupted while the server waited for its host name: " + found);
            }
        }
    }

    /** Returns why the server cannot listen at the address of this name yet, or null if it can. */
    private static @Nullable String problemOf(Endpoint endpoint) {
        InetAddress address;
        try {
            address = endpoint.lookUp().getAddress();
        } catch (UnknownHostException e) {
            return "the name " + endpoint.host() + " has no address";
        }
        try (ServerSocket probe = new ServerSocket(ANY_PORT, 1, address)) {
            return probe.isBound() ? null : "no port is free at " + address;
        } catch (BindException e) {
            return "the name " + endpoint.host() + " has the address " + address.getHostAddress()
                    + ", which this machine does not have. If that is right, set quorumListenOnAllIPs=true";
        } catch (IOException e) {
            LOG.debug("the address cannot be tried", e);
            return null;
        }
    }
}
