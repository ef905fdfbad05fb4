package dev.baton.spring.intercept;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.annotation.LockNotAcquiredException;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import dev.baton.spring.leader.BatonLeaderAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.testing.BatonTest;
import jakarta.annotation.security.RolesAllowed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.aopalliance.intercept.MethodInterceptor;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.support.SimpleCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.access.annotation.Secured;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.authorization.method.AuthorizationManagerBeforeMethodInterceptor;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.security.config.annotation.method.configuration.EnableReactiveMethodSecurity;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.ReactiveSecurityContextHolder;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;

/** Checks that Spring Security runs before the interceptors, unless that would put them inside the transaction. */
@BatonTest
@Timeout(180)
class MethodSecurityTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Authentication GUEST = new TestingAuthenticationToken("guest", "", "ROLE_GUEST");
    private static final Authentication ADMIN = new TestingAuthenticationToken("admin", "", "ROLE_ADMIN");

    private final BatonClient client;
    private final ApplicationContextRunner runner;

    MethodSecurityTest(BatonClient client) {
        this.client = client;
        runner = new ApplicationContextRunner()
                .withInitializer(context -> context.getBeanFactory().registerSingleton("client", client))
                .withPropertyValues(
                        "baton.scope=secured", "baton.jobs.enabled=false", "baton.election.first-result-timeout=10m")
                .withBean(
                        JdbcTransactionManager.class,
                        () -> new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")))
                .withConfiguration(AutoConfigurations.of(
                        BatonJobAutoConfiguration.class,
                        BatonLeaderAutoConfiguration.class,
                        BatonLockAutoConfiguration.class));
    }

    @AfterEach
    void logOut() {
        SecurityContextHolder.clearContext();
    }

    @EnableMethodSecurity(securedEnabled = true, jsr250Enabled = true)
    @EnableTransactionManagement
    static class Usual {}

    static class Service {
        @PreAuthorize("hasRole('ADMIN')")
        @ClusterLock(name = "secured", timeout = "0s")
        @Transactional
        public boolean preAuthorized() {
            return TransactionSynchronizationManager.isActualTransactionActive()
                    && CurrentLease.get().isHeld();
        }

        @Secured("ROLE_ADMIN")
        @ClusterLock(name = "secured", timeout = "0s")
        public void secured() {}

        @RolesAllowed("ADMIN")
        @ClusterLock(name = "secured", timeout = "0s")
        public void rolesAllowed() {}

        @PreAuthorize("hasRole('ADMIN')")
        @ClusterScheduled(name = "job", cron = "@yearly")
        public void job() {}

        @PreAuthorize("hasRole('ADMIN')")
        @LeaderOnly("taken")
        public void onAnotherInstance() {}

        @PreAuthorize("hasRole('ADMIN')")
        @ClusterLock(name = "both")
        @LeaderOnly("free")
        public void both(Consumer<FencedLease> innermost) {
            innermost.accept(CurrentLease.get());
        }
    }

    @Test
    void aCallerWithoutPermissionIsRejectedBeforeTheLock() throws InterruptedException {
        LockHandle lock = Mutex.on(client, "/locks/secured").acquire(PATIENCE);
        LockHandle job = Mutex.on(client, "/scopes/secured/jobs/job/lock").acquire(PATIENCE);
        try (LeaderLatch leader =
                LeaderLatch.on(client, "/scopes/secured/leaders/taken").start()) {
            await().atMost(PATIENCE).until(leader::isLeader);
            runner.withUserConfiguration(Usual.class).withBean(Service.class).run(context -> {
                Service service = context.getBean(Service.class);
                SecurityContextHolder.getContext().setAuthentication(GUEST);
                for (ThrowingCallable call : List.<ThrowingCallable>of(
                        service::preAuthorized,
                        service::secured,
                        service::rolesAllowed,
                        service::job,
                        service::onAnotherInstance)) {
                    assertThatThrownBy(call).isInstanceOf(AccessDeniedException.class);
                }

                SecurityContextHolder.getContext().setAuthentication(ADMIN);
                assertThatThrownBy(service::preAuthorized).isInstanceOf(LockNotAcquiredException.class);
                lock.releaseAsync().join();
                assertThat(service.preAuthorized()).isTrue();
                AtomicReference<FencedLease> innermost = new AtomicReference<>();
                service.both(innermost::set);
                assertThat(innermost.get())
                        .as("the lock is inside the leadership")
                        .isInstanceOf(LockHandle.class);
            });
        }
        job.release();
    }

    @EnableMethodSecurity
    @EnableTransactionManagement(order = 0)
    static class TransactionFirst {}

    @Test
    void theLockStaysOutsideATransactionThatPrecedesSecurity() {
        runner.withUserConfiguration(TransactionFirst.class)
                .withBean(Service.class)
                .run(context -> {
                    SecurityContextHolder.getContext().setAuthentication(ADMIN);

                    // Inside the transaction, the interceptor would reject the call.
                    assertThat(context.getBean(Service.class).preAuthorized()).isTrue();
                });
    }

    @EnableMethodSecurity
    @EnableCaching(order = 0)
    static class CacheFirst {
        /** Whether each eviction has happened under a lock. */
        final List<Boolean> evictions = new ArrayList<>();

        @Bean
        CacheManager caches() {
            SimpleCacheManager caches = new SimpleCacheManager();
            caches.setCaches(List.of(new ConcurrentMapCache("prices") {
                @Override
                public void evict(Object key) {
                    evictions.add(LeaseScope.current() != null);
                }
            }));
            return caches;
        }
    }

    static class Prices {
        @PreAuthorize("hasRole('ADMIN')")
        @ClusterLock(name = "prices")
        @CacheEvict("prices")
        public void change(String item) {}
    }

    @Test
    void anEvictionStaysInsideTheLockIfTheCachePrecedesSecurity() {
        runner.withUserConfiguration(CacheFirst.class).withBean(Prices.class).run(context -> {
            SecurityContextHolder.getContext().setAuthentication(ADMIN);
            context.getBean(Prices.class).change("tea");
            SecurityContextHolder.getContext().setAuthentication(GUEST);
            assertThatThrownBy(() -> context.getBean(Prices.class).change("tea"))
                    .isInstanceOf(AccessDeniedException.class);

            assertThat(context.getBean(CacheFirst.class).evictions).containsExactly(true);
        });
    }

    static class CachesElsewhere {
        @PreAuthorize("hasRole('ADMIN')")
        @ClusterLock(name = "elsewhere", timeout = "0s")
        public void change() {}

        @CacheEvict("prices")
        public void forget(String item) {}
    }

    @Test
    void theCacheOfAnotherMethodDoesNotMoveTheLockAheadOfSecurity() throws InterruptedException {
        LockHandle lock = Mutex.on(client, "/locks/elsewhere").acquire(PATIENCE);
        SecurityContextHolder.getContext().setAuthentication(GUEST);
        runner.withUserConfiguration(CacheFirst.class)
                .withBean(CachesElsewhere.class)
                .run(context -> assertThatThrownBy(context.getBean(CachesElsewhere.class)::change)
                        .isInstanceOf(AccessDeniedException.class));
        lock.release();
    }

    @EnableReactiveMethodSecurity
    static class Reactive {}

    static class ReactiveService {
        @PreAuthorize("hasRole('ADMIN')")
        @ClusterLock(name = "reactive", timeout = "0s")
        public Mono<Boolean> work() {
            return Mono.just(CurrentLease.get().isHeld());
        }
    }

    @Test
    void aSubscriberWithoutPermissionIsRejectedBeforeTheLock() throws InterruptedException {
        LockHandle lock = Mutex.on(client, "/locks/reactive").acquire(PATIENCE);
        runner.withUserConfiguration(Reactive.class)
                .withBean(ReactiveService.class)
                .run(context -> {
                    Function<Authentication, Boolean> callAs = caller -> context.getBean(ReactiveService.class)
                            .work()
                            .contextWrite(ReactiveSecurityContextHolder.withAuthentication(caller))
                            .block(PATIENCE);

                    assertThatThrownBy(() -> callAs.apply(GUEST)).isInstanceOf(AccessDeniedException.class);
                    lock.releaseAsync().join();
                    assertThat(callAs.apply(ADMIN)).isTrue();
                });
    }

    /** Builds the chain that Spring creates for a bean with an AspectJ aspect. */
    @Test
    void anAspectBehindTheLockOfAReactiveMethodFindsItsInvocation() {
        ProxyFactory proxy = new ProxyFactory(new ReactiveService());
        proxy.addAdvisor(ExposeInvocationInterceptor.ADVISOR);
        proxy.addAdvisor(AuthorizationManagerBeforeMethodInterceptor.preAuthorize());
        proxy.addAdvice((MethodInterceptor) invocation -> {
            assertThat(ExposeInvocationInterceptor.currentInvocation()).isSameAs(invocation);
            return invocation.proceed();
        });
        SecurityContextHolder.getContext().setAuthentication(ADMIN);

        runner.withBean(ReactiveService.class, () -> (ReactiveService) proxy.getProxy())
                .run(context -> assertThat(
                                context.getBean(ReactiveService.class).work().block(PATIENCE))
                        .isTrue());
    }
}
