package dev.baton.bank;

import dev.baton.bindings.jdbc.JdbcFence;
import java.sql.SQLException;
import java.util.Objects;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/** The bank's tables. Each deposit changes a balance and adds a row to the journal, in one transaction. */
final class Books {
    private final JdbcTemplate sql;

    /** Empties the database and creates the tables of the bank and of the libraries. */
    Books(String url, int accounts) throws SQLException {
        var database = new DriverManagerDataSource(url);
        sql = new JdbcTemplate(database);
        sql.execute("""
                drop schema public cascade;
                create schema public;
                create table account (id int primary key, balance bigint default 0, token bigint default 0);
                create table journal (id bigserial, teller bigint, account int, balance bigint)
                """);
        sql.update("insert into account (id) select generate_series(0, ?)", accounts - 1);
        JdbcFence.DEFAULT.createTable(database);
        new ResourceDatabasePopulator(
                        new ClassPathResource("org/springframework/integration/jdbc/schema-postgresql.sql"))
                .execute(database);
    }

    long activeTellers() {
        return number("select count(distinct teller) from journal");
    }

    long deposits() {
        return number("select count(*) from journal");
    }

    /** Returns the number of committed deposits that are missing from the balances. */
    long lostDeposits() {
        return number("select (select count(*) from journal) - sum(balance) from account");
    }

    /** Returns the number of writes that were not based on the latest balance. */
    long staleWrites() {
        return number("""
                select count(*) from (
                    select balance - lag(balance, 1, 0::bigint) over (partition by account order by id) as step
                    from journal) steps
                where step <> 1
                """);
    }

    private long number(String query) {
        return Objects.requireNonNull(sql.queryForObject(query, Long.class));
    }
}
