package dev.baton.spring.lock;

import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.QueueListener;
import java.util.Objects;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** The code of {@code docs/spring/locks.md} for several locks. {@code TransferTest} runs it. */
public class DocumentedTransfers {
    private final JdbcTemplate database;

    public record Closure(long account) {}

    DocumentedTransfers(JdbcTemplate database) {
        this.database = database;
    }

    // tag::page[]
    @ClusterLock(
            name = "accounts",
            keys = {"#from", "#to"})
    @Transactional
    public void transfer(long from, long to, long amount) {
        setBalance(from, balance(from) - amount);
        setBalance(to, balance(to) + amount);
    }
    // end::page[]

    @QueueListener("closures")
    @ClusterLock(name = "accounts", key = "#closure.account") // waits for transfers from and to this account
    @Transactional
    public void close(Closure closure) {
        database.update("delete from accounts where id = ? and balance = 0", closure.account());
    }

    private long balance(long account) {
        return Objects.requireNonNull(
                database.queryForObject("select balance from accounts where id = ?", Long.class, account));
    }

    private void setBalance(long account, long balance) {
        database.update("update accounts set balance = ? where id = ?", balance, account);
    }
}
