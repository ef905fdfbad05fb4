package dev.baton.spring.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.bindings.jdbc.JdbcFence;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Adds the timeouts that the documentation recommends for database servers. */
@Tag("extended")
abstract class ServerFenceSuite extends FenceSuite {
    /** Returns the statement that makes the server abort this session's transaction after a second without a statement. */
    abstract String idleTimeout();

    @Test
    void theIdleTimeoutOfTheDatabaseLetsTheSuccessorOfAPausedHolderContinue() {
        assertThatThrownBy(() -> first.stock().sellWithJdbc(() -> {
                    database.execute(idleTimeout());
                    inAnotherThread(() -> {
                        revokeLock();
                        second.stock().sellWithJdbc(() -> {});
                        return null;
                    });
                }))
                .isInstanceOf(RuntimeException.class);
        assertThat(quantity()).isEqualTo(9);
    }

    @Test
    void theTimeoutOfTheFenceLimitsTheWaitForAPausedHolder() {
        JdbcFence impatient = JdbcFence.DEFAULT.withTimeout(Duration.ofSeconds(1));
        assertThatThrownBy(() -> first.stock()
                        .sellWithJdbc(() -> inAnotherThread(() -> {
                            revokeLock();
                            try (LockHandle lock =
                                    Mutex.on(second.client(), "/locks/stock").acquire(Duration.ofSeconds(60))) {
                                impatient.takeOver(database.getDataSource(), lock);
                            }
                            return null;
                        })))
                .hasCauseInstanceOf(SQLException.class);
    }
}
