package dev.baton.spring.discovery;

import dev.baton.client.internal.SafeLogger;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Registers this application.
 *
 * <ul>
 *   <li><b>The web server has started:</b> others see the instance as {@code STARTING}.
 *   <li><b>The application is ready:</b> the instance is {@code UP}. From then on, it tracks the application's
 *       readiness state, unless an operator has taken it out of service.
 *   <li><b>The context begins to close:</b> the instance is {@code DRAINING} for a while, and is then deregistered.
 *       Meanwhile the web server and all pools still work.
 * </ul>
 */
final class RegistrationLifecycle implements AutoServiceRegistration, SmartLifecycle {
    private static final SafeLogger LOG = SafeLogger.of(RegistrationLifecycle.class);

    /** How long to wait for the znode to be deleted after the drain time has elapsed. */
    private static final Duration END_TIMEOUT = Duration.ofSeconds(2);

    /**
     * The name of a singleton that only {@code SpringApplication} registers. If it is present, readiness events will be
     * published.
     */
    private static final String OF_SPRING_APPLICATION = "springApplicationArguments";

    private final ApplicationContext context;
    private final BatonServiceRegistry registry;
    private final BatonRegistration registration;
    private final Duration drainTime;
    private final boolean register;
    private final boolean usesWebServerPort;
    private volatile boolean running;

    /** Whether this context has started without a web server. A child context may still start one. */
    private volatile boolean awaitingPort;

    private volatile @Nullable ApplicationContext childWithServer;

    RegistrationLifecycle(
            ApplicationContext context,
            BatonServiceRegistry registry,
            BatonRegistration registration,
            BatonDiscoveryProperties properties) {
        this.context = context;
        this.registry = registry;
        this.registration = registration;
        this.drainTime = properties.drainTime();
        this.register = properties.register();
        this.usesWebServerPort = registration.getPort() == 0;
        registration.setReady(!context.containsLocalBean(OF_SPRING_APPLICATION));
    }

    /**
     * Registers the instance. The web server is already running, because this bean is in the default lifecycle phase,
     * which starts last.
     */
    @Override
    public void start() {
        if (usesWebServerPort) {
            Integer port = webServerPort();
            awaitingPort = port == null;
            if (port == null) {
                logMissingPort();
                return;
            }
            registration.setPort(port);
        }
        running = true;
        announce(new InstancePreRegisteredEvent(this, registration));
        if (register) {
            registry.register(registration);
        }
        // The discovery health indicators wait for this event, even if the instance does not register.
        announce(new InstanceRegisteredEvent<>(this, registration));
    }

    /** Beside another registry, listeners expect only that registry's events, and often cast their contents. */
    private void announce(ApplicationEvent event) {
        if (context.getBeanNamesForType(AutoServiceRegistration.class).length == 1) {
            context.publishEvent(event);
        }
    }

    private void logMissingPort() {
        if (register && context.containsBean("servletContext")) {
            LOG.warn("not registering this instance for discovery, because its web server is not embedded and its port"
                    + " is unknown. In a WAR, set baton.discovery.port; otherwise set baton.discovery.register=false");
        } else if (register) {
            LOG.info("not registering this instance for discovery, because it has no web server and"
                    + " baton.discovery.port is not set");
        }
    }

    private @Nullable Integer webServerPort() {
        return context.getEnvironment().getProperty("local.server.port", Integer.class);
    }

    /**
     * Registers the instance when a child context starts the web server. The child shares this context's registry, and
     * Spring Boot publishes the child's port to its parents.
     */
    @EventListener
    void onChildStarted(ContextRefreshedEvent event) {
        if (awaitingPort && webServerPort() != null) {
            childWithServer = event.getApplicationContext();
            registration.setReady(!event.getApplicationContext().containsLocalBean(OF_SPRING_APPLICATION));
            start();
        }
    }

    @EventListener
    void onReadiness(AvailabilityChangeEvent<ReadinessState> event) {
        registry.setReady(registration, event.getState() == ReadinessState.ACCEPTING_TRAFFIC);
    }

    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void onClosed(ContextClosedEvent event) {
        if (event.getApplicationContext() == context || event.getApplicationContext() == childWithServer) {
            stop();
        }
    }

    @Override
    public void stop() {
        if (!running) {
            return;
        }
        running = false;
        boolean interrupted = Thread.interrupted(); // an earlier interrupt must not cut the shutdown short
        try {
            registry.drainAsync(registration, drainTime)
                    .get(drainTime.plus(END_TIMEOUT).toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.warn(
                    "cannot deregister the instance; it will disappear with its session instance={} reason={}",
                    registration,
                    e.toString());
        } catch (InterruptedException e) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
