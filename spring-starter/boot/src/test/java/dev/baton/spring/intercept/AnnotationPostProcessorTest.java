package dev.baton.spring.intercept;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.recipes.FencedLease;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.leader.BatonLeaderAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.testing.BatonTest;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

/** Checks that the interceptors and Spring's own advice both take effect, however the proxy is assembled. */
@BatonTest
@Timeout(180)
class AnnotationPostProcessorTest {
    private final ApplicationContextRunner runner;

    AnnotationPostProcessorTest(BatonClient client) {
        runner = new ApplicationContextRunner()
                .withInitializer(context -> context.getBeanFactory().registerSingleton("client", client))
                .withPropertyValues("baton.scope=proxies", "baton.election.first-result-timeout=10m")
                .withAllowCircularReferences(true)
                .withUserConfiguration(BatonLeaderAutoConfiguration.class, BatonLockAutoConfiguration.class);
    }

    @EnableCaching
    static class Caching {
        @Bean
        CacheManager caches() {
            return new ConcurrentMapCacheManager();
        }
    }

    static class SelfInjected {
        @Autowired
        private SelfInjected self;

        public long tokenThroughSelf() {
            return self.token();
        }

        @ClusterLock(name = "self")
        public long token() {
            return CurrentLease.fencingToken();
        }

        @Cacheable("ids")
        public UUID cached() {
            return UUID.randomUUID();
        }

        @Async
        public void later() {}
    }

    @Test
    void aCallThroughAnInjectedSelfReferenceTakesTheLock() {
        runner.withBean(SelfInjected.class)
                .run(context -> assertThat(context.getBean(SelfInjected.class).tokenThroughSelf())
                        .isPositive());
    }

    @Test
    void aSelfInjectedBeanKeepsItsOtherAdvice() {
        runner.withUserConfiguration(Caching.class).withBean(SelfInjected.class).run(context -> {
            SelfInjected bean = context.getBean(SelfInjected.class);
            UUID first = bean.cached();

            assertThat(bean.cached()).isEqualTo(first);
            assertThat(bean.tokenThroughSelf()).isPositive();
        });
    }

    @EnableAsync(order = 0)
    static class EarlyAsync {}

    @Test
    void aSelfInjectedBeanWithTwoDifferentProxiesIsRejected() {
        runner.withUserConfiguration(EarlyAsync.class)
                .withBean(SelfInjected.class)
                .run(context ->
                        assertThat(context).getFailure().hasStackTraceContaining("is part of a circular reference"));
    }

    static class Background {
        @Async
        @ClusterLock(name = "async")
        public CompletableFuture<FencedLease> locked() {
            return CompletableFuture.completedFuture(CurrentLease.get());
        }

        @Async
        @LeaderOnly("async")
        public CompletableFuture<FencedLease> led() {
            return CompletableFuture.completedFuture(CurrentLease.get());
        }
    }

    @Test
    void asyncMethodsHaveTheirLeaseWhateverTheOrderOfEnableAsync() {
        runner.withUserConfiguration(EarlyAsync.class)
                .withBean(Background.class)
                .run(context -> {
                    assertThat(context.getBean(Background.class).locked().get()).isNotNull();
                    assertThat(context.getBean(Background.class).led().get()).isNotNull();
                });
    }
}
