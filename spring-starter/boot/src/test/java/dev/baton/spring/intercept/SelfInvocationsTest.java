package dev.baton.spring.intercept;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import dev.baton.spring.leader.BatonLeaderAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.spring.lock.LockTemplate;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.OverridingClassLoader;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;
import reactor.core.publisher.Mono;

/** A call from the same object is refused if it skips a lock, causes a warning if it may, and is otherwise accepted. */
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings({"UnusedMethod", "UnusedVariable"})
class SelfInvocationsTest {
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withUserConfiguration(
                    BatonJobAutoConfiguration.class,
                    BatonLeaderAutoConfiguration.class,
                    BatonLockAutoConfiguration.class);

    public static class Bank {
        @ClusterLock(name = "account", key = "#p1")
        public void deposit(double amount, long id) {}
    }

    static class Loop extends Bank {
        public void all(long[][] ids) {
            for (long id : ids[0]) {
                deposit(ids.length > 1 ? 1 : 2, id);
            }
        }
    }

    static class Inherited extends Loop {}

    static class BesideTheProxy extends Bank {
        public void both(Bank proxy, long id) {
            proxy.deposit(1, id);
            deposit(1, id);
        }
    }

    static class ThroughHelpers extends Bank {
        public void all(List<Long> ids) {
            ids.forEach(id -> helper(this, id));
        }

        private static void helper(Bank bank, long id) {
            Object copy = bank;
            ((Bank) copy).deposit(1, id);
        }
    }

    static class Anonymous extends Bank {
        public Runnable later() {
            return new Runnable() {
                @Override
                public void run() {
                    deposit(1, 7);
                }
            };
        }
    }

    static class Shortcut extends Bank {
        void shortcut() {
            super.deposit(1, 7);
        }
    }

    static class Callback extends Bank {
        @EventListener
        private void on(Long id) {
            deposit(1, id);
        }
    }

    static class OtherKey extends Bank {
        @ClusterLock(name = "account", key = "#p0")
        public void transfer(long from, long to) {
            deposit(-1, from);
            deposit(1, to);
        }
    }

    static class OtherName extends Bank {
        @ClusterLock(name = "customer", key = "#p0")
        public void open(long id) {
            deposit(0, id);
        }
    }

    static class WithoutKey extends Bank {
        @ClusterLock(name = "account")
        public void open(long id) {
            deposit(0, id);
        }
    }

    interface Handler<T> {
        void handle(T item);

        default void handleAll(List<T> items) {
            items.forEach(this::handle);
        }
    }

    static class Generic implements Handler<String> {
        @Override
        @LeaderOnly("x")
        public void handle(String item) {}
    }

    static class JobAtStartup {
        @ClusterScheduled(name = "x", cron = "@daily")
        public void reload() {}

        public void start() {
            reload();
        }
    }

    static class CallbackAndHelper extends Bank {
        @ClusterLock(name = "account", key = "#p0")
        public void open(long id) {
            on(id);
        }

        @EventListener
        protected void on(Long id) {
            deposit(1, id);
        }
    }

    static class HookOfFinalMethod extends Bank {
        public final void template() {
            hook();
        }

        protected void hook() {
            deposit(1, 7);
        }
    }

    @Test
    void aFinalMethodBypassesAnInterfaceBasedProxy() {
        runner.withPropertyValues("spring.aop.proxy-target-class=false")
                .withBean(FinalTemplate.class)
                .run(context ->
                        assertThat(context).getFailure().hasStackTraceContaining("FinalTemplate.run calls deposit"));
    }

    @ParameterizedTest
    @CsvSource({
        "CallbackAndHelper, CallbackAndHelper.on calls deposit",
        "HookOfFinalMethod, HookOfFinalMethod.hook calls deposit",
        "Inherited, Loop.all calls deposit",
        "BesideTheProxy, BesideTheProxy.both calls deposit",
        "ThroughHelpers, ThroughHelpers.all calls deposit",
        "Anonymous, Anonymous.later calls deposit",
        "Shortcut, Shortcut.shortcut calls deposit",
        "Callback, Callback.on calls deposit",
        "OtherKey, OtherKey.transfer calls deposit",
        "OtherName, OtherName.open calls deposit",
        "WithoutKey, WithoutKey.open calls deposit",
        "Generic, Handler.handleAll calls handle",
        "JobAtStartup, JobAtStartup.start calls reload",
    })
    void aCallThatSkipsALockIsRefused(String type, String call) throws ClassNotFoundException {
        runner.withBean(Class.forName(getClass().getName() + "$" + type))
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining(call)
                        .isInstanceOfSatisfying(
                                BatonConfigurationException.class,
                                e -> assertThat(e.action()).contains("@Lazy", "LockTemplate")));
    }

    static class ThroughTheProxy extends Bank {
        private ThroughTheProxy self;

        private ThroughTheProxy self() {
            return self;
        }

        public void all(Bank parameter, List<Bank> others) {
            self.deposit(1, 7);
            self().deposit(1, 7);
            parameter.deposit(1, 7);
            others.forEach(other -> other.deposit(1, 7));
            others.stream().map(Bank::toString).forEach(text -> self().deposit(1, text.length()));
        }
    }

    static class SameLock extends Bank {
        @ClusterLock(name = "${name:account}", key = "#a0")
        public void book(Long account, List<Double> amounts) {
            deposit(1, account);
            amounts.forEach(amount -> helper(account, amount));
            hook(account);
            amounts.forEach(new Consumer<>() {
                @Override
                public void accept(Double amount) {
                    deposit(amount, account);
                }
            });
        }

        private void helper(long id, double amount) {
            deposit(amount, id);
        }

        protected void hook(long id) {
            deposit(1, id);
        }

        @ClusterLock(
                name = "account",
                keys = {"#p0", "#p1"})
        public void transfer(long from, long to) {
            deposit(-1, from);
            deposit(1, to);
        }
    }

    public static class Overriding extends Loop {
        @Override
        public void all(long[][] ids) {}

        @Override
        public void deposit(double amount, long id) {
            super.deposit(amount, Math.abs(id));
        }
    }

    interface Step {
        void run();

        default Step twice() {
            return () -> {
                run();
                run();
            };
        }
    }

    @Configuration
    static class SameElection implements Step {
        @LeaderOnly("x")
        public void all() {
            run();
        }

        @Override
        @LeaderOnly("x")
        public void run() {}
    }

    /** Like Spring's base class for Quartz jobs. */
    static class FinalTemplate extends Bank implements Runnable {
        @Override
        public final void run() {
            deposit(1, 7);
            helper();
        }

        private void helper() {
            deposit(1, 8);
        }
    }

    static class Futures {
        @ClusterLock(name = "x")
        public CompletableFuture<Void> deposit() {
            return CompletableFuture.completedFuture(null);
        }
    }

    static class WaitsForItsFuture extends Futures {
        @ClusterLock(name = "x")
        public void blocking(List<Object> log) {
            log.add(this);
            deposit().join();
        }

        @ClusterLock(name = "x")
        public CompletableFuture<Void> chained() {
            return deposit().thenCompose(done -> deposit());
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                FinalTemplate.class,
                WaitsForItsFuture.class,
                ThroughTheProxy.class,
                SameLock.class,
                Overriding.class,
                SameElection.class
            })
    void aCallThatHasItsLockStartsWithoutAWarning(Class<?> type, CapturedOutput output) {
        runner.withUserConfiguration(type).run(context -> assertThat(context).hasNotFailed());

        assertThat(output).doesNotContain("may bypass", "cannot read");
    }

    static class ComputedKey extends Bank {
        @ClusterLock(name = "account", key = "#p0")
        public void work(String id) {
            deposit(1, Long.parseLong(id));
        }
    }

    static class EitherObject extends Bank {
        public void work(Bank proxy) {
            (proxy == null ? this : proxy).deposit(1, 7);
        }
    }

    static class LockedInCode extends Bank {
        public void work(LockTemplate locks, long id) {
            locks.run("account", id, () -> deposit(1, id));
        }
    }

    static class OnAnotherThread extends Bank {
        @ClusterLock(name = "account", key = "#p1")
        public void work(Executor pool, long id) {
            pool.execute(() -> deposit(1, id));
        }
    }

    static class DropsItsFuture extends Futures {
        @ClusterLock(name = "x")
        public void work() {
            var unused = deposit();
        }
    }

    static class Subscribes extends Bank {
        @ClusterLock(name = "account", key = "#p1")
        public void work(Mono<Double> later, long id) {
            later.subscribe(amount -> deposit(amount, id));
        }
    }

    static class HandsItselfOver implements Runnable {
        public void work(Executor pool) {
            pool.execute(this);
        }

        @Override
        @ClusterLock(name = "x")
        public void run() {}
    }

    static class LibraryDefault implements Validator {
        @Override
        public boolean supports(Class<?> type) {
            return true;
        }

        @Override
        @ClusterLock(name = "x")
        public void validate(Object target, Errors errors) {}
    }

    @Test
    void aCallThatOtherCodeMayMakeCausesAWarning(CapturedOutput output) {
        runner.withBean(HandsItselfOver.class)
                .withBean(LibraryDefault.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output)
                .contains("HandsItselfOver.work passes this to java.util.concurrent.Executor, which may bypass")
                .contains("Validator.validateObject calls validate, which may bypass");
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                DropsItsFuture.class,
                Subscribes.class,
                ComputedKey.class,
                EitherObject.class,
                LockedInCode.class,
                OnAnotherThread.class
            })
    void aDoubtfulCallCausesAWarning(Class<?> type, CapturedOutput output) {
        runner.withBean(type).run(context -> assertThat(context).hasNotFailed());

        assertThat(output).contains(type.getSimpleName() + ".work calls deposit, which may bypass @ClusterLock");
    }

    @Test
    void aClassWithoutAClassFileCausesAWarning(CapturedOutput output) throws ClassNotFoundException {
        ClassLoader generating = new OverridingClassLoader(getClass().getClassLoader()) {
            @Override
            protected boolean isEligibleForOverriding(String name) {
                return name.startsWith(SelfInvocationsTest.class.getName());
            }

            @Override
            public InputStream getResourceAsStream(String name) {
                return null;
            }
        };

        runner.withClassLoader(generating)
                .withBean(generating.loadClass(Bank.class.getName()))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).contains("cannot read the class " + Bank.class.getName());
    }
}
