package dev.baton.client.transport;

import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.SerialWorker;
import dev.baton.client.session.HostPort;
import dev.baton.client.session.SessionInput;
import dev.baton.client.session.SessionOutput;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.security.sasl.SaslException;

/**
 * Runs a driver's potentially blocking work: loading server lists, computing SASL tokens, and probing other servers.
 */
final class BlockingTasks {
    private static final SafeLogger LOG = SafeLogger.of(BlockingTasks.class);
    private static final long RETRY_MILLIS = 500;

    private final DriverConfig config;
    private final Dialer.Setup setup;
    private final Consumer<SessionInput> machine;
    private final AtomicBoolean refreshing = new AtomicBoolean();
    private volatile List<HostPort> lastHosts = List.of();
    private volatile String lastFailure = "";

    /**
     * Runs one SASL step at a time. A step that waits for a slow KDC can outlast its connection, and must neither get
     * company from each new connection nor replace the mechanism of a later one.
     */
    private final Executor saslSteps;

    private volatile long saslAttempt;

    /** Creates an instance that passes each result to the state machine in a separate event loop task. */
    BlockingTasks(DriverConfig config, Dialer.Setup setup, Consumer<SessionInput> machine) {
        this.config = config;
        this.setup = setup;
        this.machine = machine;
        saslSteps = new SerialWorker(setup.blocking());
    }

    void tell(SessionInput input) {
        try {
            setup.loop().execute(() -> machine.accept(input));
        } catch (RejectedExecutionException e) {
            LOG.debug("the client is already closed", e);
        }
    }

    /**
     * Loads the server list, retrying until it is not empty or the client is closed, and then starts the state machine.
     */
    void findFirstHosts(BooleanSupplier closed) {
        if (closed.getAsBoolean()) {
            return;
        }
        setup.blocking().execute(() -> {
            List<HostPort> hosts = ask();
            if (hosts.isEmpty()) {
                BackgroundThreads.afterNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS), () -> findFirstHosts(closed));
            } else {
                lastHosts = hosts;
                tell(new SessionInput.Hosts(hosts));
                tell(new SessionInput.Start());
            }
        });
    }

    /** Reloads the server list in the background, for the next attempt. */
    void refreshHosts() {
        if (config.hostSource() == null || !refreshing.compareAndSet(false, true)) {
            return;
        }
        setup.blocking().execute(() -> {
            List<HostPort> hosts = ask();
            refreshing.set(false);
            if (!hosts.isEmpty() && !hosts.equals(lastHosts)) {
                lastHosts = hosts;
                tell(new SessionInput.Hosts(hosts));
            }
        });
    }

    private List<HostPort> ask() {
        Supplier<List<HostPort>> source = config.hostSource();
        if (source == null) {
            return List.of();
        }
        try {
            List<HostPort> hosts = List.copyOf(source.get());
            lastFailure = "";
            return hosts;
        } catch (Throwable e) {
            if (!lastFailure.equals(e.toString())) { // a client without servers asks twice a second
                lastFailure = e.toString();
                LOG.warn("cannot get the list of servers, keeping the previous one: {}", lastFailure);
            }
            return List.of();
        }
    }

    void probe(HostPort host) {
        ServerProber.ask(host, setup, writable -> machine.accept(new SessionInput.Probed(host, writable)));
    }

    void saslStep(SessionOutput.SaslStep step) {
        SaslExchange steps = config.saslExchange();
        if (steps == null) {
            return;
        }
        saslAttempt = step.attempt();
        saslSteps.execute(() -> {
            if (step.attempt() != saslAttempt) {
                return; // its connection closed while it waited
            }
            byte[] challenge = step.challenge();
            try {
                SaslExchange.Step next =
                        challenge == null ? steps.first(step.host().host()) : steps.next(challenge);
                tell(new SessionInput.SaslToken(step.attempt(), next.token(), next.complete(), null, false));
            } catch (Throwable e) {
                tell(new SessionInput.SaslToken(
                        step.attempt(), null, false, String.valueOf(e.getMessage()), isTemporary(e)));
            }
        });
    }

    /** Returns whether a mechanism failed because it could not reach a remote service, such as the Kerberos KDC. */
    private static boolean isTemporary(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException && !(cause instanceof SaslException)) {
                return true;
            }
        }
        return false;
    }
}
