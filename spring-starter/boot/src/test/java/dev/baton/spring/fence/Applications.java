package dev.baton.spring.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.jdbc.ManagedDataSource;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import dev.baton.spring.job.BatonJobRegistry;
import dev.baton.spring.leader.BatonLeaderAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.spring.lock.LockTemplate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.dao.InvalidDataAccessApiUsageException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Small applications that set no property for the fence. */
final class Applications {
    private static final String[] PROPERTIES = {"baton.fence.enabled", "baton.fence.transaction-managers"};

    private Applications() {}

    static class Locked {
        @ClusterLock(name = "work", timeout = "60s")
        public boolean call(Supplier<Boolean> work) {
            return work.get();
        }
    }

    static class Leader {
        @LeaderOnly("billing")
        public void lead(Runnable work) {
            work.run();
        }
    }

    static class Job {
        private volatile Runnable work = () -> {};

        @ClusterScheduled(name = "report", cron = "0 3 29 2 *")
        public void report() {
            work.run();
        }

        public void setWork(Runnable work) {
            this.work = work;
        }

        /** Returns the result of some work in a run of the job. */
        static boolean run(ApplicationContext context, Supplier<Boolean> work) {
            CompletableFuture<Boolean> result = new CompletableFuture<>();
            context.getBean(Job.class).setWork(() -> result.completeAsync(work, Runnable::run));
            context.getBean(BatonJobRegistry.class).get("report").runNow();
            return result.join();
        }
    }

    static ApplicationContextRunner runner() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        BatonAutoConfiguration.class,
                        BatonJobAutoConfiguration.class,
                        BatonLeaderAutoConfiguration.class,
                        BatonLockAutoConfiguration.class,
                        BatonFenceAutoConfiguration.class))
                .withPropertyValues("baton.scope=shop", "baton.startup=wait", "baton.startup-timeout=60s");
    }

    static ApplicationContextRunner runner(
            String servers, Supplier<PlatformTransactionManager> manager, Class<?>... beans) {
        return runner().withPropertyValues("baton.connect-string=" + servers)
                .withBean("transactions", PlatformTransactionManager.class, manager)
                .withUserConfiguration(beans);
    }

    /** Runs a transaction with a statement, if the manager has a data source. */
    static boolean transact(ApplicationContext context) {
        PlatformTransactionManager manager = context.getBean("transactions", PlatformTransactionManager.class);
        return new TransactionTemplate(manager).execute(status -> {
            query(manager);
            return true;
        });
    }

    static void query(PlatformTransactionManager manager) {
        if (ManagedDataSource.of(manager) instanceof ManagedDataSource managed) {
            new JdbcTemplate(managed.source()).execute("select 1");
        }
    }

    /** Checks that a manager without a fence fails locks and leaders, with the remedy, and nothing else. */
    static void assertRefusedForLocksOnly(String servers, Supplier<PlatformTransactionManager> manager, String cause) {
        for (Class<?> bean : List.of(Locked.class, Leader.class)) {
            runner(servers, manager, bean)
                    .run(context -> assertThat(context)
                            .getFailure()
                            .hasMessageContainingAll("transactions cannot be fenced", cause)
                            .isInstanceOfSatisfying(
                                    BatonConfigurationException.class,
                                    failure -> assertThat(failure.action()).contains(PROPERTIES)));
        }
        runner(servers, manager, Job.class).run(context -> {
            assertThat(transact(context)).isTrue();
            assertThat(Job.run(context, () -> transact(context))).isTrue();
            Job job = context.getBean(Job.class);
            job.setWork(() -> transact(context));
            job.report(); // a direct call takes the job's lock

            LockTemplate locks = context.getBean(LockTemplate.class);
            locks.run("work", () -> {});
            assertThatThrownBy(() -> locks.run("work", () -> transact(context)))
                    .isInstanceOfAny(InvalidDataAccessApiUsageException.class, CannotCreateTransactionException.class)
                    .hasMessageContaining(cause)
                    .hasMessageContainingAll(PROPERTIES);
            job.report();
        });
        runner(servers, manager, Locked.class)
                .withPropertyValues("baton.fence.enabled=false")
                .run(context -> assertThat(context.getBean(Locked.class).call(() -> transact(context)))
                        .isTrue());
    }
}
