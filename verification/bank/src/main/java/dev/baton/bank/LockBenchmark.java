package dev.baton.bank;

import dev.baton.spring.annotation.ClusterLock;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import java.util.function.IntConsumer;
import javax.sql.DataSource;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures deposits under each kind of lock. A deposit reads a balance, writes it back plus one, and commits. */
@Command(
        name = "locks",
        description = "Measures the calls per second of two Spring instances that update a row under a lock.",
        footer = "Exits with 1 if a call fails or an update is lost.")
final class LockBenchmark extends SpeedBenchmark<LockBenchmark.Contender, LockBenchmark.Load> {
    /** The time that the threads get to start and line up before calls are counted. */
    private static final long SETTLE_NANOS = 500_000_000;

    enum Contender implements Labeled {
        DEFAULT("`@ClusterLock`, default fence"),
        TABLE("`@ClusterLock`, table fence", "baton.fence.enabled=true"),
        NO_FENCE("`@ClusterLock`, no fence", "baton.fence.enabled=false"),
        SPRING("Spring Integration's JDBC lock", "baton.enabled=false"),
        REDISSON("Redisson, Redis in memory", "baton.enabled=false"),
        ROW_LOCK("`SELECT FOR UPDATE`", "baton.enabled=false");

        private final String label;

        @SuppressWarnings("ImmutableEnumChecker") // List.of is unmodifiable
        private final List<String> properties;

        Contender(String label, String... properties) {
            this.label = label;
            this.properties = List.of(properties);
        }

        @Override
        public String label() {
            return label;
        }
    }

    enum Load implements Labeled {
        ONE_THREAD("1 thread", 1, 1),
        ONE_KEY("200 threads, one key", 200, 1),
        MANY_KEYS("32 threads, 10,000 keys", 32, 10_000);

        private final String label;
        private final int threads;
        private final int keys;

        Load(String label, int threads, int keys) {
            this.label = label;
            this.threads = threads;
            this.keys = keys;
        }

        @Override
        public String label() {
            return label;
        }
    }

    @Option(names = "--rows", split = ",", description = "Any of ${COMPLETION-CANDIDATES}.")
    List<Contender> rows = List.of(Contender.values());

    @Option(names = "--columns", split = ",", description = "Any of ${COMPLETION-CANDIDATES}.")
    List<Load> columns = List.of(Load.values());

    @Option(names = "--seconds", description = "The length of a measurement.")
    double seconds = 3;

    @Override
    List<Contender> rows() {
        return rows;
    }

    @Override
    List<Load> columns() {
        return columns;
    }

    @Override
    void createTables(String url) throws SQLException {
        var unused = new Books(url, Load.MANY_KEYS.keys);
    }

    @Override
    double measure(Instances instances, Contender contender, Load load) throws Exception {
        var contexts = instances.of(Application.class, contender.properties.toArray(String[]::new));
        List<IntConsumer> deposits =
                contexts.stream().map(context -> deposit(contender, context)).toList();
        JdbcTemplate sql = contexts.get(0).getBean(JdbcTemplate.class);
        sql.execute("vacuum account, baton_fence, int_lock"); // no contender pays for the dead rows of another
        long totalBefore = total(sql);

        var committed = new LongAdder();
        var counted = new LongAdder();
        long start = System.nanoTime() + SETTLE_NANOS;
        long length = (long) (seconds * 1e9);
        List<Callable<Object>> callers = new ArrayList<>();
        for (int i = 0; i < load.threads; i++) {
            IntConsumer deposit = deposits.get(i % deposits.size());
            callers.add(Executors.callable(() -> {
                long elapsed;
                do {
                    deposit.accept(ThreadLocalRandom.current().nextInt(load.keys));
                    committed.increment();
                    elapsed = System.nanoTime() - start;
                    if (elapsed >= 0 && elapsed < length) {
                        counted.increment();
                    }
                } while (elapsed < length);
            }));
        }
        runAll(callers);

        long lost = totalBefore + committed.sum() - total(sql);
        if (lost != 0) {
            throw new IllegalStateException(contender + " lost " + lost + " of " + committed + " deposits");
        }
        return counted.doubleValue() / seconds;
    }

    private static void runAll(List<Callable<Object>> callers) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Object> caller : threads.invokeAll(callers)) {
                caller.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static long total(JdbcTemplate sql) {
        return Objects.requireNonNull(sql.queryForObject("select sum(balance) from account", Long.class));
    }

    private static IntConsumer deposit(Contender contender, ApplicationContext context) {
        Accounts accounts = context.getBean(Accounts.class);
        return switch (contender) {
            case DEFAULT, TABLE, NO_FENCE -> accounts::depositWithClusterLock;
            case SPRING -> depositWith(context.getBean(JdbcLockRegistry.class)::obtain, accounts);
            case REDISSON -> depositWith(context.getBean(RedissonClient.class)::getLock, accounts);
            case ROW_LOCK -> accounts::depositWithRowLock;
        };
    }

    private static IntConsumer depositWith(Function<String, Lock> locks, Accounts accounts) {
        return id -> {
            Lock lock = locks.apply("account-" + id);
            lock.lock();
            try {
                accounts.deposit(id);
            } finally {
                lock.unlock();
            }
        };
    }

    @Import(Accounts.class)
    static class Application {
        @Bean
        @Lazy
        JdbcLockRegistry registry(DataSource database) {
            return new JdbcLockRegistry(SpringLocks.repository(database));
        }

        @Bean
        @Lazy
        RedissonClient redisson(Servers servers) {
            Config config = new Config();
            config.useSingleServer().setAddress(servers.redis());
            return Redisson.create(config);
        }
    }

    @Transactional
    static class Accounts {
        private static final String READ = "select balance from account where id = ?";

        private final JdbcTemplate sql;

        Accounts(JdbcTemplate sql) {
            this.sql = sql;
        }

        @ClusterLock(name = "accounts", key = "#id")
        public void depositWithClusterLock(int id) {
            increment(READ, id);
        }

        public void depositWithRowLock(int id) {
            increment(READ + " for update", id);
        }

        public void deposit(int id) {
            increment(READ, id);
        }

        private void increment(String query, int id) {
            long balance = Objects.requireNonNull(sql.queryForObject(query, Long.class, id));
            sql.update("update account set balance = ? where id = ?", balance + 1, id);
        }
    }
}
