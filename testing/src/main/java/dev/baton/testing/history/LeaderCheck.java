package dev.baton.testing.history;

import java.util.List;
import java.util.Optional;

/** Checks that at most one instance of a group leads at a time. */
final class LeaderCheck {
    private LeaderCheck() {}

    /**
     * Returns the first overlap between two leaderships, if there is one.
     *
     * @param leaderships ordered by start time; those of one instance do not overlap
     */
    static Optional<Violation> check(List<Operation> leaderships) {
        for (int i = 1; i < leaderships.size(); i++) {
            Operation last = leaderships.get(i - 1);
            Operation next = leaderships.get(i);
            if (!last.isBefore(next)) {
                return Optional.of(Violation.of(
                        "'" + next.name() + "' had two leaders at the same time: " + last.value() + " and "
                                + next.value() + ".",
                        List.of(last, next)));
            }
        }
        return Optional.empty();
    }
}
