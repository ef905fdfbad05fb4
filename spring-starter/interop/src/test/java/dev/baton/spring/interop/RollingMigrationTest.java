package dev.baton.spring.interop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderOptions;
import dev.baton.spring.annotation.ClusterLock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.zookeeper.serviceregistry.ZookeeperRegistration;
import org.springframework.cloud.zookeeper.serviceregistry.ZookeeperServiceRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/**
 * Replaces three instances of a service on Curator and Spring Cloud Zookeeper with Baton's, one at a time, on Apache's
 * server. Callers on both starters send requests throughout.
 */
@Timeout(600)
class RollingMigrationTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final Set<String> violations = ConcurrentHashMap.newKeySet();
    private final Exclusive stockLock = new Exclusive("the lock");
    private final Exclusive reportsLeader = new Exclusive("the latch");
    private final Exclusive cleanupLeader = new Exclusive("the selector");
    private final Map<String, ConfigurableApplicationContext> instances = new TreeMap<>();
    private final List<Caller> callers = new ArrayList<>();

    @Test
    void theServiceKeepsWorkingWhileItsInstancesAreReplaced(@TempDir Path dir) throws Exception {
        try (Deployment deployment = Deployment.onApacheZooKeeper(dir)) {
            deployment.put("/orders", "0");
            deployment.put("/config/shop/price", "initial");
            for (int i = 1; i <= 3; i++) {
                startInstance(deployment, Starter.SPRING_CLOUD_ZOOKEEPER, "old-" + i);
            }
            try {
                for (Starter starter : Starter.values()) {
                    startCallers(deployment, starter);
                }
                awaitEveryInstanceAtWork(deployment, "before");
                for (int i = 1; i <= 3; i++) {
                    stopOldInstance("old-" + i);
                    startInstance(deployment, Starter.BATON, "new-" + i);
                    awaitEveryInstanceAtWork(deployment, "step-" + i);
                }
            } finally {
                for (Caller caller : callers) {
                    caller.finish();
                }
            }

            assertThat(violations).isEmpty();
            assertThat(orders(deployment.client()))
                    .as("orders counted under the lock")
                    .isEqualTo(callers.stream()
                            .mapToInt(caller -> caller.calls.get())
                            .sum());
        }
    }

    /**
     * Changes the configuration, and waits until every instance has served every caller with the new value and has been
     * the leader once.
     */
    private void awaitEveryInstanceAtWork(Deployment deployment, String price) {
        cleanupLeader.seen.clear();
        deployment.put("/config/shop/price", price);
        List<String> answers =
                instances.keySet().stream().map(name -> name + " " + price).toList();
        eventually(() -> {
            callers.forEach(caller -> assertThat(caller.answers).containsAll(answers));
            assertThat(cleanupLeader.seen).containsAll(instances.keySet());
            assertThat(reportsLeader.holders).hasSize(1).isSubsetOf(instances.keySet());
        });
        awaitCalls(50);
    }

    /**
     * Drains and stops an old instance, as the migration guide says to. Spring Cloud Zookeeper by itself deregisters
     * only after the web server has stopped.
     */
    private void stopOldInstance(String name) {
        ConfigurableApplicationContext instance = instances.remove(name);
        ZookeeperRegistration registration = instance.getBean(ZookeeperRegistration.class);
        instance.getBean(ZookeeperServiceRegistry.class).setStatus(registration, "OUT_OF_SERVICE");
        for (Caller caller : callers) {
            await().atMost(PATIENCE).until(() -> {
                caller.answers.clear();
                awaitCalls(20);
                return caller.answers.stream().noneMatch(answer -> answer.startsWith(name));
            });
        }
        instance.close();
    }

    private void awaitCalls(int count) {
        for (Caller caller : callers) {
            int target = caller.calls.get() + count;
            eventually(() -> assertThat(caller.calls).hasValueGreaterThanOrEqualTo(target));
        }
    }

    private void eventually(ThrowingRunnable assertion) {
        await().atMost(PATIENCE)
                .failFast(() -> assertThat(violations).isEmpty())
                .untilAsserted(assertion);
    }

    private void startInstance(Deployment deployment, Starter starter, String name) {
        instances.put(
                name,
                deployment
                        .application(starter, starter.either(OldService.class, NewService.class))
                        .properties(starter.property(
                                starter.either("discovery.instance-host", "discovery.address") + "=127.0.0.1"))
                        .initializers((GenericApplicationContext context) -> context.registerBean(
                                Shop.class, () -> new Shop(name, deployment.client(), context.getEnvironment())))
                        .run());
    }

    private void startCallers(Deployment deployment, Starter starter) {
        RestTemplate http = deployment
                .application(starter, Frontend.class)
                .web(WebApplicationType.NONE)
                .run("--spring.application.name=frontend")
                .getBean(RestTemplate.class);
        for (int i = 0; i < 2; i++) {
            Caller caller = new Caller(starter, http);
            callers.add(caller);
            caller.start();
        }
    }

    private static int orders(BatonClient database) {
        return Integer.parseInt(new String(database.getData("/orders").data(), UTF_8));
    }

    /** A resource that only one instance may hold at a time. */
    private final class Exclusive {
        final String name;
        final List<String> holders = new CopyOnWriteArrayList<>();
        final Set<String> seen = ConcurrentHashMap.newKeySet();

        Exclusive(String name) {
            this.name = name;
        }

        synchronized void enter(String instance) {
            holders.add(instance);
            seen.add(instance);
            if (holders.size() > 1) {
                violations.add(name + " is held by " + holders);
            }
        }

        synchronized void leave(String instance) {
            holders.remove(instance);
        }

        void run(String instance, Runnable work) {
            enter(instance);
            try {
                work.run();
            } finally {
                leave(instance);
            }
        }
    }

    /** The business logic, which the migration does not change. A znode stands in for its database. */
    final class Shop {
        private final String name;
        private final BatonClient database;
        private final Environment environment;

        Shop(String name, BatonClient database, Environment environment) {
            this.name = name;
            this.database = database;
            this.environment = environment;
        }

        String order() {
            stockLock.run(
                    name,
                    () -> database.setData(
                            "/orders", String.valueOf(orders(database) + 1).getBytes(UTF_8)));
            return name + " " + environment.getProperty("price");
        }

        void cleanUp() {
            cleanupLeader.run(name, () -> database.setData("/", name.getBytes(UTF_8)));
        }

        void startReports() {
            reportsLeader.enter(name);
        }

        void stopReports() {
            reportsLeader.leave(name);
        }
    }

    @EnableAutoConfiguration
    @RestController
    static class OldService {
        private final CuratorFramework client;
        private final Shop shop;

        OldService(CuratorFramework client, Shop shop) {
            this.client = client;
            this.shop = shop;
        }

        @GetMapping("/order")
        String order() throws Exception {
            InterProcessMutex mutex = new InterProcessMutex(client, "/locks/stock");
            mutex.acquire();
            try {
                return shop.order();
            } finally {
                mutex.release();
            }
        }

        @Bean
        AutoCloseable reports() throws Exception {
            var latch = new org.apache.curator.framework.recipes.leader.LeaderLatch(client, "/leaders/reports");
            latch.addListener(new LeaderLatchListener() {
                @Override
                public void isLeader() {
                    shop.startReports();
                }

                @Override
                public void notLeader() {
                    shop.stopReports();
                }
            });
            latch.start();
            return () -> {
                shop.stopReports(); // Curator's latch does not notify its listeners when it is closed
                latch.close();
            };
        }

        @Bean(initMethod = "start")
        LeaderSelector cleanup() {
            LeaderSelector selector =
                    new LeaderSelector(client, "/leaders/cleanup", new LeaderSelectorListenerAdapter() {
                        @Override
                        public void takeLeadership(CuratorFramework connection) {
                            shop.cleanUp();
                        }
                    });
            selector.autoRequeue();
            return selector;
        }
    }

    @EnableAutoConfiguration
    @RestController
    static class NewService {
        private final Shop shop;

        NewService(Shop shop) {
            this.shop = shop;
        }

        @GetMapping("/order")
        @ClusterLock(name = "stock", timeout = "60s")
        public String order() {
            return shop.order();
        }

        @Bean
        static LeaderLatch reports(BatonClient client, Shop shop) {
            LeaderLatch latch = LeaderLatch.on(client, "/leaders/reports");
            latch.addListener(leadership -> shop.startReports(), reason -> shop.stopReports());
            return latch;
        }

        @Bean
        static LeaderLatch cleanup(BatonClient client, Shop shop) {
            LeaderOptions options = LeaderOptions.DEFAULT.withLayout(LeaderOptions.Layout.SELECTOR);
            return LeaderLatch.on(client, "/leaders/cleanup", options).runWhileLeader(leadership -> shop.cleanUp());
        }
    }

    @EnableAutoConfiguration
    static class Frontend {
        @Bean
        @LoadBalanced
        RestTemplate http() {
            return new RestTemplate();
        }
    }

    /** Sends one request after another, without retries. */
    private final class Caller extends Thread {
        final Set<String> answers = ConcurrentHashMap.newKeySet();
        final AtomicInteger calls = new AtomicInteger();
        private final RestTemplate http;
        private volatile boolean finished;

        Caller(Starter starter, RestTemplate http) {
            super("the caller on " + starter);
            this.http = http;
        }

        @Override
        public void run() {
            try {
                while (!finished) {
                    answers.add(String.valueOf(http.getForObject("http://shop/order", String.class)));
                    calls.incrementAndGet();
                }
            } catch (RuntimeException e) {
                violations.add(getName() + " failed with " + e);
            }
        }

        void finish() throws InterruptedException {
            finished = true;
            join();
        }
    }
}
