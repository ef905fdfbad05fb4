package dev.baton.testing.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Tests that each check accepts correct results, and reports an injected error together with the calls that prove it.
 */
class HistoryTest {
    private final History history = new History();

    private String violation() {
        try {
            history.check();
        } catch (AssertionError e) {
            return e.getMessage().replaceAll(" +\\d+\\.\\d{3} s", "  TIME");
        }
        throw new IllegalStateException("the history is correct");
    }

    @Test
    void aChangeOfAnEarlierHolder() {
        history.change("invoices", 0x10, () -> {});
        history.change("invoices", 0x10, () -> {});
        history.change("invoices", 0x1a, () -> {});
        history.change("orders", 0x10, () -> {});
        history.check();

        history.change("invoices", 0x10, () -> {});
        assertThat(violation()).isEqualToNormalizingNewlines("""
                        'invoices' accepted a change with an old fencing token after a later holder had already changed it:
                          TIME  main  change with token 26  |-|
                          TIME  main  change with token 16      |-|""");
    }

    @Test
    void aRejectedChangeIsNoError() {
        history.change("invoices", 7, () -> {});
        assertThatThrownBy(() -> history.change("invoices", 5, () -> {
                    throw new IOException("token 5 is too old");
                }))
                .isInstanceOf(IOException.class);
        history.check();
    }

    @Test
    void overlappingChangesCanHaveHappenedInAnyOrder() {
        history.change("invoices", 5, () -> history.change("invoices", 7, () -> {}));
        history.change("invoices", 7, () -> {});
        history.check();
    }

    @Test
    void anOldValue() {
        assertThat(history.<String, RuntimeException>read("price", () -> "from before"))
                .isEqualTo("from before");
        history.write("price", 7, () -> {});
        history.write("price", 9, () -> {});
        history.read("price", () -> 9);
        history.check();

        history.read("price", () -> 7);
        assertThat(violation()).isEqualToNormalizingNewlines("""
                        'price' is not linearizable. No order of these operations explains their results:
                          TIME  main  write 7  |-|
                          TIME  main  write 9      |-|
                          TIME  main  read 7           |-|""");
    }

    @Test
    void aWriteWithAnUnknownOutcome() {
        byte[] data = "new".getBytes(StandardCharsets.UTF_8);
        history.write("price", "old", () -> {});
        assertThatThrownBy(() -> history.write("price", data, () -> {
                    throw new IOException("no reply");
                }))
                .isInstanceOf(IOException.class);
        history.read("price", () -> "old");
        history.read("price", () -> data);
        history.check();

        history.read("price", () -> "old");
        assertThat(violation()).contains("write new, outcome unknown  ", "|--------->");
    }

    @Test
    void aLongValue() {
        String order = "order ".repeat(100);
        history.add("orders", order, () -> {});
        history.readAll("orders", List::of);
        assertThat(violation().lines()).allMatch(line -> line.length() < 120);
    }

    @Test
    void binaryValues() {
        history.write("image", new byte[] {(byte) 0x80}, () -> {});
        history.write("image", new byte[] {(byte) 0x81}, () -> {});
        history.read("image", () -> new byte[] {(byte) 0x81});
        history.check();

        history.read("image", () -> new byte[] {(byte) 0x80});
        assertThat(violation()).contains("write 0x80", "write 0x81", "read 0x80");
    }

    @Test
    void valuesThatNobodyWrote() {
        history.read("price", () -> null);
        history.write("price", 7, () -> {});
        history.read("price", () -> 7);
        history.check();

        history.read("price", () -> 8);
        assertThat(violation()).contains("returned two values that the test did not write", "read null", "read 8");
    }

    @Test
    void aValueThatWasWrittenTwice() {
        history.write("price", 7, () -> {});
        history.write("price", 7, () -> {});
        assertThat(violation()).contains("is inconclusive", "Write a different value each time");
    }

    @Test
    void aLostItem() {
        Set<String> orders = Set.of("a", "b");
        history.add("orders", "a", () -> {});
        assertThatThrownBy(() -> history.add("orders", "unknown", () -> {
                    throw new IOException("no reply");
                }))
                .isInstanceOf(IOException.class);
        assertThat(violation()).contains("never read them");
        history.add("orders", "b", () -> {});
        assertThat(history.readAll("orders", () -> orders)).isEqualTo(orders);
        history.check();

        history.add("orders", "c", () -> {});
        history.readAll("orders", () -> orders);
        assertThat(violation()).isEqualToNormalizingNewlines("""
                        'orders' has lost 1 of 3 acknowledged items. The last call did not return them:
                          TIME  main  add c     |-|
                          TIME  main  read all      |-|""");
    }

    @Test
    void manyLostItems() {
        for (int i = 0; i < 100; i++) {
            history.add("orders", i, () -> {});
        }
        history.readAll("orders", () -> List.of(1));
        assertThat(violation()).contains("lost 99 of 100", "The first are:").hasLineCount(7);
    }

    @Test
    void twoLeaders() {
        history.leaderStarted("invoicing", "first");
        history.leaderStarted("invoicing", "first");
        history.leaderStopped("invoicing", "first");
        history.leaderStopped("invoicing", "first");
        history.leaderStarted("invoicing", "second");
        history.leaderStarted("shipping", "first");
        history.check();

        history.leaderStarted("invoicing", "first");
        history.leaderStopped("invoicing", "second");
        assertThat(violation()).isEqualToNormalizingNewlines("""
                        'invoicing' had two leaders at the same time: second and first.
                          TIME  main  second leads  |---|
                          TIME  main  first leads     |--->""");
    }

    /** With random holders, the fencing check must agree with a brute-force comparison of all pairs of changes. */
    @Test
    void fencingDecidesAsAComparisonOfAllPairsDoes() {
        int violations = 0;
        for (int seed = 0; seed < 20_000; seed++) {
            List<Operation> changes = changes(new Random(seed));
            boolean isViolated = changes.stream()
                    .anyMatch(one -> changes.stream()
                            .anyMatch(other -> one.isBefore(other) && (long) one.value() > (long) other.value()));
            assertThat(FencingCheck.check(changes).isPresent())
                    .as("seed %s: %s", seed, changes)
                    .isEqualTo(isViolated);
            violations += isViolated ? 1 : 0;
        }
        assertThat(violations).isBetween(2_000, 18_000);
    }

    private static List<Operation> changes(Random random) {
        List<Long> numbers = new ArrayList<>(List.of(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L));
        Collections.shuffle(numbers, random);
        List<Operation> changes = new ArrayList<>();
        for (int i = 0; i < numbers.size(); i += 2) {
            long called = Math.min(numbers.get(i), numbers.get(i + 1));
            long answered = Math.max(numbers.get(i), numbers.get(i + 1));
            long token = called / 2 + random.nextInt(4);
            changes.add(new Operation(Operation.Kind.CHANGE, "resource", token, "client", called, called, answered));
        }
        changes.sort(Operation.BY_CALL);
        return changes;
    }

    @Test
    void manyThreadsRecordACorrectRegister() throws InterruptedException {
        AtomicInteger register = new AtomicInteger();
        AtomicInteger values = new AtomicInteger();
        var threads = Executors.newFixedThreadPool(8);
        for (int i = 0; i < 20_000; i++) {
            threads.execute(() -> {
                int value = values.incrementAndGet();
                history.write("register", value, () -> register.set(value));
                history.read("register", register::get);
            });
        }
        threads.shutdown();
        assertThat(threads.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
        assertThatCode(history::check).doesNotThrowAnyException();
    }
}
