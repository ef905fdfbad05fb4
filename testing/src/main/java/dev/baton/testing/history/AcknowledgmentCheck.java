package dev.baton.testing.history;

import dev.baton.testing.history.Operation.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks that no item is missing from a collection after the application has acknowledged its addition. */
final class AcknowledgmentCheck {
    private static final int SHOWN_MAX = 5;

    private AcknowledgmentCheck() {}

    static Optional<Violation> check(List<Operation> operations) {
        List<Operation> acknowledged = operations.stream()
                .filter(operation -> operation.kind() == Kind.ADD && operation.isAnswered())
                .toList();
        List<Operation> reads = operations.stream()
                .filter(operation -> operation.kind() == Kind.READ_ALL && operation.isAnswered())
                .toList();
        if (reads.isEmpty() && !acknowledged.isEmpty()) {
            return Optional.of(Violation.of(
                    "The test added items to '" + acknowledged.get(0).name()
                            + "' and never read them. Call readAll at the end of the test.",
                    List.of()));
        }
        return reads.stream()
                .map(read -> lost(acknowledged, read))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<Violation> lost(List<Operation> acknowledged, Operation read) {
        Set<?> present = read.value() instanceof Set<?> items ? items : Set.of();
        List<Operation> lost = acknowledged.stream()
                .filter(add -> add.isBefore(read) && !present.contains(add.value()))
                .toList();
        if (lost.isEmpty()) {
            return Optional.empty();
        }
        List<Operation> shown = new ArrayList<>(lost.subList(0, Math.min(SHOWN_MAX, lost.size())));
        shown.add(read);
        return Optional.of(Violation.of(
                "'" + read.name() + "' has lost " + lost.size() + " of " + acknowledged.size()
                        + " acknowledged items. The last call did not return "
                        + (lost.size() > SHOWN_MAX ? "them. The first are:" : "them:"),
                shown));
    }
}
