package dev.baton.testing.history;

import dev.baton.testing.history.Operation.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a register is linearizable, meaning that each operation can be seen as taking effect at one instant
 * between its call and its reply.
 *
 * <p>The test writes each value only once, so every read can be matched to its write. The check groups the operations
 * by value. One group precedes another if one of its operations finished before an operation of the other started. The
 * register is not linearizable if two groups must each precede the other. Gibbons and Korach prove in "Testing Shared
 * Memories" (1997) that the only other violation is a read that finished before its write started. The check is
 * therefore always conclusive, and runs in nearly linear time.
 */
final class RegisterCheck {
    /**
     * The operations that wrote or read one value.
     *
     * @param write the write, or null for the register's initial value
     * @param firstReply the operation that finished first
     * @param lastCall the operation that started last
     */
    private record Group(@Nullable Operation write, Operation firstReply, Operation lastCall) {
        static Group of(List<Operation> operations) {
            return new Group(
                    operations.stream()
                            .filter(operation -> operation.kind() == Kind.WRITE)
                            .findFirst()
                            .orElse(null),
                    operations.stream()
                            .min(Comparator.comparingLong(Operation::answered))
                            .orElseThrow(),
                    operations.stream().max(Operation.BY_CALL).orElseThrow());
        }

        /**
         * Returns the sequence number of the first reply that shows the value had been written; 0 for the initial
         * value.
         */
        long provenFrom() {
            return write == null ? 0 : firstReply.answered();
        }

        boolean isBefore(Group other) {
            return provenFrom() < other.lastCall.called();
        }

        List<Operation> evidence() {
            return write == null ? List.of(lastCall) : List.of(write, firstReply, lastCall);
        }
    }

    private RegisterCheck() {}

    /**
     * Returns a violation of linearizability, if there is one.
     *
     * @param operations reads and writes of one register, in the order of their calls
     */
    static Optional<Violation> check(List<Operation> operations) {
        Map<@Nullable Object, List<Operation>> byValue = new LinkedHashMap<>();
        for (Operation operation : operations) {
            if (operation.isAnswered() || operation.kind() == Kind.WRITE) {
                byValue.computeIfAbsent(operation.value(), value -> new ArrayList<>())
                        .add(operation);
            }
        }
        Operation unwritten = null;
        List<Group> groups = new ArrayList<>();
        for (List<Operation> sameValue : byValue.values()) {
            if (sameValue.stream()
                            .filter(operation -> operation.kind() == Kind.WRITE)
                            .count()
                    > 1) {
                return Optional.of(undecided(sameValue));
            }
            Group group = Group.of(sameValue);
            if (group.write() == null) {
                if (unwritten != null) {
                    return Optional.of(neverWritten(unwritten, group.lastCall()));
                }
                unwritten = group.lastCall();
            } else if (group.firstReply().isBefore(group.write())) {
                return Optional.of(notLinearizable(List.of(group.firstReply(), group.write())));
            }
            if (group.provenFrom() != Operation.NEVER) {
                groups.add(group);
            }
        }
        return conflict(groups);
    }

    private static Optional<Violation> conflict(List<Group> groups) {
        groups.sort(Comparator.comparingLong(Group::provenFrom));
        for (int i = 0; i < groups.size(); i++) {
            Group first = groups.get(i);
            for (int j = i + 1; j < groups.size() && groups.get(j).isBefore(first); j++) {
                if (first.isBefore(groups.get(j))) {
                    List<Operation> evidence = new ArrayList<>(first.evidence());
                    evidence.addAll(groups.get(j).evidence());
                    return Optional.of(notLinearizable(evidence));
                }
            }
        }
        return Optional.empty();
    }

    /** Returns a violation that omits the reads that are not needed to prove it. */
    private static Violation notLinearizable(List<Operation> evidence) {
        return evidence.stream()
                .filter(operation -> operation.kind() == Kind.READ)
                .map(read -> check(evidence.stream()
                        .filter(operation -> !operation.equals(read))
                        .distinct()
                        .toList()))
                .flatMap(Optional::stream)
                .findFirst()
                .orElseGet(() -> Violation.of(
                        "'" + evidence.get(0).name() + "' is not linearizable. No order of these operations explains"
                                + " their results:",
                        evidence));
    }

    private static Violation neverWritten(Operation one, Operation other) {
        return Violation.of(
                "'" + one.name()
                        + "' returned two values that the test did not write, but only one can be its initial value:",
                List.of(one, other));
    }

    private static Violation undecided(List<Operation> sameValue) {
        return Violation.of(
                "The check of '" + sameValue.get(0).name()
                        + "' is inconclusive, because the test wrote a value twice. Write a different value each"
                        + " time, and record a write with its retries as one call:",
                sameValue.stream()
                        .filter(operation -> operation.kind() == Kind.WRITE)
                        .limit(2)
                        .toList());
    }
}
