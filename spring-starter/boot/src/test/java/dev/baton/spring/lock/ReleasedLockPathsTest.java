package dev.baton.spring.lock;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.recipes.lock.LockInspector;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.lock.LockKeysTest.Color;
import dev.baton.spring.lock.LockKeysTest.Id;
import dev.baton.spring.shedlock.BatonLockProvider;
import dev.baton.testing.BatonTest;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.core.io.ClassPathResource;

/**
 * Checks that each type of key locks the same path as in the released builds. A changed path means two holders during a
 * rolling deployment.
 */
@BatonTest
@SpringBootTest(classes = ReleasedLockPathsTest.Application.class)
@Timeout(180)
class ReleasedLockPathsTest {
    /** The keys, by their names in the samples. */
    private static final Map<String, Object> KEYS = Map.ofEntries(
            entry("text", "Order-42"),
            entry("ascii", " !\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~"),
            entry("unicode", "Grüße\n東京😀"),
            entry("dots", ".."),
            entry("empty", ""),
            entry("long text", "0123456789".repeat(30)),
            entry("slash", "eu/42"),
            entry("StringBuilder", new StringBuilder("built")),
            entry("char", 'c'),
            entry("byte", (byte) -1),
            entry("short", (short) 2),
            entry("int", 1_000_000),
            entry("long", Long.MIN_VALUE),
            entry("BigInteger", BigInteger.TEN.pow(20)),
            entry("BigDecimal", new BigDecimal("1.50")),
            entry("UUID", UUID.fromString("123E4567-E89B-12D3-A456-426614174000")),
            entry("enum", Color.RED),
            entry("Instant", Instant.ofEpochSecond(1_800_000_000, 5_000_000)),
            entry("LocalDate", LocalDate.of(2027, 1, 5)),
            entry("LocalTime", LocalTime.of(9, 0)),
            entry("LocalDateTime", LocalDateTime.of(2027, 1, 5, 9, 0, 1)),
            entry("Year", Year.of(2027)),
            entry("YearMonth", YearMonth.of(2027, 1)),
            entry("MonthDay", MonthDay.of(1, 5)),
            entry("Duration", Duration.ofMinutes(90)),
            entry("Period", Period.of(1, 2, 3)),
            entry("record", new Id(7)),
            entry("list", List.of("eu", 7, List.of(Color.RED, "a,b"))),
            entry("array", new long[] {2, 1}));

    @ImportAutoConfiguration({BatonAutoConfiguration.class, BatonLockAutoConfiguration.class})
    @Import(Service.class)
    static class Application {}

    public static class Service {
        @ClusterLock(name = "nightly report")
        public void withoutKey(Runnable work) {
            work.run();
        }

        @ClusterLock(name = "k", key = "#key")
        public void key(Object key, Runnable work) {
            work.run();
        }

        /** The upgrade step for a list, which must keep its lock. */
        @ClusterLock(name = "k", key = "{#list[0], #list[1], {#list[2][0], #list[2][1]}}")
        public void writtenOut(List<?> list, Runnable work) {
            work.run();
        }

        @ClusterLock(name = "k", keys = "#keys")
        public void keys(Object keys, Runnable work) {
            work.run();
        }

        @ClusterLock(name = "k", key = "'eu:' + #key")
        public void concatenated(Object key, Runnable work) {
            work.run();
        }
    }

    @Autowired
    private Service service;

    @Autowired
    private LockTemplate template;

    @Autowired
    private BatonClient client;

    /** Returns the way of locking that has this name in the samples. */
    private BiConsumer<Object, Runnable> locker(String name) {
        return switch (name) {
            case "ClusterLock" -> (key, work) -> service.withoutKey(work);
            case "ClusterLock.key" ->
                (key, work) -> {
                    if (key instanceof List<?> list) {
                        service.writtenOut(list, work);
                    } else {
                        service.key(key, work);
                    }
                };
            case "ClusterLock.keys" -> service::keys;
            case "ClusterLock.concatenated" -> service::concatenated;
            case "LockTemplate" -> (key, work) -> template.run("nightly report", work);
            case "LockTemplate.key" -> (key, work) -> template.run("k", key, work);
            case "LockTemplate.keys" -> (key, work) -> template.run("k", LockTemplate.keys(key), work);
            case "LockRegistry" -> registry("/locks");
            case "LockRegistry.verbatim" -> registry("/SpringIntegration-LockRegistry");
            case "ShedLock" ->
                (key, work) -> {
                    SimpleLock lock =
                            shedLock().lock(task((String) key, Duration.ZERO)).orElseThrow();
                    work.run();
                    lock.unlock();
                };
            default -> throw new IllegalArgumentException(name);
        };
    }

    private BiConsumer<Object, Runnable> registry(String root) {
        return (key, work) -> {
            Lock lock = new BatonLockRegistry(client, root).obtain(key);
            lock.lock();
            try {
                work.run();
            } finally {
                lock.unlock();
            }
        };
    }

    private BatonLockProvider shedLock() {
        return new BatonLockProvider(client, "/shedlock");
    }

    private static LockConfiguration task(String name, Duration atLeast) {
        return new LockConfiguration(Instant.now(), name, Duration.ofDays(1), atLeast);
    }

    /** Returns the paths that have a holder while the key is locked, sorted and separated by tabs. */
    private String lockedPaths(String locker, String key) {
        // Releases are asynchronous.
        await().pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(60))
                .until(() -> heldPaths().isEmpty());
        StringBuilder paths = new StringBuilder();
        locker(locker).accept(KEYS.get(key), () -> paths.append(heldPaths()));
        return paths.toString();
    }

    private String heldPaths() {
        return LockInspector.on(client, "/locks", "/SpringIntegration-LockRegistry", "/shedlock").locks().stream()
                .map(LockInspector.LockStatus::path)
                .filter(path -> !path.endsWith("#cleanup")) // ShedLock's cleaner runs in the background
                .sorted()
                .collect(Collectors.joining("\t"));
    }

    private static List<String[]> rows(String sample) throws IOException {
        return new ClassPathResource("released/" + sample)
                .getContentAsString(StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split("\t", 3))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"47ee8a3e1/lock-paths.txt", "1fd94510a/lock-paths.txt"})
    void eachKeyLocksTheSamePaths(String sample) throws IOException {
        assertThat(rows(sample))
                .isNotEmpty()
                .allSatisfy(row -> assertThat(lockedPaths(row[0], row[1]))
                        .as("%s with the key '%s'", row[0], row[1])
                        .isEqualTo(row[2]));
    }

    @Test
    void shedLockHonorsAStoredMinimum() throws IOException {
        String[] znode = rows("47ee8a3e1/shedlock-minimum.txt").get(0);
        client.create(znode[0], znode[1].getBytes(StandardCharsets.UTF_8), CreateOptions.DEFAULT.withParents());

        assertThat(shedLock().lock(task("daily report", Duration.ZERO))).isEmpty();
    }
}
