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
import jakarta.annotation.PostConstruct;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.AopContext;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;
import org.springframework.core.OverridingClassLoader;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A call from the same object is refused, unless its caller is shown to hold the lock. */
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

    static class Boxed {
        public void handle(Duration order) {
            deposit(order.toSeconds());
        }

        @ClusterLock(name = "account", key = "#p0")
        public void deposit(Long id) {}
    }

    static class Fluent extends Bank {
        public void work() {
            checked().deposit(1, 7);
        }

        Fluent checked() {
            return this;
        }
    }

    static class InAField extends Bank {
        private Bank self;

        public void work() {
            self.deposit(1, 7);
        }

        @PostConstruct
        void start() {
            self = this;
        }
    }

    static class InAStaticField extends Bank {
        private static Bank instance;

        public static void work() {
            instance.deposit(1, 7);
        }

        static void register(Bank bank) {
            instance = bank;
        }

        @PostConstruct
        void start() {
            register(this);
        }
    }

    static class ThroughAnInnerObject extends Bank {
        private final Clerk clerk = new Clerk();

        private class Clerk {
            private void book() {
                deposit(1, 7);
            }
        }

        public void work() {
            clerk.book();
        }
    }

    static class DeeplyNested extends Bank {
        public void work() {
            timed(() -> timed(() -> timed(() -> timed(() -> timed(() -> timed(() -> deposit(1, 7)))))));
        }

        private void timed(Runnable step) {
            step.run();
        }
    }

    static class SuperWithOtherName extends Bank {
        @Override
        @ClusterLock(name = "savings", key = "#p1")
        public void deposit(double amount, long id) {
            super.deposit(amount, id);
        }
    }

    static class CollectsItsWork extends Bank {
        private final Map<Long, List<Runnable>> retries = new HashMap<>();

        @ClusterLock(name = "account", key = "#p0")
        public void work(long id) {
            retries.computeIfAbsent(id, _ -> new ArrayList<>()).add(() -> deposit(1, id));
        }
    }

    static class ReturnsItsWorkInAList extends Bank {
        @ClusterLock(name = "account", key = "#p0")
        public List<Runnable> work(long id) {
            return List.of(() -> deposit(1, id));
        }
    }

    static class ReturnsItsWorkInARecord extends Bank {
        record Undo(Runnable action) {}

        @ClusterLock(name = "account", key = "#p0")
        public Undo work(long id) {
            return new Undo(() -> deposit(-1, id));
        }
    }

    static class ThroughAStrategy extends Bank {
        enum Operation {
            DEPOSIT {
                @Override
                void apply(Bank bank) {
                    bank.deposit(1, 7);
                }
            };

            abstract void apply(Bank bank);
        }

        public void work(Operation operation) {
            operation.apply(this);
        }
    }

    static class FallsBackToItself extends Bank {
        public void work(Bank proxy) {
            Optional.ofNullable(proxy).orElse(this).deposit(1, 7);
        }
    }

    static class WhileItIsCreated extends Bank {
        @PostConstruct
        void work() {
            deposit(1, 7);
        }
    }

    static class SuperWithOtherKey extends Bank {
        @Override
        public void deposit(double amount, long id) {
            super.deposit(amount, id + 1);
        }
    }

    static class ProtectedHelper extends Bank {
        @ClusterLock(name = "account", key = "#p0")
        public void open(long id) {
            hook(id);
        }

        protected void hook(long id) {
            deposit(1, id);
        }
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

    static class OtherKeyInCode extends Bank {
        public void work(LockTemplate locks, long from, long to) {
            locks.run("account", from, () -> deposit(1, to));
        }
    }

    static class OtherElementInCode extends Bank {
        public void work(LockTemplate locks, long[] ids) {
            each(ids, from -> locks.run("account", from, () -> each(ids, to -> deposit(1, to))));
        }

        private void each(long[] ids, LongConsumer work) {
            for (long id : ids) {
                work.accept(id);
            }
        }
    }

    static class LockInCodeIsNoElection {
        public void work(LockTemplate locks) {
            locks.run("x", this::lead);
        }

        @LeaderOnly("x")
        public void lead() {}
    }

    static class OnAVirtualThread extends Bank {
        @ClusterLock(name = "account", key = "#p0")
        public void work(long id) {
            Thread.startVirtualThread(() -> deposit(1, id));
        }
    }

    static class ReturnsItsWork extends Bank {
        @ClusterLock(name = "account", key = "#p0")
        public Runnable work(long id) {
            return () -> deposit(1, id);
        }
    }

    static class KeepsItsWork extends Bank {
        Runnable pending;

        @ClusterLock(name = "account", key = "#p0")
        public void work(long id) {
            pending = () -> deposit(1, id);
        }
    }

    static class DropsItsFuture extends Futures {
        @ClusterLock(name = "x")
        public void work() {
            var unused = deposit();
        }
    }

    static class ContinuesAFuture extends Bank {
        @ClusterLock(name = "account", key = "#p1")
        public void work(CompletableFuture<Double> later, long id) {
            var unused = later.thenAccept(amount -> deposit(amount, id));
        }
    }

    static class Subscribes extends Bank {
        @ClusterLock(name = "account", key = "#p1")
        public void work(Mono<Double> later, long id) {
            later.doOnNext(amount -> deposit(amount, id)).log().subscribe();
        }
    }

    static class RecursesWithOtherKey extends Bank {
        @ClusterLock(name = "account", key = "#p0")
        public void work(long id) {
            visit(id);
        }

        private void visit(long id) {
            deposit(1, id);
            if (id > 1) {
                visit(id / 2);
            }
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
        "Boxed, Boxed.handle calls deposit",
        "SuperWithOtherKey, SuperWithOtherKey.deposit calls deposit",
        "ProtectedHelper, ProtectedHelper.hook calls deposit",
        "LockInCodeIsNoElection, LockInCodeIsNoElection.work calls lead",
        "Fluent, Fluent.work calls deposit",
        "ThroughAnInnerObject, ThroughAnInnerObject.work calls deposit",
        "DeeplyNested, DeeplyNested.work calls deposit",
        "SuperWithOtherName, SuperWithOtherName.deposit calls deposit",
        "CollectsItsWork, CollectsItsWork.work calls deposit",
        "ReturnsItsWorkInAList, ReturnsItsWorkInAList.work calls deposit",
        "ReturnsItsWorkInARecord, ReturnsItsWorkInARecord.work calls deposit",
        "ThroughAStrategy, ThroughAStrategy.work calls deposit",
        "FallsBackToItself, FallsBackToItself.work calls deposit",
        "InAField, InAField.work calls deposit",
        "InAStaticField, InAStaticField.work calls deposit",
        "ComputedKey, ComputedKey.work calls deposit",
        "EitherObject, EitherObject.work calls deposit",
        "OtherKeyInCode, OtherKeyInCode.work calls deposit",
        "OtherElementInCode, OtherElementInCode.work calls deposit",
        "OnAVirtualThread, OnAVirtualThread.work calls deposit",
        "ReturnsItsWork, ReturnsItsWork.work calls deposit",
        "KeepsItsWork, KeepsItsWork.work calls deposit",
        "DropsItsFuture, DropsItsFuture.work calls deposit",
        "ContinuesAFuture, ContinuesAFuture.work calls deposit",
        "Subscribes, Subscribes.work calls deposit",
        "RecursesWithOtherKey, RecursesWithOtherKey.work calls deposit",
    })
    void aCallThatSkipsALockIsRefused(String type, String call) throws ClassNotFoundException {
        runner.withBean(Class.forName(getClass().getName() + "$" + type))
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining(call)
                        .isInstanceOfSatisfying(
                                BatonConfigurationException.class,
                                e -> assertThat(e.action()).contains("@Lazy", "private method")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            OtherName        | needs 'account' for #p1, but it holds 'customer' for #p0 | keys
            OtherKey         | holds 'account' for #p0, and the call's key is another   | keys
            OnAVirtualThread | can run on another thread                                | @Lazy
            ProtectedHelper  | holds no such lock                                       | make it private
            WhileItIsCreated | holds no such lock                                       | ApplicationReadyEvent
            SuperWithOtherKey | the call's key is another                               | protected method
            """)
    void theRefusalNamesBothLocks(String type, String cause, String remedy) throws ClassNotFoundException {
        runner.withBean(Class.forName(getClass().getName() + "$" + type))
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining(cause)
                        .isInstanceOfSatisfying(
                                BatonConfigurationException.class,
                                e -> assertThat(e.action()).contains(remedy)));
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
            super.deposit(Math.abs(amount), id);
        }
    }

    @Configuration
    static class SameElection implements Runnable {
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

    static class OtherReceivers extends Bank {
        @Autowired(required = false)
        @Lazy
        private OtherReceivers self = this; // for unit tests

        private OtherReceivers bySetter = this;

        @Autowired
        void setSelf(@Lazy OtherReceivers proxy) {
            bySetter = proxy;
        }

        public void work(ObjectProvider<Bank> provider, UnaryOperator<Bank> wrapper) {
            self.deposit(1, 7);
            bySetter.deposit(1, 7);
            ((Bank) AopContext.currentProxy()).deposit(1, 7);
            provider.getObject().deposit(1, 7);
            provider.ifAvailable(bank -> bank.deposit(1, 7));
            wrapper.apply(this).deposit(1, 7);
        }
    }

    static class LockedInCode extends Bank {
        private final long house = System.nanoTime();

        public void work(LockTemplate locks, List<Long> ids, int small) {
            for (Long id : ids) {
                locks.withTimeout(Duration.ZERO).tryRun("account", id, () -> deposit(1, id));
            }
            locks.run("account", small, () -> deposit(1, small));
            locks.run("account", house, () -> deposit(1, house));
            locks.run("account", 7, () -> deposit(1, 7));
            long last = ids.isEmpty() ? 0 : ids.getLast();
            withAccount(locks, last, () -> withAccount(locks, small, () -> both(last, small)));
            locks.run("account", LockTemplate.keys(last, small), () -> both(small, last));
        }

        private void withAccount(LockTemplate locks, long id, Runnable work) {
            locks.run("account", id, Objects.requireNonNull(work));
        }

        private void both(long from, long to) {
            deposit(-1, from);
            deposit(1, to);
        }
    }

    static class BesideAnExecutor extends Bank {
        @ClusterLock(name = "account", key = "#p1")
        public void work(Executor pool, long id, List<Double> amounts) {
            List<String> receipts = amounts.stream()
                    .map(amount -> {
                        deposit(amount, id);
                        return "paid " + amount;
                    })
                    .toList();
            pool.execute(() -> amounts.add((double) receipts.size()));
            Mono.just(receipts).subscribe();
        }
    }

    static class ReturnsItsPublisher extends Bank {
        @ClusterLock(name = "account", key = "#p1")
        public Mono<Double> work(Mono<Double> later, long id) {
            return later.doOnNext(amount -> deposit(amount, id)).subscribeOn(Schedulers.boundedElastic());
        }
    }

    static class Recurses extends Bank {
        @ClusterLock(name = "account", key = "#p0")
        public void work(long id) {
            repeat(9, () -> deposit(1, id));
        }

        private void repeat(int times, Runnable work) {
            if (times == 0) {
                work.run();
                return;
            }
            repeat(times - 1, () -> {
                work.run();
                work.run();
            });
        }
    }

    static class SameKeyInOtherWords extends Bank {
        @ClusterLock(
                name = "account",
                keys = {"7", "'a-' + #p0"})
        public void work(long id) {
            deposit(1, 7);
            close(id);
        }

        @ClusterLock(name = "account", key = "'a-'+#a0")
        public void close(long id) {}
    }

    static class ReturnsWhatItsTasksReturn extends Bank {
        private final Map<Long, Object> receipts = new HashMap<>();

        @ClusterLock(name = "account", key = "#p0")
        public List<Object> work(long id) {
            List<Supplier<String>> steps = new ArrayList<>();
            steps.add(() -> pay(id));
            String last = Mono.fromCallable(() -> pay(id)).block();
            receipts.put(id, last);
            receipts.computeIfAbsent(id, _ -> pay(id));
            return List.of(steps.stream().map(Supplier::get).toList(), steps.size(), last);
        }

        private String pay(long id) {
            deposit(1, id);
            return "paid";
        }
    }

    static class Store {
        public void save(String name) {}
    }

    static class LocksWhatItInherits extends Store {
        @Override
        @ClusterLock(name = "names", key = "#p0")
        public void save(String name) {
            super.save(name.strip());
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

    @ParameterizedTest
    @ValueSource(
            classes = {
                OtherReceivers.class,
                LockedInCode.class,
                BesideAnExecutor.class,
                ReturnsItsPublisher.class,
                Recurses.class,
                SameKeyInOtherWords.class,
                ReturnsWhatItsTasksReturn.class,
                LocksWhatItInherits.class,
                HandsItselfOver.class,
                LibraryDefault.class,
                FinalTemplate.class,
                WaitsForItsFuture.class,
                ThroughTheProxy.class,
                SameLock.class,
                Overriding.class,
                SameElection.class
            })
    void aCallThatHasItsLockStartsWithoutAWarning(Class<?> type, CapturedOutput output) {
        runner.withUserConfiguration(type).run(context -> assertThat(context).hasNotFailed());

        assertThat(output).doesNotContain("d.b.s.intercept");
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
