package dev.baton.spring;

import java.time.Duration;
import java.util.List;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.annotation.Import;
import reactor.core.publisher.Flux;

/** The beans of a registry such as Consul, which knows one instance of {@code billing}. */
@Import({OtherRegistry.Client.class, OtherRegistry.ReactiveClient.class, OtherRegistry.Instance.class})
public class OtherRegistry implements ServiceRegistry<OtherRegistry.Instance>, AutoServiceRegistration {
    public static class Instance extends DefaultServiceInstance implements Registration {
        Instance() {
            super("billing-1", "billing", "other", 80, false);
        }
    }

    public static class Client implements DiscoveryClient {
        @Override
        public String description() {
            return "other";
        }

        @Override
        public List<ServiceInstance> getInstances(String service) {
            return getServices().contains(service) ? List.of(new Instance()) : List.of();
        }

        @Override
        public List<String> getServices() {
            return List.of("billing");
        }
    }

    /** Answers asynchronously, because it has to ask its server. */
    public static class ReactiveClient implements ReactiveDiscoveryClient {
        @Override
        public String description() {
            return "other";
        }

        @Override
        public Flux<ServiceInstance> getInstances(String service) {
            return Flux.fromIterable(new Client().getInstances(service)).delaySubscription(Duration.ofMillis(20));
        }

        @Override
        public Flux<String> getServices() {
            return Flux.just("billing");
        }
    }

    @Override
    public void register(Instance instance) {}

    @Override
    public void deregister(Instance instance) {}

    @Override
    public void close() {}

    @Override
    public void setStatus(Instance instance, String status) {}

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // the signature is dictated by Spring Cloud
    public <T> T getStatus(Instance instance) {
        throw new UnsupportedOperationException();
    }
}
