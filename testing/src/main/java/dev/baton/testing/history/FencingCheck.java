package dev.baton.testing.history;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Checks the changes to a resource that is protected by a lock or an election. Once the resource has accepted a change
 * with one fencing token, it must not accept a change with a smaller one.
 */
final class FencingCheck {
    private static final Comparator<Operation> BY_TOKEN =
            Comparator.comparingLong(Operation::token).thenComparing(Operation.BY_CALL);

    private FencingCheck() {}

    static Optional<Violation> check(List<Operation> changes) {
        List<Operation> accepted = changes.stream()
                .filter(Operation::isAnswered)
                .sorted(BY_TOKEN.reversed())
                .toList();
        Operation newer = null; // of the changes with larger tokens, the one that finished first
        for (Operation change : accepted) {
            if (newer != null && newer.isBefore(change)) {
                return Optional.of(violation(newer, change));
            }
            newer = newer == null || change.answered() < newer.answered() ? change : newer;
        }
        return Optional.empty();
    }

    private static Violation violation(Operation newer, Operation older) {
        return Violation.of(
                "'" + older.name()
                        + "' accepted a change with an old fencing token after a later holder had already changed it:",
                List.of(newer, older));
    }
}
