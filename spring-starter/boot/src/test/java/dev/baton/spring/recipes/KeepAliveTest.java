package dev.baton.spring.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.QueueListener;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.spring.queue.BatonQueueAutoConfiguration;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests that an application without a web server keeps running as long as it has work to wait for, and no longer. */
@BatonTest
class KeepAliveTest {
    static class Job {
        @ClusterScheduled(name = "report", cron = "0 3 * * *")
        public void report() {}
    }

    static class Listener {
        @QueueListener("orders")
        public void ship(String order) {}
    }

    static class Lock {
        @ClusterLock(name = "stock")
        public void count() {}
    }

    @ParameterizedTest
    @ValueSource(classes = {Job.class, Listener.class})
    void jobsAndListenersKeepTheProcessAliveUntilTheContextIsClosed(Class<?> bean, @ConnectString String servers) {
        List<Thread> threads = nonDaemonThreadsOf(bean, servers);

        assertThat(threads).isNotEmpty();
        await().atMost(Duration.ofSeconds(60)).until(() -> threads.stream().noneMatch(Thread::isAlive));
    }

    @Test
    void aBatchApplicationThatOnlyTakesLocksCanExit(@ConnectString String servers) {
        assertThat(nonDaemonThreadsOf(Lock.class, servers)).isEmpty();
    }

    /** Starts and closes an application. Returns the non-daemon threads that it started. */
    private static List<Thread> nonDaemonThreadsOf(Class<?> bean, String servers) {
        // Threads inherit this loader, which tells them apart from those of other tests.
        ClassLoader loader = new ClassLoader(KeepAliveTest.class.getClassLoader()) {};
        List<Thread> threads = new ArrayList<>();
        new ApplicationContextRunner()
                .withClassLoader(loader)
                .withConfiguration(AutoConfigurations.of(
                        BatonAutoConfiguration.class,
                        BatonJobAutoConfiguration.class,
                        BatonLockAutoConfiguration.class,
                        BatonQueueAutoConfiguration.class,
                        BatonRecipesAutoConfiguration.class))
                .withPropertyValues("baton.connect-string=" + servers, "spring.application.name=test")
                .withBean(bean)
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    Thread.getAllStackTraces().keySet().stream()
                            .filter(thread -> !thread.isDaemon() && thread != Thread.currentThread())
                            .filter(thread -> thread.getContextClassLoader() == loader)
                            .forEach(threads::add);
                });
        return threads;
    }
}
