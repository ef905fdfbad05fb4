package dev.baton.spring.intercept;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.internal.BaseInAnotherPackage;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import dev.baton.spring.leader.BatonLeaderAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import io.github.resilience4j.bulkhead.annotation.Bulkhead;
import io.github.resilience4j.timelimiter.annotation.TimeLimiter;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import kotlin.Metadata;
import kotlin.coroutines.Continuation;
import kotlinx.coroutines.channels.ReceiveChannel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.env.RandomValuePropertySource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.Caching;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.http.ResponseEntity;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.context.request.async.DeferredResult;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** An annotation that cannot take effect fails startup or causes a warning. These checks need no server. */
@ExtendWith(OutputCaptureExtension.class)
class StartupChecksTest {
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withInitializer(context -> RandomValuePropertySource.addToEnvironment(context.getEnvironment()))
            .withUserConfiguration(
                    BatonJobAutoConfiguration.class,
                    BatonLeaderAutoConfiguration.class,
                    BatonLockAutoConfiguration.class);

    static class Order {
        public long getId() {
            return 7;
        }
    }

    static class MisspelledParameter {
        @ClusterLock(name = "x", key = "'a' + #idd")
        void work(long id) {}
    }

    static class ParameterOutOfRange {
        @ClusterLock(name = "x", key = "#p1")
        void work(long id) {}
    }

    static class MisspelledParameterInKeys {
        @ClusterLock(
                name = "x",
                keys = {"#from", "#too"})
        void work(long from, long to) {}
    }

    static class KeyAndKeys {
        @ClusterLock(name = "x", key = "#from", keys = "#to")
        void work(long from, long to) {}
    }

    static class EmptyName {
        @ClusterLock(name = "")
        void work() {}
    }

    static class ExpressionAsName {
        @ClusterLock(name = "#id")
        void work(long id) {}
    }

    static class RandomName {
        @ClusterLock(name = "${random.uuid}")
        void work() {}
    }

    static class UnresolvedElection {
        @LeaderOnly("${missing}")
        void work() {}
    }

    static class UnresolvedJob {
        @ClusterScheduled(name = "${missing}", cron = "@daily")
        void work() {}
    }

    static class NegativeTimeout {
        @ClusterLock(name = "x", timeout = "-1s")
        void work() {}
    }

    static class StreamResult {
        @ClusterLock(name = "x")
        Stream<String> work() {
            return null;
        }
    }

    static class FutureTaskResult {
        @ClusterLock(name = "x")
        FutureTask<String> work() {
            return null;
        }
    }

    static class CallableResult {
        @ClusterLock(name = "x")
        Callable<String> work() {
            return null;
        }
    }

    static class ServletResult {
        @ClusterLock(name = "x")
        DeferredResult<String> work() {
            return null;
        }
    }

    static class WrappedPublisher {
        @ClusterLock(name = "x")
        Mono<ResponseEntity<Flux<String>>> work() {
            return null;
        }
    }

    static class SeveralFutures {
        @ClusterLock(name = "x")
        List<CompletableFuture<String>> work() {
            return null;
        }
    }

    /** Imitates a Kotlin class with a suspend function, on a class path without kotlinx-coroutines-reactor. */
    @Metadata
    static class Suspending {
        @ClusterLock(name = "x")
        Object work(Continuation<Object> continuation) {
            return null;
        }
    }

    static class JobAndScheduled {
        @ClusterScheduled(name = "x", cron = "@daily")
        @Scheduled(cron = "@daily")
        void work() {}
    }

    static class JobAndSchedules {
        @ClusterScheduled(name = "x", cron = "@daily")
        @Scheduled(cron = "@daily")
        @Scheduled(cron = "@hourly")
        void work() {}
    }

    static class JobAndLeaderOnly {
        @ClusterScheduled(name = "x", cron = "@daily")
        @LeaderOnly("x")
        void work() {}
    }

    static class JobAndAsync {
        @ClusterScheduled(name = "x", cron = "@daily")
        @Async
        void work() {}
    }

    @Async
    static class JobInAsyncClass {
        @ClusterScheduled(name = "x", cron = "@daily")
        void work() {}
    }

    static class JobAndCacheable {
        @ClusterScheduled(name = "x", cron = "@daily")
        @Cacheable("x")
        void work() {}
    }

    @Cacheable("x")
    static class JobInCacheableClass {
        @ClusterScheduled(name = "x", cron = "@daily")
        public void work() {}
    }

    static class ListAsKey {
        @ClusterLock(name = "x", key = "#phones")
        void work(List<String> phones) {}
    }

    static class JobAndCaching {
        @ClusterScheduled(name = "x", cron = "@daily")
        @Caching(cacheable = @Cacheable("x"))
        void work() {}
    }

    static class LeaderOnlyInitializer implements InitializingBean {
        @LeaderOnly("x")
        @Override
        public void afterPropertiesSet() {}
    }

    static class LeaderOnlyAtClose {
        @LeaderOnly("x")
        @EventListener(ContextClosedEvent.class)
        void work() {}
    }

    static class InheritedPackagePrivate extends BaseInAnotherPackage {}

    static class ArrayOfFutures {
        @ClusterLock(name = "x")
        CompletableFuture<?>[] work() {
            return null;
        }
    }

    static class ChannelResult {
        @ClusterLock(name = "x")
        ReceiveChannel<String> work() {
            return null;
        }
    }

    static class LockedRunnerFactory {
        @Bean
        @ClusterLock(name = "x")
        CommandLineRunner migrate() {
            return arguments -> {};
        }
    }

    @ParameterizedTest
    @CsvSource({
        "MisspelledParameter, has no parameter idd",
        "ParameterOutOfRange, has no parameter p1",
        "MisspelledParameterInKeys, has no parameter too",
        "ListAsKey, use keys instead of key",
        "KeyAndKeys, both key and keys",
        "EmptyName, the name is empty",
        "ExpressionAsName, looks like an expression",
        "RandomName, different each time",
        "UnresolvedElection, unresolved placeholder",
        "UnresolvedJob, unresolved placeholder",
        "NegativeTimeout, must not be negative",
        "StreamResult, returns a Stream",
        "FutureTaskResult, returns a FutureTask",
        "CallableResult, returns a Callable",
        "ServletResult, returns a DeferredResult",
        "WrappedPublisher, returns a Flux",
        "SeveralFutures, returns a CompletableFuture",
        "Suspending, kotlinx-coroutines-reactor",
        "JobAndScheduled, Remove @Scheduled",
        "JobAndSchedules, Remove @Scheduled",
        "JobAndLeaderOnly, Remove @LeaderOnly",
        "JobAndAsync, Remove @Async",
        "JobInAsyncClass, Remove @Async",
        "JobAndCacheable, Remove @Cacheable",
        "JobInCacheableClass, Remove @Cacheable",
        "JobAndCaching, Remove @Cacheable",
        "LeaderOnlyInitializer, bypasses the annotation",
        "LeaderOnlyAtClose, no longer the leader",
        "InheritedPackagePrivate, package-private",
        "ArrayOfFutures, returns a CompletableFuture",
        "ChannelResult, returns a ReceiveChannel",
        "LockedRunnerFactory, only while the CommandLineRunner is created",
    })
    void theStartFails(String type, String message) throws ClassNotFoundException {
        assertFails(runner.withBean(Class.forName(getClass().getName() + "$" + type)), message);
    }

    private static void assertFails(ApplicationContextRunner runner, String message) {
        runner.run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .isInstanceOfSatisfying(
                        BatonConfigurationException.class,
                        e -> assertThat(e.getMessage() + " " + e.action()).contains(message)));
    }

    static class Locked {
        @ClusterLock(name = "x")
        public void work() {}
    }

    interface Repository {
        @ClusterLock(name = "x")
        void save();
    }

    /**
     * An annotation on an interface that only a proxy implements, such as a Spring Data repository, must be rejected.
     */
    @Test
    void anInterfaceThatOnlyAProxyImplementsCannotBeLocked() {
        ProxyFactory proxy = new ProxyFactory(new Order());
        proxy.addInterface(Repository.class);

        assertFails(runner.withBean(Repository.class, () -> (Repository) proxy.getProxy()), "ignores the annotation");
    }

    record OrderId(String shop, long number) {}

    static class Usable implements Consumer<String> {
        @ClusterLock(name = "x", key = "#order.id + ':' + #a1.number + #root.methodName + methodName", timeout = "0s")
        public Optional<List<String>> composed(Order order, OrderId id) {
            return Optional.empty();
        }

        @ClusterLock(name = "x", key = "{#id.number, #uuid, #day, #unit, #unknown}")
        public Mono<ResponseEntity<String>> values(
                OrderId id, UUID uuid, LocalDate day, TimeUnit unit, Object unknown) {
            return Mono.empty();
        }

        @ClusterLock(name = "${name:x}", key = "#ids.![#this + 1].size() > 0 ? #ids[0] : @keys.of(#root.args)")
        public Flow.Publisher<String> computed(List<Long> ids) {
            return null;
        }

        @Override
        @ClusterLock(name = "x", key = "#text.toLowerCase()")
        public void accept(String text) {}
    }

    @Test
    void usableKeysAndResultsCauseNoComplaint(CapturedOutput output) {
        runner.withBean(Usable.class).run(context -> assertThat(context).hasNotFailed());

        assertThat(output).doesNotContain("Usable.");
    }

    static class Unusual {
        @ClusterScheduled(name = "leap-day", cron = "0 0 29 2 *")
        void leapDay() {}

        @Bean
        @ClusterLock(name = "x")
        @Lazy
        Order createdUnderTheLock() {
            return new Order();
        }
    }

    @Test
    void unusualUsesThatWorkAreAccepted() {
        runner.withBean(Unusual.class).run(context -> assertThat(context).hasNotFailed());
    }

    private ApplicationContextRunner lazy() {
        return runner.withInitializer(
                context -> context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()));
    }

    @Test
    void lazyBeansAreCheckedAtStartup(CapturedOutput output) {
        lazy().withBean(Billing.class).run(context -> assertThat(output).contains("Add @EnableScheduling"));
        lazy().withBean(MisspelledParameter.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("has no parameter idd"));
    }

    static class Billing {
        @LeaderOnly("billing")
        @Scheduled(cron = "@yearly")
        public void send() {}
    }

    @EnableScheduling
    static class Scheduling {}

    @Test
    void scheduledWithoutEnableSchedulingCausesAWarning(CapturedOutput output) {
        runner.withBean(Billing.class)
                .withUserConfiguration(Scheduling.class)
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(output).doesNotContain("@EnableScheduling");

        runner.withBean(Billing.class).run(context -> assertThat(context).hasNotFailed());
        assertThat(output).contains("Billing.send has @LeaderOnly and @Scheduled", "Add @EnableScheduling");
    }

    static class EarlyProcessor implements BeanPostProcessor, Ordered {
        EarlyProcessor(Locked dependency) {}

        @Override
        public int getOrder() {
            return 0;
        }
    }

    @Test
    void aBeanThatGetsNoProxyIsRefused() {
        runner.withBean("early", Locked.class)
                .withBean(EarlyProcessor.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("@ClusterLock on the bean early: the bean has no proxy"));
        runner.withInitializer(context -> context.getBeanFactory().registerSingleton("registered", new Billing()))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("@LeaderOnly on the bean registered: the bean has no proxy"));
    }

    static class EarlyConfiguration extends Locked {
        @Bean
        BeanFactoryPostProcessor notStatic() {
            return beans -> {};
        }
    }

    @Test
    void aConfigurationThatIsCreatedTooEarlyDoesNotPassForAMock() {
        runner.withUserConfiguration(EarlyConfiguration.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("the bean has no proxy"));
    }

    static class PatientProcessor extends EarlyProcessor {
        PatientProcessor(@Lazy Locked dependency) {
            super(dependency);
        }
    }

    @Test
    void aPostProcessorCanDependOnAnAnnotatedBeanLazily() {
        runner.withBean(Locked.class)
                .withBean(PatientProcessor.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    static class Task implements Runnable {
        @ClusterLock(name = "x")
        @Override
        public void run() {}
    }

    private static Runnable proxy(Object target, Consumer<ProxyFactory> settings) {
        ProxyFactory factory = new ProxyFactory(target);
        settings.accept(factory);
        return (Runnable) factory.getProxy();
    }

    @Test
    void aProxyThatCannotTakeTheInterceptorIsRefused() {
        for (Runnable bean : List.of(
                proxy(new Task(), factory -> factory.setFrozen(true)),
                proxy(new Task(), factory -> factory.setOpaque(true)),
                proxy(proxy(new Task(), factory -> {}), factory -> {}))) {
            assertFails(runner.withBean(Runnable.class, () -> bean), "frozen, opaque or nested proxy");
        }
        runner.withBean(Runnable.class, () -> proxy(new Task(), factory -> {}))
                .run(context -> assertThat(context).hasNotFailed());
    }

    static class Hiding implements BeanPostProcessor {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            return bean instanceof Task ? proxy(bean, factory -> factory.setOpaque(true)) : bean;
        }
    }

    @Test
    void aLaterPostProcessorMayHideTheInterceptor() {
        runner.withBean(Runnable.class, Task::new)
                .withBean(Hiding.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    static class TimeLimited {
        @ClusterLock(name = "x")
        @TimeLimiter(name = "x")
        public CompletableFuture<Void> work() {
            return null;
        }
    }

    @TimeLimiter(name = "x")
    static class TimeLimitedJob {
        @ClusterScheduled(name = "x", cron = "@daily")
        public CompletableFuture<Void> work() {
            return null;
        }
    }

    static class TimeLimitedCaller {
        @TimeLimiter(name = "x")
        public CompletableFuture<Void> call(Locked other) {
            return CompletableFuture.runAsync(other::work);
        }

        @ClusterLock(name = "x")
        public void unrelated() {}
    }

    static class TransactionInAPool {
        @ClusterLock(name = "x")
        @Bulkhead(name = "x", type = Bulkhead.Type.THREADPOOL)
        @Transactional
        public CompletableFuture<Void> work() {
            return null;
        }
    }

    static class HarmlessBulkheads {
        @ClusterLock(name = "x")
        @Bulkhead(name = "x")
        @Transactional
        public void onThisThread() {}

        @ClusterLock(name = "x")
        @Bulkhead(name = "x", type = Bulkhead.Type.THREADPOOL)
        public CompletableFuture<Void> withoutTransaction() {
            return null;
        }
    }

    @Test
    void aBulkheadMustNotMoveTheTransactionToAnotherThread() {
        assertFails(runner.withBean(TransactionInAPool.class), "Put @Bulkhead on the caller");
        runner.withBean(HarmlessBulkheads.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void aTimeLimiterBelongsOnTheCaller() {
        assertFails(runner.withBean(TimeLimited.class), "Put @TimeLimiter on the caller");
        assertFails(runner.withBean(TimeLimitedJob.class), "Put @TimeLimiter on the caller");
        runner.withBean(TimeLimitedCaller.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    static class Job {
        @ClusterScheduled(name = "clean-up", cron = "@yearly")
        public void run() {}
    }

    private static ApplicationContextRunner withJob(ApplicationContextRunner runner) {
        return runner.withBean(Job.class)
                .withConfiguration(AutoConfigurations.of(BatonAutoConfiguration.class))
                .withPropertyValues("baton.connect-string=127.0.0.1:1", "baton.close-timeout=10ms");
    }

    @Test
    void aRandomApplicationNameIsNotAScope() {
        ApplicationContextRunner random =
                withJob(runner).withPropertyValues("spring.application.name=shop-${random.uuid}");

        random.run(context -> assertThat(context).getFailure().hasMessageContaining("different each time"));
        random.withPropertyValues("baton.scope=${random.uuid}")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void jobsAndElectionsNeedAScope() {
        ApplicationContextRunner nameless = runner.withConfiguration(
                        AutoConfigurations.of(BatonAutoConfiguration.class))
                .withPropertyValues("baton.connect-string=127.0.0.1:1", "baton.close-timeout=10ms");
        for (ApplicationContextRunner application :
                List.of(nameless.withBean(Job.class), nameless.withBean(Billing.class))) {
            application.run(context -> assertThat(context)
                    .getFailure()
                    .hasStackTraceContaining("neither baton.scope nor spring.application.name"));
        }
        nameless.withBean(Locked.class).run(context -> assertThat(context).hasNotFailed());
    }
}
