package dev.baton.spring.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.testing.TestClock;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneOffset;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

class H2OutboxTest extends TaskSupportSuite {
    @Override
    String startDatabase(Path dir) {
        return "jdbc:h2:mem:outbox;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=60000";
    }

    private void assertWaitsAfterDelivery(ApplicationContextRunner application, boolean waits) {
        application.run(context -> {
            queues(context).schedule(queue, "k", "x", NEXT_MONTH);
            queues(context).deliverDue();
            assertThat(queues(context).cancel(queue, "k")).isEqualTo(waits);
        });
    }

    @Test
    void tasksFollowASingleTestClockUnlessThePropertySaysOtherwise() {
        TestClock clock = new TestClock(NEXT_MONTH);
        var withFixedClock = application(client, source)
                .withBean("fixed", Clock.class, () -> Clock.fixed(NEXT_MONTH, ZoneOffset.UTC));
        assertWaitsAfterDelivery(withFixedClock, true);

        var application = withFixedClock.withBean("clock", Clock.class, () -> clock, bean -> bean.setLazyInit(true));
        assertWaitsAfterDelivery(application, false);
        assertWaitsAfterDelivery(application.withPropertyValues("baton.outbox.clock="), true);

        var withTwo = application.withBean("other", TestClock.class, () -> new TestClock(NEXT_MONTH));
        assertWaitsAfterDelivery(withTwo, true);
        assertWaitsAfterDelivery(withTwo.withPropertyValues("baton.outbox.clock=other"), false);
        application
                .withPropertyValues("baton.outbox.clock=testClock")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("baton.outbox.clock=testClock", "no Clock bean"));
    }

    @Test
    void theApplicationDoesNotStartWhereItsRelayCannotWork() {
        DataSource other = new DriverManagerDataSource("jdbc:h2:mem:mssql;DB_CLOSE_DELAY=-1;MODE=MSSQLServer");
        application(client, other)
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(BatonConfigurationException.class)
                        .hasMessageContaining("MSSQLServer"));
    }
}
