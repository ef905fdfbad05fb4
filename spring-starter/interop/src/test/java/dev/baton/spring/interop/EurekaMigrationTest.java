package dev.baton.spring.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.spring.discovery.BatonDiscoveryClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.serviceregistry.endpoint.ServiceRegistryEndpoint;
import org.springframework.cloud.netflix.eureka.EurekaDiscoveryClient;
import org.springframework.cloud.netflix.eureka.EurekaServiceInstance;
import org.springframework.cloud.netflix.eureka.server.EnableEurekaServer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/**
 * Follows "Migrate from Eureka, Consul or Nacos" beside a real Eureka server. Two services call each other without
 * retries, while their instances are replaced one at a time.
 */
@Timeout(900)
class EurekaMigrationTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Duration CACHE_TTL = Duration.ofSeconds(1);

    private final Deployment deployment = new Deployment();
    private final List<Instance> instances = new ArrayList<>();
    private final Map<String, Integer> callsByInstance = new ConcurrentHashMap<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private ConfigurableApplicationContext eureka;

    @EnableAutoConfiguration
    @EnableEurekaServer
    static class Eureka {}

    @EnableAutoConfiguration
    @RestController
    static class Service {
        private final String id = UUID.randomUUID().toString();

        @Bean
        @LoadBalanced
        RestTemplate http() {
            return new RestTemplate();
        }

        @GetMapping("/id")
        String id() {
            return id;
        }
    }

    @AfterEach
    void stop() {
        instances.forEach(instance -> instance.traffic.shutdownNow());
        deployment.close();
    }

    @Test
    void noCallFailsInThreePasses() throws InterruptedException {
        eureka = application(Eureka.class)
                .properties(
                        "add-on=eureka",
                        "baton.enabled=false",
                        "eureka.client.register-with-eureka=false",
                        "eureka.client.fetch-registry=false",
                        "eureka.client.service-url.defaultZone=http://127.0.0.1/eureka/", // its own host, so no peers
                        "eureka.server.use-read-only-response-cache=false")
                .run();
        for (String service : List.of("orders", "inventory", "inventory")) {
            instances.add(new Instance(service, "add-on=eureka", "baton.discovery.enabled=false"));
        }
        instances.forEach(Instance::startTraffic);

        replaceAll("add-on=eureka", "baton.discovery.enabled=true");
        assertThat(instances).allSatisfy(instance -> {
            assertThat(instance.choose()).isInstanceOf(EurekaServiceInstance.class);
            assertThat(instance.context.getBean(BatonDiscoveryClient.class).getInstances("inventory"))
                    .hasSize(2);
        });

        replaceAll("add-on=eureka", "baton.discovery.enabled=true", "baton.discovery.order=-1");
        assertThat(instances).extracting(Instance::choose).doesNotHaveAnyElementsOfTypes(EurekaServiceInstance.class);

        replaceAll("baton.discovery.enabled=true");
        eureka.close();
        instances.forEach(Instance::awaitCall);

        System.out.println("calls by instance: " + callsByInstance.values());
        assertThat(failures).isEmpty();
    }

    private void replaceAll(String... properties) throws InterruptedException {
        for (Instance old : List.copyOf(instances)) {
            Instance next = new Instance(old.service, properties);
            instances.add(next);
            next.startTraffic();
            next.awaitCall();
            old.stop();
            instances.remove(old);
        }
    }

    private SpringApplicationBuilder application(Class<?> source) {
        return deployment
                .application(Starter.BATON, source)
                .properties("spring.config.import=", "eureka.instance.hostname=127.0.0.1");
    }

    private static int portOf(ConfigurableApplicationContext context) {
        return context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    private final class Instance {
        final String service;
        final String callee;
        final ConfigurableApplicationContext context;
        final ScheduledExecutorService traffic = Executors.newSingleThreadScheduledExecutor();

        Instance(String service, String... properties) {
            this.service = service;
            this.callee = service.equals("orders") ? "inventory" : "orders";
            this.context = application(Service.class)
                    .properties(
                            "spring.application.name=" + service,
                            "spring.cloud.loadbalancer.retry.enabled=false",
                            "spring.cloud.loadbalancer.cache.enabled=true",
                            "spring.cloud.loadbalancer.cache.ttl=" + CACHE_TTL,
                            "eureka.client.service-url.defaultZone=http://127.0.0.1:" + portOf(eureka) + "/eureka/",
                            "eureka.client.registry-fetch-interval-seconds=1",
                            "eureka.client.jersey.enabled=false", // Jersey is on the class path only for the server
                            "eureka.instance.instance-id=" + UUID.randomUUID(),
                            "baton.discovery.address=127.0.0.1",
                            "baton.discovery.drain-time=" + CACHE_TTL.multipliedBy(4))
                    .properties(properties)
                    .run();
        }

        void startTraffic() {
            await("an instance of " + callee)
                    .atMost(PATIENCE)
                    .until(() -> !context.getBean(DiscoveryClient.class)
                            .getInstances(callee)
                            .isEmpty());
            var unused = traffic.scheduleWithFixedDelay(this::call, 0, 20, TimeUnit.MILLISECONDS);
        }

        private void call() {
            try {
                String id = context.getBean(RestTemplate.class).getForObject("http://" + callee + "/id", String.class);
                callsByInstance.merge(id, 1, Integer::sum);
            } catch (RuntimeException e) {
                failures.add(e.toString());
            }
        }

        ServiceInstance choose() {
            return context.getBean(LoadBalancerClient.class).choose(callee);
        }

        void awaitCall() {
            String id = context.getBean(Service.class).id();
            int before = callsByInstance.getOrDefault(id, 0);
            await("a call of " + service).atMost(PATIENCE).until(() -> callsByInstance.getOrDefault(id, 0) > before);
        }

        /** Stops the instance as Eureka's users do: takes it out of service, and waits until the callers know. */
        void stop() throws InterruptedException {
            context.getBean(ServiceRegistryEndpoint.class).setStatus("OUT_OF_SERVICE");
            await("Eureka's callers")
                    .atMost(PATIENCE)
                    .during(CACHE_TTL.multipliedBy(2))
                    .until(() -> instances.stream()
                            .flatMap(caller -> caller.context.getBeanProvider(EurekaDiscoveryClient.class).stream())
                            .flatMap(client -> client.getInstances(service).stream())
                            .noneMatch(known -> known.getPort() == portOf(context)));
            traffic.shutdown();
            assertThat(traffic.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            context.close();
        }
    }
}
