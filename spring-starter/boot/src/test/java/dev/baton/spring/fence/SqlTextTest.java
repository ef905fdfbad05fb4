package dev.baton.spring.fence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.spring.fence.SqlText.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SqlTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO t VALUES (1)",
                "\r\n\tupdate t set n = 1",
                "\uFEFFupdate t set n = 1",
                "/* a */ /**/ delete from t",
                "/* a; b */ merge into t",
                "/* a /* nested */ b */ replace into t",
                "/* a /* not nested */ truncate t",
                "/*/ a */ load data",
                "-- a; do this\nwith x as (delete from t) select 1",
                "# a\rinsert into t",
                ";insert into t",
                "set local x = 1; insert into t; commit",
                "select ';--'; insert into t",
                "select ';/*'; insert into t",
                "select 1; -- a\ninsert into t",
                "insert into t values ('a; do it; call me')",
                "set statement max_statement_time = 1 for update t set n = 1",
                "copy t from '/file'",
                "execute prepared",
                "begin not atomic insert into t values (1); end"
            })
    void aWriteIsFoundBehindCommentsAndOtherStatements(String sql) {
        assertThat(SqlText.of(sql).writes()).isTrue();
        assertThat(SqlText.of(sql).calls()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"call p()", "{call p(?)}", "{ ? = call f() }", "do $$ begin insert into t; commit; end $$"})
    void aProcedureIsAWriteThatMayCommit(String sql) {
        assertThat(SqlText.of(sql).writes()).isTrue();
        assertThat(SqlText.of(sql).calls()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "/*",
                "select * from t for update",
                "/* update */ select /* a */ replace(a, 'b', 'c')",
                "/* a; update */ select 1",
                "(select 1);",
                "with recent as (select updated_at from t) select * from recent",
                "select 1; update_count",
                "create index concurrently on t (n)"
            })
    void aQueryIsNoWrite(String sql) {
        assertThat(SqlText.of(sql)).isEqualTo(SqlText.QUERY);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            BEGIN                               | BEGIN                 | false
            start  transaction read only;       | BEGIN                 | false
            start replica                       | OTHER                 | false
            begin not atomic insert into t; end | OTHER                 | true
            COMMIT;                             | COMMIT                | false
            end                                 | COMMIT                | false
            commit; insert into t               | OTHER                 | true
            rollback work                       | ROLLBACK              | false
            rollback to savepoint a             | ROLLBACK_TO_SAVEPOINT | false
            set transaction read only           | SETTING               | false
            lock table t                        | SETTING               | false
            do $$ begin select 1; end $$        | OTHER                 | false
            """)
    void onlyAWholeTextEndsATransactionForCertain(String sql, Kind kind, boolean mayEnd) {
        assertThat(SqlText.of(sql).kind()).isEqualTo(kind);
        assertThat(SqlText.of(sql).mayEnd()).isEqualTo(mayEnd);
    }

    @Test
    void aBatchCountsAsOneText() {
        SqlText batch =
                SqlText.of("lock table t").then(SqlText.of("insert into t")).then(SqlText.of("commit"));
        assertThat(batch).isEqualTo(SqlText.of("lock table t; insert into t; commit"));
    }

    @ParameterizedTest
    @ValueSource(strings = {";/*", ";--", ";set ", "/**/"})
    @Timeout(60)
    void aHugeStringIsReadOnce(String piece) {
        assertThat(SqlText.of("select '" + piece.repeat(500_000) + "'; delete from t")
                        .writes())
                .isTrue();
    }
}
