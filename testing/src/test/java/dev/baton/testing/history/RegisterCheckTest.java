package dev.baton.testing.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.testing.history.Operation.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Compares the check with a brute-force search through all orders, and runs it on long histories of a correct register.
 */
class RegisterCheckTest {
    /** Whether to check four times as many histories, which {@code -Dbaton.full=true} enables. */
    private static final boolean FULL = Boolean.getBoolean("baton.full");

    private static final int SMALL_HISTORIES = FULL ? 20_000 : 5_000;
    private static final int LONG_HISTORIES = FULL ? 200 : 50;
    private static final int EVIDENCE_MAX = 6;

    /**
     * Compares the check with a brute-force search on histories in which each value is written only once, and 0 is the
     * initial value.
     */
    @Test
    void decidesAsASearchThroughAllOrdersDoes() {
        int[] verdicts = new int[2];
        for (int seed = 0; seed < SMALL_HISTORIES; seed++) {
            List<Operation> history = anyHistory(new Random(seed));
            boolean possible = isPossible(history, 0);
            verdicts[possible ? 1 : 0]++;
            assertThat(RegisterCheck.check(history).isEmpty())
                    .as("seed %s: %s", seed, history)
                    .isEqualTo(possible);
        }
        assertThat(verdicts[0]).as("impossible histories").isBetween(SMALL_HISTORIES / 10, SMALL_HISTORIES * 9 / 10);
    }

    @Test
    void acceptsEachHistoryOfACorrectRegisterAndRejectsAnOldValueInIt() {
        for (int seed = 0; seed < LONG_HISTORIES; seed++) {
            Random random = new Random(seed);
            List<Operation> history = correctHistory(random, 2_000);
            assertThat(RegisterCheck.check(history)).as("seed %s", seed).isEmpty();
            List<Operation> wrong = withOldValue(history, random);
            List<Operation> evidence = RegisterCheck.check(wrong).orElseThrow().operations();
            assertThat(evidence).as("seed %s", seed).hasSizeBetween(2, EVIDENCE_MAX);
            assertThat(RegisterCheck.check(evidence))
                    .as("the evidence alone, seed %s: %s", seed, evidence)
                    .isPresent();
        }
    }

    /** Returns up to seven operations that overlap in any way, with any values and some unknown outcomes. */
    private static List<Operation> anyHistory(Random random) {
        int size = 2 + random.nextInt(6);
        List<Long> numbers =
                new ArrayList<>(LongStream.rangeClosed(1, 2L * size).boxed().toList());
        Collections.shuffle(numbers, random);
        int writes = 1 + random.nextInt(3);
        List<Operation> history = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            long one = numbers.get(2 * i);
            long other = numbers.get(2 * i + 1);
            boolean isWrite = i < writes;
            long answered = random.nextInt(5) == 0 ? Operation.NEVER : Math.max(one, other);
            history.add(operation(
                    isWrite ? Kind.WRITE : Kind.READ,
                    isWrite ? i + 1 : random.nextInt(writes + 1),
                    Math.min(one, other),
                    answered));
        }
        history.sort(Operation.BY_CALL);
        return history;
    }

    private static Operation operation(Kind kind, int value, long called, long answered) {
        return new Operation(kind, "register", value, "client", called, called, answered);
    }

    /** Returns whether some order of the remaining operations explains their results. */
    private static boolean isPossible(List<Operation> remaining, int value) {
        List<Operation> answered =
                remaining.stream().filter(Operation::isAnswered).toList();
        if (answered.isEmpty()) {
            return true;
        }
        return remaining.stream()
                .filter(next -> answered.stream().noneMatch(other -> other.isBefore(next)))
                .filter(next -> next.kind() == Kind.WRITE
                        || next.isAnswered() && next.value().equals(value))
                .anyMatch(next -> isPossible(
                        remaining.stream().filter(other -> other != next).toList(), (int) next.value()));
    }

    /**
     * Returns a history of clients that use a correct register. Each operation takes effect at one instant; its call
     * may be up to eight operations earlier, and its reply up to eight later.
     */
    private static List<Operation> correctHistory(Random random, int size) {
        List<Operation> history = new ArrayList<>();
        int value = 0;
        for (int i = 1; i <= size; i++) {
            long instant = 1_000L * i;
            long called = Math.max(1, instant - random.nextInt(8_000));
            boolean isWrite = random.nextBoolean();
            boolean isUnknown = random.nextInt(20) == 0;
            long answered = isUnknown ? Operation.NEVER : instant + 1 + random.nextInt(8_000);
            boolean hasEffect = isWrite && !(isUnknown && random.nextBoolean());
            value = hasEffect ? i : value;
            history.add(operation(isWrite ? Kind.WRITE : Kind.READ, isWrite ? i : value, called, answered));
        }
        history.sort(Operation.BY_CALL);
        return history;
    }

    /** Makes a read in the second half return a value that was definitely overwritten in the first half. */
    private static List<Operation> withOldValue(List<Operation> history, Random random) {
        Operation old = history.stream()
                .filter(operation -> operation.kind() == Kind.WRITE && operation.isAnswered())
                .findFirst()
                .orElseThrow();
        List<Integer> reads = IntStream.range(history.size() / 2, history.size())
                .filter(i ->
                        history.get(i).kind() == Kind.READ && history.get(i).isAnswered())
                .boxed()
                .toList();
        int index = reads.get(random.nextInt(reads.size()));
        Operation read = history.get(index);
        List<Operation> wrong = new ArrayList<>(history);
        wrong.set(index, read.answered(read.answered(), old.value()));
        return wrong;
    }
}
