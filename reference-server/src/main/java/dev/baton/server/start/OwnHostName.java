package dev.baton.server.start;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.net.Endpoint;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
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
 * Waits at startup until this server's host name resolves to a local address. An orchestrator may publish the name only
 * after starting the process, or may still be publishing the previous container's address.
 */
public final class OwnHostName {
    private static final Logger LOG = LoggerFactory.getLogger(OwnHostName.class);
    private static final long RETRY_NANOS = 1_000_000_000L;
    private static final long LOG_NANOS = 60 * RETRY_NANOS;
    private static final int ANY_PORT = 0;

    private OwnHostName() {}

    /**
     * Blocks until the server can listen on an endpoint's address, and logs one line per minute while it waits.
     *
     * @throws InterruptedIOException if the thread is interrupted; the interrupt flag stays set
     */
    public static void await(@Nullable Endpoint endpoint) throws InterruptedIOException {
        if (endpoint != null) {
            awaitAny(List.of(endpoint));
        }
    }

    /**
     * Like {@link #await(Endpoint)}, but waits only until the server can listen at one of several endpoints.
     *
     * @throws InterruptedIOException if the thread is interrupted; the interrupt flag stays set
     */
    public static void awaitAny(List<Endpoint> endpoints) throws InterruptedIOException {
        await(() -> problemOfAll(endpoints), System::nanoTime, LockSupport::parkNanos);
    }

    /**
     * Returns why members on other machines cannot reach this one, or null if there is no sign of that. Debian and
     * Ubuntu map the machine's name to 127.0.1.1 in {@code /etc/hosts}. This method looks up names and can block.
     */
    public static @Nullable String loopbackProblem(ServerOptions options) {
        EnsembleConfig ensemble = options.ensembleConfig().orElse(null);
        if (ensemble == null || options.get(OptionTable.QUORUM_LISTEN_ON_ALL_IPS)) {
            return null;
        }
        for (String host : ensemble.member(options.serverId()).hosts()) {
            InetAddress address = new Endpoint(host, ANY_PORT).isLiteral() ? null : addressOf(host);
            if (address != null && address.isLoopbackAddress() && spansMachines(ensemble)) {
                return "This member's host name " + host + " resolves to the loopback address "
                        + address.getHostAddress() + ", so members on other machines cannot connect to it. Correct the"
                        + " entry in /etc/hosts, or set quorumListenOnAllIPs=true.";
            }
        }
        return null;
    }

    private static boolean spansMachines(EnsembleConfig ensemble) {
        return ensemble.members().values().stream()
                .flatMap(member -> member.hosts().stream())
                .map(OwnHostName::addressOf)
                .anyMatch(address -> address == null || !address.isLoopbackAddress());
    }

    private static @Nullable InetAddress addressOf(String host) {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            return null;
        }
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

    /** Sleeps between two attempts. */
    interface Pause {
        void nanos(long nanos);
    }

    /**
     * @param problem returns why the server's host name does not resolve to a local address yet, or null once it does
     */
    static void await(Supplier<@Nullable String> problem, LongSupplier clock, Pause pause)
            throws InterruptedIOException {
        long logNanos = clock.getAsLong();
        for (String found = problem.get(); found != null; found = problem.get()) {
            if (clock.getAsLong() - logNanos >= 0) {
                logNanos = clock.getAsLong() + LOG_NANOS;
                LOG.warn("waiting for this server's host name to resolve to a local address: {}", found);
            }
            pause.nanos(RETRY_NANOS);
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException(
                        "Interrupted while waiting for the server's host name to resolve: " + found);
            }
        }
    }

    /** Returns why the server cannot listen on this host name's address yet, or null if it can. */
    private static @Nullable String problemOf(Endpoint endpoint) {
        InetAddress address;
        try {
            address = endpoint.lookUp().getAddress();
        } catch (UnknownHostException e) {
            return "the name " + endpoint.host() + " cannot be resolved";
        }
        try (ServerSocket probe = new ServerSocket(ANY_PORT, 1, address)) {
            return probe.isBound() ? null : "cannot bind any port on " + address;
        } catch (BindException e) {
            return "the name " + endpoint.host() + " resolves to " + address.getHostAddress()
                    + ", which is not an address of this machine. If that is intended, set quorumListenOnAllIPs=true";
        } catch (IOException e) {
            LOG.debug("cannot test whether the address is local", e);
            return null;
        }
    }
}
