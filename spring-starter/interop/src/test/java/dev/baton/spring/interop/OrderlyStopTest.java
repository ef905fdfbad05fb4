package dev.baton.spring.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/** Tests that an instance that shuts down gracefully fails none of its callers' requests. */
@BatonTest
@Timeout(600)
class OrderlyStopTest {
    private static final int CALLERS = 4;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @BeforeAll
    static void keepLogConfiguration() {
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
    }

    @AfterAll
    static void forgetLogConfiguration() {
        System.clearProperty(LoggingSystem.SYSTEM_PROPERTY);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @RestController
    static class Application {
        private final Environment environment;

        Application(Environment environment) {
            this.environment = environment;
        }

        @Bean
        @LoadBalanced
        RestTemplate http() {
            return new RestTemplate();
        }

        @GetMapping("/instance")
        String instance() {
            return environment.getProperty("baton.discovery.instance-id");
        }
    }

    @Test
    void noRequestFailsWhileInstancesStopAndStart(@ConnectString String servers) throws Exception {
        try (ConfigurableApplicationContext caller = run("orders", "o-1", servers);
                ConfigurableApplicationContext stays = run("inventory", "i-0", servers)) {
            RestTemplate http = caller.getBean(RestTemplate.class);
            Map<String, AtomicInteger> answers = new ConcurrentHashMap<>();
            Queue<String> failures = new ConcurrentLinkedQueue<>();
            ScheduledExecutorService callers = Executors.newScheduledThreadPool(CALLERS);
            for (int i = 0; i < CALLERS; i++) {
                callers.scheduleWithFixedDelay(() -> call(http, answers, failures), 0, 10, TimeUnit.MILLISECONDS);
            }
            for (int i = 1; i <= 3; i++) {
                String instance = "i-" + i;
                ConfigurableApplicationContext next = run("inventory", instance, servers);
                await(instance + " is called").atMost(PATIENCE).until(() -> answers.containsKey(instance));
                next.close();
            }
            callers.shutdown();
            assertThat(callers.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            System.out.println("requests by instance: " + answers);
            assertThat(stays.isRunning()).isTrue();
            assertThat(failures).isEmpty();
        }
    }

    private static void call(RestTemplate http, Map<String, AtomicInteger> answers, Queue<String> failures) {
        try {
            String instance = http.getForObject("http://inventory/instance", String.class);
            answers.computeIfAbsent(instance, key -> new AtomicInteger()).incrementAndGet();
        } catch (RuntimeException e) {
            failures.add(e.toString());
        }
    }

    private static ConfigurableApplicationContext run(String service, String instance, String servers) {
        return new SpringApplicationBuilder(Application.class)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .properties(
                        "spring.application.name=" + service,
                        "spring.cloud.zookeeper.enabled=false",
                        "server.port=0",
                        "server.address=127.0.0.1",
                        "baton.discovery.enabled=true",
                        "baton.connect-string=" + servers,
                        "baton.discovery.address=127.0.0.1",
                        // On a busy machine, callers can need longer than the default to learn of a stop.
                        "baton.discovery.drain-time=5s",
                        "baton.discovery.instance-id=" + instance)
                .run();
    }
}
