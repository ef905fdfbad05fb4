package dev.baton.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.simulation.check.Linearizability.Action;
import dev.baton.simulation.check.Linearizability.Operation;
import dev.baton.simulation.check.Linearizability.Outcome;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests that the checker rejects exactly those histories that are not linearizable. */
class LinearizabilityTest {
    private static final long NEVER = Long.MAX_VALUE;

    private static Outcome check(Operation... operations) {
        return Linearizability.check(List.of(operations));
    }

    private static Operation write(long called, long answered, long value) {
        return new Operation(called, answered, Action.WRITE, value, 0);
    }

    private static Operation read(long called, long answered, long value, int version) {
        return new Operation(called, answered, Action.READ, value, version);
    }

    @Test
    void oneAfterTheOther() {
        assertThat(check(write(1, 2, 10), read(3, 4, 10, 1), write(5, 6, 11), read(7, 8, 11, 2)))
                .isEqualTo(Outcome.LINEARIZABLE);
    }

    @Test
    void aStaleRead() {
        assertThat(check(write(1, 2, 10), write(3, 4, 11), read(5, 6, 10, 1))).isEqualTo(Outcome.NOT_LINEARIZABLE);
    }

    @Test
    void overlappingOnesInAnyOrder() {
        assertThat(check(write(1, 9, 10), write(1, 9, 11), read(2, 3, 11, 1), read(4, 5, 10, 2)))
                .isEqualTo(Outcome.LINEARIZABLE);
        assertThat(check(write(1, 9, 10), write(1, 9, 11), read(2, 3, 11, 1), read(4, 5, 10, 2), read(6, 7, 11, 1)))
                .isEqualTo(Outcome.NOT_LINEARIZABLE);
    }

    @Test
    void anUnknownWriteMayHaveHappenedOrNot() {
        assertThat(check(write(1, NEVER, 10), read(5, 6, 0, 0))).isEqualTo(Outcome.LINEARIZABLE);
        assertThat(check(write(1, NEVER, 10), read(5, 6, 0, 0), read(7, 8, 10, 1)))
                .isEqualTo(Outcome.LINEARIZABLE);
        assertThat(check(write(5, NEVER, 10), read(1, 2, 10, 1))).isEqualTo(Outcome.NOT_LINEARIZABLE);
        assertThat(check(write(1, NEVER, 10), read(5, 6, 10, 1), read(7, 8, 0, 0)))
                .isEqualTo(Outcome.NOT_LINEARIZABLE);
    }

    @Test
    void aSwapGoesThroughAtItsVersionOnly() {
        Operation swap = new Operation(3, 4, Action.SWAP, 12, 1);
        Operation refused = new Operation(5, 6, Action.SWAP_REFUSED, 0, 1);
        assertThat(check(write(1, 2, 10), swap, refused, read(7, 8, 12, 2))).isEqualTo(Outcome.LINEARIZABLE);
        assertThat(check(write(1, 2, 10), write(1, 2, 11), swap)).isEqualTo(Outcome.NOT_LINEARIZABLE);
        assertThat(check(write(1, 2, 10), refused)).isEqualTo(Outcome.NOT_LINEARIZABLE);
    }

    @Test
    void aLongHistoryIsDecided() {
        List<Operation> operations = new ArrayList<>();
        for (int i = 0; i < Linearizability.OPERATIONS_MAX - 1; i++) {
            operations.add(write(i, i + 4, i + 1));
        }
        operations.add(read(200, 201, 1, Linearizability.OPERATIONS_MAX - 1));
        assertThat(Linearizability.check(operations)).isEqualTo(Outcome.NOT_LINEARIZABLE);
    }

    @Test
    void aStaleReadIsFoundAmongManyWritesWithUnknownOutcomes() {
        List<Operation> operations = new ArrayList<>();
        for (int value = 1; value <= 50; value++) {
            operations.add(write(1, NEVER, value));
        }
        operations.add(read(2, 3, 7, 25));
        assertThat(Linearizability.check(operations)).isEqualTo(Outcome.LINEARIZABLE);

        operations.add(read(4, 5, 8, 24));
        assertThat(Linearizability.check(operations)).isEqualTo(Outcome.NOT_LINEARIZABLE);
    }

    /** Each version may come from its swap or from a plain write, which doubles the number of states. */
    @Test
    void aSearchThatGivesUpFailsAllButALongSweep() {
        List<Operation> operations = new ArrayList<>();
        for (int version = 0; version < 30; version++) {
            operations.add(write(1, NEVER, 100 + version));
            operations.add(new Operation(1, NEVER, Action.SWAP, 200 + version, version));
        }
        operations.add(read(2, 3, 999, 30));

        Searches searches = Searches.NONE.plus(Linearizability.check(operations));

        assertThat(searches).isEqualTo(new Searches(1, 1));
        assertThat(searches.plus(new Searches(100, 0)).gaveUpTooOften()).isTrue();
        assertThat(searches.plus(new Searches(Searches.RARE, 0)).gaveUpTooOften())
                .isFalse();
    }

    @Test
    void theSearchAgreesWithTryingEveryOrder() {
        Random random = new Random(1);
        Set<Outcome> outcomes = EnumSet.noneOf(Outcome.class);
        for (int i = 0; i < 20_000; i++) {
            List<Operation> history = randomHistory(random);
            Outcome expected = hasOrder(history, 0, 0) ? Outcome.LINEARIZABLE : Outcome.NOT_LINEARIZABLE;
            assertThat(Linearizability.check(history)).as("%s", history).isEqualTo(expected);
            outcomes.add(expected);
        }
        assertThat(outcomes).containsExactly(Outcome.LINEARIZABLE, Outcome.NOT_LINEARIZABLE);
    }

    /** Returns a history of a correct register in which, half of the time, one operation is then moved in time. */
    private static List<Operation> randomHistory(Random random) {
        List<Operation> history = new ArrayList<>();
        long value = 0;
        int version = 0;
        int moved = random.nextInt(16);
        for (int i = 0; i < 8; i++) {
            long at = i == moved ? random.nextInt(8) : i;
            long called = at - random.nextInt(4);
            long answered = at + random.nextInt(4);
            Action action = Action.values()[random.nextInt(Action.values().length)];
            switch (action) {
                case READ -> history.add(read(called, answered, value, version));
                case SWAP_REFUSED -> history.add(new Operation(called, answered, action, 0, version - 1));
                case WRITE, SWAP -> {
                    boolean unknown = random.nextInt(3) == 0;
                    history.add(new Operation(called, unknown ? NEVER : answered, action, i + 1, version));
                    if (!unknown || random.nextBoolean()) {
                        value = i + 1L;
                        version++;
                    }
                }
            }
        }
        return history;
    }

    private static boolean hasOrder(List<Operation> pending, long value, int version) {
        if (pending.stream().allMatch(operation -> operation.answered() == NEVER)) {
            return true;
        }
        for (Operation next : pending) {
            List<Operation> rest = new ArrayList<>(pending);
            rest.remove(next);
            if (rest.stream().anyMatch(other -> other.answered() < next.called())) {
                continue;
            }
            boolean found = switch (next.action()) {
                case WRITE -> hasOrder(rest, next.value(), version + 1);
                case SWAP -> next.version() == version && hasOrder(rest, next.value(), version + 1);
                case SWAP_REFUSED -> next.version() != version && hasOrder(rest, value, version);
                case READ -> next.value() == value && next.version() == version && hasOrder(rest, value, version);
            };
            if (found) {
                return true;
            }
        }
        return false;
    }
}
