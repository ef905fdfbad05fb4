package dev.baton.spring.aot;

import dev.baton.spring.actuator.BatonEndpoint;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LeaderOnly;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.awaitility.Awaitility;
import org.springframework.aot.AotDetector;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;

/** An application that uses all auto-configurations and annotations, and prints which of them worked. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
public class AotApplication {
    private static final CompletableFuture<Long> LED = new CompletableFuture<>();
    private static final CompletableFuture<Long> RAN = new CompletableFuture<>();

    static class Orders {
        @ClusterLock(name = "orders", key = "#root.methodName + #id")
        long ship(long id) {
            return CurrentLease.fencingToken();
        }

        @LeaderOnly("billing")
        void sendInvoices() {
            LED.complete(CurrentLease.fencingToken());
        }
    }

    static class Jobs {
        @ClusterScheduled(name = "clean-up", cron = "* * * * * *")
        void cleanUp() {
            RAN.complete(CurrentLease.fencingToken());
        }

        @ClusterScheduled(name = "daily", cron = "@daily")
        @ClusterScheduled(name = "weekly", cron = "@weekly")
        void report() {}
    }

    @Bean
    Orders orders() {
        return new Orders();
    }

    @Bean
    Jobs jobs() {
        return new Jobs();
    }

    private static boolean isGeneratedProxy(Object bean) {
        String file = "/" + bean.getClass().getName().replace('.', '/') + ".class";
        return file.contains("CGLIB") && AotApplication.class.getResource(file) != null;
    }

    public static void main(String[] arguments) throws Exception {
        try (ConfigurableApplicationContext context = SpringApplication.run(AotApplication.class, arguments)) {
            System.out.println("generated code: " + AotDetector.useGeneratedArtifacts());
            System.out.println("imported: " + context.getEnvironment().getProperty("shop.banner"));
            Orders orders = context.getBean(Orders.class);
            System.out.println("generated proxy: " + isGeneratedProxy(orders));
            DataSource pool = context.getBean(DataSource.class);
            System.out.println("generated pool: " + isGeneratedProxy(pool));
            System.out.println("queried: " + new JdbcTemplate(pool).queryForObject("select 7", Integer.class));
            System.out.println("locked: " + (orders.ship(17) > 0));
            Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> {
                orders.sendInvoices();
                return LED.isDone();
            });
            System.out.println("led: " + (LED.get() > 0));
            System.out.println("ran: " + (RAN.get(60, TimeUnit.SECONDS) > 0));
            System.out.println(
                    "endpoint: " + context.getBean(BatonEndpoint.class).state().get("jobs"));
            System.out.println("instances: "
                    + context.getBean(LoadBalancerClientFactory.class)
                            .getInstance("prices", ServiceInstanceListSupplier.class)
                            .getClass()
                            .getSimpleName());
        }
    }
}
