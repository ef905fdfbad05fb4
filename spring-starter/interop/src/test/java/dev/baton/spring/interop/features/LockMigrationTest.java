package dev.baton.spring.interop.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.LayoutMismatchException;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.leader.BatonLeaderAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.spring.lock.BatonLockRegistry;
import dev.baton.spring.lock.BatonLockRegistryAutoConfiguration;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.zookeeper.curator.ZookeeperCuratorLockProvider;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.zookeeper.leader.LeaderInitiator;
import org.springframework.integration.zookeeper.lock.ZookeeperLockRegistry;

/** Runs the starter, set up as in the guide, beside the ZooKeeper support of Spring Integration and ShedLock. */
@BatonTest
@Timeout(180)
class LockMigrationTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String DEFAULT_ROOT = "/SpringIntegration-LockRegistry";
    private static final String ROLE = "billing/Köln 7";
    private static final String ELECTIONS = "/spring-integration/leader";
    private static final List<String> KEYS =
            List.of("orders", "order:7", "orders/7", "orders/leases", "daily report", "a#7|b", "a%2Fb", "Köln", "订单7");

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private String servers;
    private CuratorFramework curator;

    @ImportAutoConfiguration({
        BatonAutoConfiguration.class,
        BatonLeaderAutoConfiguration.class,
        BatonLockAutoConfiguration.class,
        BatonLockRegistryAutoConfiguration.class
    })
    static class Application {}

    static class Billing {
        @ClusterLock(name = "orders", key = "#p0")
        public boolean whileLocked(String key, Callable<Boolean> work) throws Exception {
            return work.call();
        }

        @LeaderOnly(ROLE)
        public void ifLeader(Runnable work) {
            work.run();
        }
    }

    @BeforeEach
    void connect(@ConnectString String connectString) {
        servers = connectString;
        curator = CuratorFrameworkFactory.newClient(servers, new RetryOneTime(100));
        open.push(curator);
        curator.start();
    }

    @AfterEach
    void closeAll() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {DEFAULT_ROOT, "/locks", "/our shop/locks"})
    void theRegistriesExcludeEachOtherForEveryKey(String root) throws Exception {
        var before = new ZookeeperLockRegistry(curator, root);
        open.push(before::destroy);
        var application = start(Map.of("baton.lock.root", root, "baton.lock.key-mapping", "verbatim"));
        BatonLockRegistry after = application.getBean(BatonLockRegistry.class);
        Billing billing = application.getBean(Billing.class);

        for (String key : KEYS) {
            assertExcludes(key, before.obtain(key), after.obtain(key));
            assertExcludes(key, after.obtain(key), before.obtain(key));
            assertThat(billing.whileLocked(key, () -> tryBriefly(before.obtain("orders:" + key))))
                    .as(key)
                    .isFalse();
        }
        for (String key : List.of("", "/a", "a/", "a//b", ".", "../a", "a\nb", "😀")) {
            assertThatIllegalArgumentException().as(key).isThrownBy(() -> before.obtain(key));
            assertThatIllegalArgumentException().as(key).isThrownBy(() -> after.obtain(key));
        }
    }

    @Test
    void theDefaultRootOfTheOldRegistryImpliesItsKeyMapping() throws Exception {
        var before = new ZookeeperLockRegistry(curator);
        open.push(before::destroy);
        var application = start(Map.of("baton.lock.root", DEFAULT_ROOT));
        var byHand = new BatonLockRegistry(application.getBean(BatonClient.class), DEFAULT_ROOT);

        for (String key : KEYS) {
            assertExcludes(
                    key,
                    before.obtain(key),
                    application.getBean(BatonLockRegistry.class).obtain(key));
            assertExcludes(key, before.obtain(key), byHand.obtain(key));
        }
    }

    @Test
    void locksInAnotherLayoutFail() {
        var before = new ZookeeperLockRegistry(curator, "/locks");
        open.push(before::destroy);
        before.obtain("orders:1").lock();

        var application = start(Map.of("baton.lock.layout", "kazoo"));

        assertThatThrownBy(application.getBean(BatonLockRegistry.class).obtain("orders:1")::tryLock)
                .hasStackTraceContaining("Layout.CURATOR");
        assertThatThrownBy(() -> application.getBean(Billing.class).whileLocked("1", () -> true))
                .hasCauseInstanceOf(LayoutMismatchException.class);
    }

    @Test
    void leaderOnlyTakesTurnsWithALeaderInitiator() {
        LeaderInitiator first = startInitiator();
        await().atMost(PATIENCE).until(first.getContext()::isLeader);
        var application = start(Map.of("baton.election.root", ELECTIONS, "baton.election.layout", "selector"));
        assertThat(leads(application)).isFalse();

        first.stop();
        await().atMost(PATIENCE).until(() -> leads(application));

        LeaderInitiator later = startInitiator();
        await().atMost(PATIENCE)
                .until(() ->
                        curator.getChildren().forPath(ELECTIONS + "/" + ROLE).size() == 2);
        await().during(Duration.ofMillis(300))
                .until(() -> leads(application) && !later.getContext().isLeader());
        application.close();
        await().atMost(PATIENCE).until(later.getContext()::isLeader);
    }

    @Test
    void leaderOnlyInTheWrongLayoutSkipsCallsWithoutWaiting() {
        await().atMost(PATIENCE).until(startInitiator().getContext()::isLeader);

        var application = start(Map.of("baton.election.root", ELECTIONS, "baton.election.first-result-timeout", "1h"));

        assertThat(leads(application)).isFalse();
    }

    @Test
    void shedLockProvidersExcludeEachOtherOnlyThroughTheIntermediateRelease() {
        LockProvider before = new ZookeeperCuratorLockProvider(curator);
        LockProvider both =
                new BothLockProviders().lockProvider(curator, start(Map.of()).getBean(BatonClient.class));
        LockProvider after =
                new WithShedLock.Provider().lockProvider(start(Map.of()).getBean(BatonClient.class));

        for (String name : KEYS) {
            assertThat(excludes(name, before, after)).as(name).isFalse();
            for (LockProvider neighbor : List.of(before, after)) {
                assertThat(excludes(name, neighbor, both)).as(name).isTrue();
                assertThat(excludes(name, both, neighbor)).as(name).isTrue();
            }
        }
    }

    private static boolean excludes(String name, LockProvider first, LockProvider second) {
        var task = new LockConfiguration(Instant.now(), name, Duration.ofMinutes(10), Duration.ZERO);
        SimpleLock held = await().atMost(PATIENCE)
                .until(() -> first.lock(task), Optional::isPresent)
                .orElseThrow();
        Optional<SimpleLock> other = second.lock(task);
        other.ifPresent(SimpleLock::unlock);
        held.unlock();
        return other.isEmpty();
    }

    private static void assertExcludes(String key, Lock first, Lock second) throws InterruptedException {
        first.lock();
        try {
            assertThat(tryBriefly(second)).as("a second holder of %s", key).isFalse();
        } finally {
            first.unlock();
        }
    }

    private static boolean tryBriefly(Lock lock) throws InterruptedException {
        return lock.tryLock(100, TimeUnit.MILLISECONDS);
    }

    private static boolean leads(AnnotationConfigApplicationContext application) {
        AtomicBoolean ran = new AtomicBoolean();
        application.getBean(Billing.class).ifLeader(() -> ran.set(true));
        return ran.get();
    }

    private LeaderInitiator startInitiator() {
        LeaderInitiator initiator = new LeaderInitiator(curator, new DefaultCandidate("old", ROLE));
        open.push(initiator::stop);
        initiator.start();
        return initiator;
    }

    private AnnotationConfigApplicationContext start(Map<String, String> settings) {
        Map<String, Object> properties = new HashMap<>(settings);
        properties.put("baton.lock.registry-enabled", "true");
        properties.put("baton.connect-string", servers);
        properties.put("baton.scope", "shop");
        var application = new AnnotationConfigApplicationContext();
        open.push(application);
        application.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", properties));
        application.register(Application.class, Billing.class);
        application.refresh();
        return application;
    }
}
