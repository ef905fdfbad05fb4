package dev.baton.spring.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.baton.client.BatonClient;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.core.RetryAwareServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Flux;

/**
 * Checks each condition of the auto-configuration, and that it backs off for each bean that the application defines.
 */
class BatonDiscoveryAutoConfigurationTest {
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    BatonAutoConfiguration.class,
                    UtilAutoConfiguration.class,
                    LoadBalancerAutoConfiguration.class,
                    BatonDiscoveryAutoConfiguration.class))
            .withPropertyValues(
                    "baton.discovery.enabled=true", "baton.connect-string=127.0.0.1:1", "baton.close-timeout=100ms");

    @Test
    void createsAllBeans() {
        runner.run(context -> assertThat(context)
                .hasNotFailed()
                .hasSingleBean(BatonDiscoveryClient.class)
                .hasSingleBean(BatonReactiveDiscoveryClient.class)
                .hasSingleBean(BatonServiceRegistry.class)
                .hasSingleBean(BatonRegistration.class)
                .hasSingleBean(RegistrationLifecycle.class));
    }

    @ParameterizedTest
    @ValueSource(strings = {"baton.enabled", "baton.discovery.enabled", "spring.cloud.discovery.enabled"})
    void aPropertyDisablesEverything(String property) {
        runner.withPropertyValues(property + "=false")
                .run(context ->
                        assertThat(context).hasNotFailed().doesNotHaveBean(BatonDiscoveryAutoConfiguration.class));
    }

    /** Spring Cloud's health indicators ask for the services at each check. */
    @Test
    void theServicesAreListedPromptlyWithoutAServer() {
        runner.run(context -> assertTimeoutPreemptively(Duration.ofSeconds(10), () -> {
            for (int i = 0; i < 10; i++) {
                assertThat(context.getBean(DiscoveryClient.class).getServices()).isEmpty();
                assertThat(context.getBean(ReactiveDiscoveryClient.class)
                                .getServices()
                                .toIterable())
                        .isEmpty();
            }
        }));
    }

    @Test
    void propertiesOfSpringCloudDisableOneOfTheClients() {
        runner.withPropertyValues("spring.cloud.discovery.blocking.enabled=false")
                .run(context -> assertThat(context)
                        .doesNotHaveBean(DiscoveryClient.class)
                        .hasSingleBean(ReactiveDiscoveryClient.class));
        runner.withPropertyValues("spring.cloud.discovery.reactive.enabled=false")
                .run(context -> assertThat(context)
                        .hasSingleBean(DiscoveryClient.class)
                        .doesNotHaveBean(ReactiveDiscoveryClient.class));
    }

    @Test
    void anApplicationThatDoesNotRegisterCanStillInjectItsRegistration() {
        runner.withPropertyValues("baton.discovery.register=false", "baton.discovery.port=80")
                .run(context -> {
                    assertThat(context)
                            .hasSingleBean(BatonDiscoveryClient.class)
                            .hasSingleBean(Registration.class);
                    assertThat(context.getBean(BatonServiceRegistry.class).recipes())
                            .isEmpty();
                });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aWarWithoutAPortWarnsThatItDoesNotRegister(CapturedOutput log) {
        runner.withBean("servletContext", Object.class)
                .run(context -> assertThat(log).contains("In a WAR, set baton.discovery.port"));
    }

    @Test
    void aPropertyDisablesTheRegistrationOnly() {
        runner.withPropertyValues("spring.cloud.service-registry.auto-registration.enabled=false")
                .run(context -> assertThat(context)
                        .hasSingleBean(BatonDiscoveryClient.class)
                        .hasSingleBean(BatonServiceRegistry.class)
                        .doesNotHaveBean(Registration.class)
                        .doesNotHaveBean(RegistrationLifecycle.class));
    }

    @Test
    void usesTheRegistrationOfTheApplication() {
        BatonRegistration own = new BatonRegistration("x", "x-1", "10.0.0.1", 80, false, Map.of());
        runner.withBean(BatonRegistration.class, () -> own)
                .run(context -> assertThat(context).getBean(Registration.class).isSameAs(own));
    }

    @Configuration(proxyBeanMethods = false)
    static class WithDiscovery {
        @Bean
        ServiceDiscovery own(BatonClient client) {
            return ServiceDiscovery.on(client, "/own");
        }
    }

    @Test
    void usesTheDiscoveryOfTheApplication() {
        runner.withUserConfiguration(WithDiscovery.class)
                .run(context -> assertThat(
                                context.getBean(ServiceDiscovery.class).path())
                        .isEqualTo("/own"));
    }

    @Test
    void needsSpringCloudCommonsAndTheRecipes() {
        for (Class<?> missing : new Class<?>[] {DiscoveryClient.class, ServiceDiscovery.class}) {
            new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(BatonAutoConfiguration.class, BatonDiscoveryAutoConfiguration.class))
                    .withPropertyValues(
                            "baton.discovery.enabled=true",
                            "baton.connect-string=127.0.0.1:1",
                            "baton.close-timeout=100ms")
                    .withClassLoader(new FilteredClassLoader(missing))
                    .run(context -> assertThat(context)
                            .hasNotFailed()
                            .hasSingleBean(BatonClient.class)
                            .doesNotHaveBean(BatonDiscoveryAutoConfiguration.class));
        }
    }

    @Test
    void worksWithoutReactorAndWithoutTheLoadBalancer() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        BatonAutoConfiguration.class,
                        UtilAutoConfiguration.class,
                        BatonDiscoveryAutoConfiguration.class))
                .withPropertyValues(
                        "baton.discovery.enabled=true", "baton.connect-string=127.0.0.1:1", "baton.close-timeout=100ms")
                .withClassLoader(new FilteredClassLoader(Flux.class, ServiceInstanceListSupplier.class))
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .hasSingleBean(BatonDiscoveryClient.class)
                        .doesNotHaveBean(BatonReactiveDiscoveryClient.class));
    }

    @Test
    void theLoadBalancerUsesTheViewsUnlessAnotherSupplierIsSelected() {
        runner.run(context -> assertThat(supplier(context.getBean(LoadBalancerClientFactory.class)))
                .isInstanceOf(BatonInstanceListSupplier.class));
        runner.withPropertyValues("spring.cloud.loadbalancer.configurations=zone-preference")
                .run(context -> assertThat(supplier(context.getBean(LoadBalancerClientFactory.class)))
                        .isNotNull()
                        .isNotInstanceOf(BatonInstanceListSupplier.class));
    }

    @Test
    void anotherSupplierCanBeSelectedForOneService() {
        runner.withPropertyValues("spring.cloud.loadbalancer.clients.orders.configurations=zone-preference")
                .run(context -> assertThat(supplier(context.getBean(LoadBalancerClientFactory.class)))
                        .isNotInstanceOf(BatonInstanceListSupplier.class));
    }

    /** Returns Baton's supplier, which Spring Cloud wraps if Spring Retry is on the class path. */
    private static ServiceInstanceListSupplier supplier(LoadBalancerClientFactory factory) {
        ServiceInstanceListSupplier found = factory.getInstance("orders", ServiceInstanceListSupplier.class);
        return found instanceof RetryAwareServiceInstanceListSupplier wrapper ? wrapper.getDelegate() : found;
    }

    @ParameterizedTest
    @ValueSource(strings = {"root=/services/", "root=services", "weight=0", "port=70000", "service-name=a//b"})
    void theStartNamesAPropertyWithAWrongValue(String property) {
        runner.withPropertyValues("baton.discovery." + property)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("BatonConfigurationException: baton.discovery." + property + ": "));
    }

    @Test
    void theRegistrationHasTheConfiguredValues() {
        runner.withPropertyValues(
                        "spring.application.name=orders",
                        "baton.discovery.instance-id=orders-7",
                        "baton.discovery.address=10.0.0.7",
                        "baton.discovery.port=8443",
                        "baton.discovery.zone=eu-1a",
                        "baton.discovery.weight=50",
                        "baton.discovery.metadata.team=blue",
                        "baton.discovery.drain-time=0s",
                        "server.ssl.bundle=web")
                .run(context -> {
                    BatonRegistration registration = context.getBean(BatonRegistration.class);
                    assertThat(registration.getServiceId()).isEqualTo("orders");
                    assertThat(registration.getInstanceId()).isEqualTo("orders-7");
                    assertThat(registration.getUri()).hasToString("https://10.0.0.7:8443");
                    assertThat(registration.getMetadata())
                            .containsOnly(
                                    Map.entry("team", "blue"),
                                    Map.entry("zone", "eu-1a"),
                                    Map.entry("weight", "50"),
                                    Map.entry("instance_status", "UP"));
                });
    }
}
