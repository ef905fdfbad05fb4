package dev.baton.spring.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.spring.queue.QueueTemplate;
import dev.baton.testing.BatonTest;
import dev.baton.testing.TestClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Runs the example with a clock in {@code docs/spring/testing.md}. */
@SpringBootTest
@BatonTest
class UnpaidOrderTest {
    @TestConfiguration
    static class Time {
        @Bean
        @Primary
        TestClock testClock() {
            return new TestClock();
        }
    }

    @Test
    void closesAfter15Minutes(
            @Autowired Purchases purchases,
            @Autowired JdbcClient database,
            @Autowired QueueTemplate queues,
            @Autowired TestClock clock) {
        database.sql("insert into purchases values ('17', 'UNPAID', null)").update();
        var state = database.sql("select state from purchases where id = '17'").query(String.class);
        purchases.awaitPayment("17", Duration.ofMinutes(15));

        clock.advance(Duration.ofMinutes(14));
        queues.deliverDue();
        assertThat(state.single()).isEqualTo("UNPAID");

        clock.advance(Duration.ofMinutes(1));
        queues.deliverDue();
        assertThat(state.single()).isEqualTo("CLOSED");
    }
}
