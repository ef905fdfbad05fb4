package dev.baton.spring.intercept;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import dev.baton.spring.leader.BatonLeaderAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Checks what application startup reports about annotations that cannot work. */
class ProxyCheckTest {
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    BatonAutoConfiguration.class,
                    BatonJobAutoConfiguration.class,
                    BatonLeaderAutoConfiguration.class,
                    BatonLockAutoConfiguration.class))
            .withPropertyValues("baton.connect-string=127.0.0.1:1", "baton.close-timeout=100ms");

    static class PrivateMethod {
        @ClusterLock(name = "x")
        @SuppressWarnings("UnusedMethod")
        private void work() {}
    }

    static class FinalMethod {
        @ClusterLock(name = "x")
        public final void work() {}
    }

    static class StaticMethod {
        @ClusterLock(name = "x")
        public static void work() {}
    }

    static final class FinalClass {
        @LeaderOnly("x")
        void work() {}
    }

    static final class FinalJob {
        @ClusterScheduled(name = "x", cron = "0 3 * * *")
        void work() {}
    }

    static class JobWithPlainFuture {
        @ClusterScheduled(name = "x", cron = "0 3 * * *")
        Future<String> work() {
            return null;
        }
    }

    static class PlainFuture {
        @ClusterLock(name = "x")
        Future<String> work() {
            return null;
        }
    }

    static class WrongTimeout {
        @ClusterLock(name = "x", timeout = "2 seconds")
        void work() {}
    }

    static class WrongKey {
        @ClusterLock(name = "x", key = "#id +")
        void work(String id) {}
    }

    static class LeaderWithResult {
        @LeaderOnly("x")
        int work() {
            return 1;
        }
    }

    static class JobWithParameter {
        @ClusterScheduled(name = "x", cron = "0 3 * * *")
        void work(String text) {}
    }

    static class JobWithWrongCron {
        @ClusterScheduled(name = "x", cron = "0 25 * * *")
        void work() {}
    }

    static class JobWithWrongZone {
        @ClusterScheduled(name = "x", cron = "0 3 * * *", zone = "Atlantis")
        void work() {}
    }

    static class TwoJobsWithOneName {
        @ClusterScheduled(name = "x", cron = "0 3 * * *")
        void work() {}

        @ClusterScheduled(name = "x", cron = "0 4 * * *")
        void work2() {}
    }

    @ParameterizedTest
    @CsvSource({
        "PrivateMethod, the method is private",
        "FinalMethod, the method is final",
        "StaticMethod, the method is static",
        "FinalClass, the class is final",
        "FinalJob, the class is final",
        "JobWithPlainFuture, the method returns a Future",
        "PlainFuture, the method returns a Future",
        "WrongTimeout, the timeout 2 seconds is invalid",
        "WrongKey, the key #id + is not a valid expression",
        "LeaderWithResult, the method returns a value",
        "JobWithParameter, the method has parameters",
        "JobWithWrongCron, 25",
        "JobWithWrongZone, Atlantis",
        "TwoJobsWithOneName, the name x is already used by",
    })
    void theStartFails(String type, String why) throws ClassNotFoundException {
        runner.withBean(Class.forName(getClass().getName() + "$" + type)).run(context -> {
            assertThat(context).hasFailed();
            assertThat(context.getStartupFailure())
                    .rootCause()
                    .isInstanceOf(BatonConfigurationException.class)
                    .hasMessageContaining(type + ".work")
                    .hasMessageContaining(why);
        });
    }

    @Test
    void thePathOfTheLocksIsCheckedWithoutSpringIntegration() {
        runner.withPropertyValues("baton.lock.root=/locks/")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(BatonConfigurationException.class)
                        .hasMessageContaining("baton.lock.root=/locks/"));
    }
}
