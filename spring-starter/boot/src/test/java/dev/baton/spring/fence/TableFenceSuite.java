package dev.baton.spring.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.baton.bindings.jdbc.JdbcFence;
import dev.baton.bindings.jdbc.TokensRestartedException;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.testing.ClientPause;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.MethodBeforeAdvice;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Checks the fence that {@code baton.fence.enabled=true} selects. It also holds if a lease is wrong. */
abstract class TableFenceSuite extends FenceSuite {
    @Override
    String kind() {
        return "true";
    }

    @BeforeEach
    void emptyTheTable() {
        database.update("delete from baton_fence");
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"TOKEN_COLUMN", "SECOND_TENANT", "LATE_ROUTE"})
    void noUpdateIsLostWhereverTheHolderPauses(Style style) throws Exception {
        assertThat(pointsThatLoseAnUpdate(first, second, style, this::revokeSilently, () -> {}))
                .isEmpty();
    }

    @Test
    void aHolderTakesOverInEachDatabaseBehindARouter() throws SQLException {
        JdbcFence.DEFAULT.createTable(otherDatabase);
        FencedLease lease = holdersOf(Recipe.LOCK).get();
        TransactionTemplate readOnly = first.transactions("jdbc");
        readOnly.setReadOnly(true);

        PausableDataSource.routed(otherDatabase, () -> under(lease, readOnly, status -> null));
        under(lease, readOnly, status -> null);

        assertThat(rows()).isEqualTo(1);
    }

    /** Except on PostgreSQL, the statement commits, and so lets the successor pass. */
    @Test
    void aTransactionThatHasLostItsRowByATruncationIsCheckedAgain() {
        database.execute("create table scratch (n int)");
        Supplier<FencedLease> holders = holdersOf(Recipe.LOCK);
        AtomicReference<CompletableFuture<Integer>> successor = new AtomicReference<>();

        Throwable failure = catchThrowable(() -> under(holders.get(), first.transactions("jdbc"), status -> {
            database.execute("truncate table scratch");
            successor.set(sellWhileASuccessorBegins(holders));
            return null;
        }));

        successor.get().join();
        assertThat(quantity()).isEqualTo(INITIAL_STOCK - (failure == null ? 2 : 1));
    }

    @ParameterizedTest
    @EnumSource(names = {"JDBC", "READ_ONLY_THEN_WRITE"})
    void noUpdateIsLostIfTheTableIsCleanedUpAllTheTime(Style style) throws Exception {
        assertThat(pointsThatLoseAnUpdate(first, second, style, this::revokeSilently, this::removeAllUnusedRows))
                .isEmpty();
    }

    @Test
    void withoutTheFenceOnlyTheHandWrittenPatternLosesNoUpdate() throws Exception {
        Instance one = start("false", List.of());
        Instance other = start("false", List.of());
        for (Style style : EnumSet.complementOf(EnumSet.of(Style.SECOND_TENANT, Style.LATE_ROUTE))) {
            List<Integer> losing = pointsThatLoseAnUpdate(one, other, style, this::revokeSilently, () -> {});
            assertThat(losing.isEmpty()).as("%s loses at %s", style, losing).isEqualTo(style == Style.TOKEN_COLUMN);
        }
    }

    private void removeRowsIf(boolean cleanUp) throws SQLException {
        if (cleanUp) {
            removeAllUnusedRows();
        }
    }

    /** Runs the cleanup as it would run years from now, by moving the cutoff in its query. */
    void removeAllUnusedRows() throws SQLException {
        DataSource later = new DelegatingDataSource(source) {
            @Override
            public Connection getConnection() throws SQLException {
                ProxyFactory proxy = new ProxyFactory(super.getConnection());
                proxy.addAdvice((MethodBeforeAdvice) (method, arguments, target) -> {
                    if (method.getName().equals("prepareStatement")) {
                        arguments[0] = ((String) arguments[0]).replace("used_at <= ?", "used_at <= ? + 86400000000");
                    }
                });
                return (Connection) proxy.getProxy();
            }
        };
        JdbcFence.DEFAULT.removeUnused(later, Duration.ofHours(1));
    }

    @Test
    void theCleanUpRemovesRowsThatAreNotInUse() throws SQLException {
        first.stock().sellWithJdbc(() -> {});
        removeAllUnusedRows();
        assertThat(count("select count(*) from baton_fence")).isZero();
    }

    @ParameterizedTest
    @CsvSource({"LOCK, jdbc, false", "LOCK, jdbc, true", "LOCK, jpa, false", "QUEUE_ITEM, jdbc, false"})
    void aFormerHolderStaysFencedOffIfTheFirstTransactionRollsBack(Recipe recipe, String manager, boolean cleanUp)
            throws SQLException {
        TransactionTemplate transactions = first.transactions(manager);
        Supplier<FencedLease> holders = holdersOf(recipe);
        FencedLease former = holders.get();
        under(former, transactions, status -> quantity());
        FencedLease idle = holders.get(); // its token is newer than the table's, too
        FencedLease current = holders.get();
        removeRowsIf(cleanUp);

        int read = under(current, transactions, status -> {
            status.setRollbackOnly();
            return quantity();
        });

        for (FencedLease stale : List.of(former, idle)) {
            assertThatThrownBy(() -> under(stale, transactions, status -> sellOne()))
                    .isInstanceOf(LockLostException.class);
        }
        // The rollback must not make the holder depend on the ensemble again.
        ClientPause pause = ClientPause.of(first.client());
        try (pause) {
            under(current, transactions, status -> write(read - 1));
        }
        assertThat(quantity()).isEqualTo(INITIAL_STOCK - 1);
    }

    @ParameterizedTest
    @EnumSource
    void aFormerHolderCannotOverwriteANestedTransactionWhoseOuterOneRollsBack(Recipe recipe) {
        TransactionTemplate transactions = first.transactions("jdbc");
        Supplier<FencedLease> holders = holdersOf(recipe);
        FencedLease former = holders.get();
        int read = under(former, transactions, status -> quantity());

        under(holders.get(), transactions, outer -> {
            outer.setRollbackOnly();
            return transactions.execute(nested -> sellOne());
        });

        assertThatThrownBy(() -> under(former, transactions, status -> write(read - 1)))
                .isInstanceOf(LockLostException.class);
    }

    @Test
    void serializableTransactionsThatRaiseNewFencesDoNotConflict() throws SQLException {
        try (Connection one = source.getConnection();
                Connection other = source.getConnection()) {
            for (Connection connection : List.of(one, other)) {
                connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
                connection.setAutoCommit(false);
                JdbcFence.DEFAULT.raise(connection, holdersOf(Recipe.LOCK).get());
            }
            other.commit();
            one.commit();
        }
        assertThat(rows()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "jpa"})
    void aRejectedTransactionIsRolledBackAndTheOuterOneResumes(String manager) {
        TransactionTemplate transactions = first.transactions(manager);
        first.stock().locked(() -> {
            transactions.executeWithoutResult(outer -> transactions.executeWithoutResult(inner -> {}));
            database.update("update baton_fence set token = ? where nesting = 1", Long.MAX_VALUE);
            transactions.executeWithoutResult(outer -> {
                assertThatThrownBy(() -> transactions.executeWithoutResult(inner -> write(1)))
                        .isInstanceOf(TokensRestartedException.class);
                write(2);
            });
            database.update("update baton_fence set token = ?", Long.MAX_VALUE);
            assertThatThrownBy(() -> transactions.executeWithoutResult(status -> write(3)))
                    .isInstanceOf(TokensRestartedException.class);
        });
        assertThat(quantity()).isEqualTo(2);
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
        // Poll, because the fence table's background cleanup may still be using a connection.
        until(() -> pool.getHikariPoolMXBean().getActiveConnections() == 0);
    }

    @Test
    void aHolderThatResumesAfterItsRowWasRemovedIsRejected() {
        TransactionTemplate transactions = first.transactions("jdbc");
        assertThatThrownBy(() -> first.stock().locked(() -> {
                    int quantity = transactions.execute(status -> quantity());
                    inAnotherThread(() -> {
                        revokeLock();
                        second.stock().sellWithJdbc(() -> {});
                        removeRowsIf(true);
                        return null;
                    });
                    assertThat(rows()).isZero();
                    transactions.executeWithoutResult(status -> write(quantity - 5));
                }))
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("is stale: its znode no longer exists");
        assertThat(quantity()).isEqualTo(INITIAL_STOCK - 1);
    }

    /**
     * An open transaction must not block other keys, despite InnoDB's gap locks, collations that ignore case, and paths
     * that are longer than a column.
     */
    @Test
    void anOpenTransactionBlocksNeitherOtherKeysNorTheCleanUp() {
        TransactionTemplate transactions = first.transactions("jdbc");
        first.stock()
                .withItem(
                        "tea",
                        () -> transactions.execute(open -> inAnotherThread(() -> {
                            for (String item : List.of("TEA", "tea ", "茶", "x".repeat(600) + 1, "x".repeat(600) + 2)) {
                                first.stock().withItem(item, () -> transactions.execute(status -> CurrentLease.get()));
                            }
                            assertThat(rows()).isEqualTo(6);
                            removeRowsIf(true);
                            assertThat(rows()).isEqualTo(1);
                            return null;
                        })));
    }

    private int rows() {
        return count("select count(*) from baton_fence");
    }
}
