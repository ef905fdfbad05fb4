package dev.baton.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.recipes.lock.Mutex;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Checks that code with a lock works in a test method with a transaction, which Spring rolls back. */
@SpringJUnitConfig
class TestMethodTransactionTest {
    @Configuration(proxyBeanMethods = false)
    static class Database {
        @Bean
        JdbcTransactionManager transactionManager() {
            return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:test-method"));
        }
    }

    @Test
    @Transactional
    void aTestMethodWithATransactionCanAcquireAMutex() {
        assertThat(TransactionSynchronizationManager.isActualTransactionActive())
                .isTrue();
        try (BatonClient client =
                BatonClient.connect(ClientOptions.of("127.0.0.1:1").withCloseTimeout(Duration.ofMillis(100)))) {
            // No server is needed, because the transaction check happens before any request.
            assertThatCode(() -> Mutex.on(client, "/locks/x").tryAcquire(Duration.ofMillis(50)))
                    .doesNotThrowAnyException();
        }
    }
}
