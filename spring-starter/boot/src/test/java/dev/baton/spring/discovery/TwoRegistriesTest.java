package dev.baton.spring.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceType;
import dev.baton.spring.OtherRegistry;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.discovery.simple.reactive.SimpleReactiveDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ApplicationContext;
import reactor.core.publisher.Mono;

/** Runs Baton's discovery beside another registry. Both know {@code billing}, and only Baton knows {@code stock}. */
@BatonTest
@Timeout(180)
class TwoRegistriesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final ApplicationContextRunner runner;

    TwoRegistriesTest(@ConnectString String servers) {
        String root = "/" + UUID.randomUUID();
        try (BatonClient client = BatonClient.connect(servers)) {
            for (String service : List.of("billing", "stock")) {
                ServiceDiscovery.on(client, root)
                        .put(ServiceInstance.of(service, "baton", 80).withType(ServiceType.STATIC));
            }
        }
        runner = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        BatonAutoConfiguration.class,
                        BatonDiscoveryAutoConfiguration.class,
                        UtilAutoConfiguration.class,
                        LoadBalancerAutoConfiguration.class,
                        CompositeDiscoveryClientAutoConfiguration.class,
                        ReactiveCompositeDiscoveryClientAutoConfiguration.class,
                        SimpleDiscoveryClientAutoConfiguration.class,
                        SimpleReactiveDiscoveryClientAutoConfiguration.class))
                .withPropertyValues(
                        "baton.connect-string=" + servers,
                        "baton.discovery.enabled=true",
                        "baton.discovery.root=" + root,
                        "baton.discovery.read-timeout=60s",
                        "baton.discovery.drain-time=0s");
    }

    @Test
    void theApplicationRegistersWithBatonButKeepsTheBeansAndEventsOfItsRegistry() {
        List<Object> events = new CopyOnWriteArrayList<>();
        runner.withUserConfiguration(OtherRegistry.class)
                .withInitializer(context -> context.addApplicationListener(events::add))
                .withPropertyValues("spring.application.name=orders", "baton.discovery.port=80")
                .run(context -> {
                    assertThat(context.getBean(ServiceRegistry.class)).isInstanceOf(OtherRegistry.class);
                    assertThat(context.getBean(AutoServiceRegistration.class)).isInstanceOf(OtherRegistry.class);
                    assertThat(context.getBean(Registration.class)).isInstanceOf(OtherRegistry.Instance.class);
                    assertThat(events).doesNotHaveAnyElementsOfTypes(InstanceRegisteredEvent.class);
                    await().atMost(PATIENCE)
                            .until(() -> context.getBean(BatonDiscoveryClient.class)
                                            .getInstances("orders")
                                            .size()
                                    == 1);
                });
    }

    /** Like Kubernetes, the other registry has only discovery clients. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLoadBalancerAsksTheRegistriesInOrder(boolean reactive) {
        ApplicationContextRunner both = runner.withUserConfiguration(
                        reactive ? OtherRegistry.ReactiveClient.class : OtherRegistry.Client.class)
                .withPropertyValues("spring.cloud.discovery.reactive.enabled=" + reactive);

        both.run(context -> {
            assertThat(chosenHost(context, "billing")).isEqualTo("other");
            assertThat(chosenHost(context, "stock")).isEqualTo("baton");
        });
        both.withPropertyValues("baton.discovery.order=-1")
                .run(context -> assertThat(chosenHost(context, "billing")).isEqualTo("baton"));
    }

    @Test
    void aStaticInstanceAffectsOnlyItsOwnService() {
        runner.withPropertyValues("spring.cloud.discovery.client.simple.instances.billing[0].uri=http://static:80")
                .run(context -> {
                    assertThat(chosenHost(context, "billing")).isEqualTo("static");
                    assertThat(context.getBean(LoadBalancerClientFactory.class)
                                    .getInstance("stock", BatonInstanceListSupplier.class))
                            .isNotNull();
                });
    }

    private static String chosenHost(ApplicationContext context, String service) {
        // From now on, Baton answers from memory, and so before any other registry.
        assertThat(context.getBean(BatonDiscoveryClient.class).getInstances(service))
                .hasSize(1);
        return Mono.from(context.getBean(LoadBalancerClientFactory.class)
                        .getInstance(service)
                        .choose())
                .block(PATIENCE)
                .getServer()
                .getHost();
    }
}
