package dev.baton.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Test;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.core.OverridingClassLoader;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.util.ClassUtils;

/** Adds the starter to applications that do not use it. */
class ExistingApplicationTest {
    private final ApplicationContextRunner plain = new ApplicationContextRunner();

    private static ApplicationContextRunner withStarter(ApplicationContextRunner application) {
        return application
                .withConfiguration(autoConfigurations("dev[.]baton[.].*"))
                .withPropertyValues("baton.connect-string=127.0.0.1:1", "baton.close-timeout=10ms");
    }

    private static AutoConfigurations autoConfigurations(String pattern) {
        return AutoConfigurations.of(ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> name.matches(pattern))
                .map(name -> ClassUtils.resolveClassName(name, null))
                .toArray(Class<?>[]::new));
    }

    @EnableCaching
    static class Caching {
        @Bean
        CacheManager cacheManager() {
            return new ConcurrentMapCacheManager();
        }
    }

    static class Prices {
        @Cacheable("prices")
        public int price(String item) {
            return 1;
        }

        @Scheduled(cron = "@yearly")
        public void reload() {}
    }

    @EnableScheduling
    @EnableIntegration
    @Import({Caching.class, Prices.class, OtherRegistry.class})
    static class Shop {}

    /** Supplies locks unless somebody else does, as Spring Cloud Stream's Kinesis binder does. */
    @AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
    static class Library {
        @Bean
        @ConditionalOnMissingBean(LockRegistry.class)
        DefaultLockRegistry libraryRegistry() {
            return new DefaultLockRegistry();
        }

        @Bean
        @ConditionalOnMissingBean
        LockProvider libraryProvider() {
            return task -> Optional.empty();
        }
    }

    @Test
    void everyBeanKeepsItsTypeAndOnlyTheseAreAdded() {
        ApplicationContextRunner shop = plain.withUserConfiguration(Shop.class)
                .withConfiguration(autoConfigurations(
                        ".*[.](aop|task|commons|discovery|serviceregistry|loadbalancer)[.](?!Baton).*"))
                .withConfiguration(AutoConfigurations.of(Library.class));
        Map<String, Class<?>> before = new TreeMap<>();
        shop.run(context -> before.putAll(beanTypes(context)));

        withStarter(shop).run(context -> {
            Map<String, Class<?>> after = beanTypes(context);
            assertThat(after).containsAllEntriesOf(before);
            after.keySet().removeAll(before.keySet());
            after.keySet().removeIf(name -> name.matches(".*dev[.]baton[.].*(Configuration|Properties)"));
            after.remove("batonHealthContributor"); // comes with the starters, which depend on this module
            assertThat(after)
                    .containsOnlyKeys(
                            // the client
                            "batonClient",
                            "batonClientLifecycle",
                            "batonConnectionDetails",
                            // @ClusterLock
                            "batonCallLocks",
                            "batonClusterLockInterceptor",
                            "batonClusterLocks",
                            "batonLockTemplate",
                            // @LeaderOnly
                            "batonLeaderEvents",
                            "batonLeaderGates",
                            "batonLeaderOnly",
                            "batonLeaders",
                            "batonLeadershipEvents",
                            // @ClusterScheduled
                            "batonClusterJobs",
                            "batonJobCalls",
                            "batonJobRegistry",
                            "batonJobs",
                            // @QueueListener
                            "batonOutboxCheck",
                            "batonQueueConsumers",
                            "batonQueueListeners",
                            "batonQueueTemplate",
                            "batonWorkQueues",
                            // shared by the annotations
                            "batonKeepAlive",
                            "batonTransactionFences",
                            "batonDataSourceProxies",
                            "batonPoolMetadata",
                            "batonR2dbcCheck",
                            "batonRecipeBeans",
                            "batonShutdownOrder",
                            "batonTransactionGuard",
                            // meters
                            "batonClientMetrics",
                            "batonJobMetrics",
                            "batonQueueMetrics");
        });
    }

    private static Map<String, Class<?>> beanTypes(ApplicationContext context) {
        Map<String, Class<?>> types = new TreeMap<>();
        for (String name : context.getBeanDefinitionNames()) {
            types.put(name, context.getType(name));
        }
        return types;
    }

    record PriceListFactory(Prices prices) implements FactoryBean<Object> {
        @Override
        public Object getObject() {
            return new StringBuilder();
        }

        @Override
        public Class<?> getObjectType() {
            return StringBuilder.class;
        }
    }

    @Test
    void aDependencyOfAFactoryBeanKeepsItsProxy() {
        withStarter(plain.withUserConfiguration(Caching.class, Prices.class, PriceListFactory.class))
                .run(context -> assertThat(context.getBean(Prices.class)).matches(AopUtils::isAopProxy, "has a proxy"));
    }

    @Test
    void aTransactionManagerMayHaveAnImmutableListOfListeners() {
        TransactionExecutionListener audit = new TransactionExecutionListener() {};
        PseudoTransactionManager manager = new PseudoTransactionManager();
        manager.setTransactionExecutionListeners(List.of(audit));

        withStarter(plain.withBean(PseudoTransactionManager.class, () -> manager))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(manager.getTransactionExecutionListeners()).hasSize(2).contains(audit);
    }

    public static class Exporter {
        public void export(LockProvider fromAnOptionalLibrary) {}
    }

    @Test
    void aBeanMayMentionAClassThatIsAbsent() throws ClassNotFoundException {
        ClassLoader loader = new OverridingClassLoader(getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.equals(LockProvider.class.getName())) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };
        Object exporter = BeanUtils.instantiateClass(loader.loadClass(Exporter.class.getName()));

        withStarter(plain.withInitializer(context -> context.getBeanFactory().registerSingleton("exporter", exporter)))
                .run(context -> assertThat(context).hasNotFailed());
    }

    record Cart(int a, int b, int c, int d, int e, int f, int g, int h) {}

    /** Compares allocations, because they do not depend on how busy the machine is. */
    @Test
    void aPrototypeIsNotScannedForEachInstance() {
        ApplicationContextRunner shop = plain.withBean(
                "cart", Cart.class, () -> new Cart(0, 0, 0, 0, 0, 0, 0, 0), bean -> bean.setScope("prototype"));

        assertThat(bytesPerCart(withStarter(shop))).isLessThan(bytesPerCart(shop) + 10_000);
    }

    private static long bytesPerCart(ApplicationContextRunner shop) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        AtomicLong bytes = new AtomicLong();
        shop.run(context -> {
            context.getBean("cart");
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 200; i++) {
                context.getBean("cart");
            }
            bytes.set((threads.getCurrentThreadAllocatedBytes() - before) / 200);
        });
        return bytes.get();
    }
}
