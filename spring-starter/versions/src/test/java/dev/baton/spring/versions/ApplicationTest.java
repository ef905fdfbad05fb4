package dev.baton.spring.versions;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.baton.client.BatonClient;
import dev.baton.recipes.FencedLease;
import dev.baton.spring.TestServer;
import dev.baton.spring.actuator.BatonEndpoint;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LeaderOnly;
import io.micrometer.core.instrument.MeterRegistry;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameter;
import org.springframework.boot.actuate.endpoint.invoke.reflect.OperationMethod;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Mono;

/** Starts an application with all features against a server. */
@Timeout(120)
class ApplicationTest {
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        @Bean
        Orders orders() {
            return new Orders();
        }
    }

    static class Orders {
        @Transactional
        @ClusterLock(name = "orders", key = "#id")
        public long ship(long id) {
            assertThat(TransactionSynchronizationManager.isActualTransactionActive())
                    .isTrue();
            return CurrentLease.fencingToken();
        }

        @ClusterLock(name = "orders", key = "#id", timeout = "0s")
        public Mono<Long> cancel(long id) {
            return Mono.deferContextual(
                    context -> Mono.just(context.get(FencedLease.class).fencingToken()));
        }

        @LeaderOnly("billing")
        public void bill(List<Long> tokens) {
            tokens.add(CurrentLease.fencingToken());
        }
    }

    @Test
    void startsWithThisVersionOfSpringBoot(@TempDir Path dir) throws Exception {
        assertThat(SpringBootVersion.getVersion()).isEqualTo(System.getProperty("spring-boot.version"));
        try (TestServer server = TestServer.start(dir);
                ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                        .web(WebApplicationType.NONE)
                        .run(
                                "--baton.lock.registry-enabled=true",
                                "--baton.connect-string=" + server.connectString(),
                                "--spring.application.name=orders",
                                "--management.endpoints.web.exposure.include=baton")) {
            BatonClient client = context.getBean(BatonClient.class);
            assertThat(client.awaitConnected(Duration.ofSeconds(60))).isTrue();
            assertThat(context.getBean(Orders.class).ship(7)).isPositive();
            assertThat(context.getBean(Orders.class).cancel(7).block()).isPositive();
            List<Long> tokens = new ArrayList<>();
            context.getBean(Orders.class).bill(tokens);
            assertThat(tokens).hasSize(1);
            assertThat(context.getBean(BatonEndpoint.class).state()).containsKeys("clients", "locks");
            assertThat(healthOf(context.getBean("batonHealthContributor"))).startsWith("UP");
            assertThat(context.containsBean("batonLockRegistry")).isTrue();
            assertThatMetricsSeeThePool(context);
        }
    }

    /** The fence wraps the pool, and each version of Spring Boot has its own way to find it. */
    private static void assertThatMetricsSeeThePool(ConfigurableApplicationContext context) throws SQLException {
        HikariDataSource pool = context.getBean(HikariDataSource.class);
        assertThat(AopUtils.isCglibProxy(pool)).isTrue();
        MeterRegistry meters = context.getBean(MeterRegistry.class);
        try (Connection _ = pool.getConnection()) {
            assertThat(meters.get("jdbc.connections.active").gauge().value()).isOne();
            assertThat(meters.get("hikaricp.connections.acquire").timer().count())
                    .isPositive();
        }
    }

    /** Each version of Spring Boot has its own rule for which annotations make a parameter optional. */
    @Test
    void theFieldsOfARequestForAQueueAreOptional() {
        Method operation = ClassUtils.getMethod(BatonEndpoint.class, "operateOnQueue", (Class<?>[]) null);
        assertThat(new OperationMethod(operation, OperationType.WRITE).getParameters())
                .filteredOn(OperationParameter::isMandatory)
                .extracting(OperationParameter::getName)
                .containsExactly("kind", "action");
    }

    /** Reads the health reflectively, since its types are in different packages in Spring Boot 3. */
    private static String healthOf(Object indicator) {
        Method health = ReflectionUtils.findMethod(indicator.getClass(), "health");
        ReflectionUtils.makeAccessible(health);
        return String.valueOf(ReflectionUtils.invokeMethod(health, indicator));
    }
}
