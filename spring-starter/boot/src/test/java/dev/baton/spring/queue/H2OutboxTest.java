package dev.baton.spring.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.testing.TestClock;
import java.nio.file.Path;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

class H2OutboxTest extends TaskSupportSuite {
    @Override
    String startDatabase(Path dir) {
        return "jdbc:h2:mem:outbox;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=60000";
    }

    @Test
    void tasksFollowOnlyTheClockThatThePropertyNames() {
        TestClock clock = new TestClock(NEXT_MONTH);
        var application = application(client, source).withBean("clock", TestClock.class, () -> clock);
        application.run(context -> {
            queues(context).schedule(queue, "k", "x", NEXT_MONTH);
            queues(context).deliverDue();
            assertThat(waitingKeys()).containsExactly("k");
        });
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
