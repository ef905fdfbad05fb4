package dev.baton.testing.history;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A part of a history that violates a rule.
 *
 * @param summary the rule and how it was violated
 * @param operations the operations that prove it, in call order
 */
record Violation(String summary, List<Operation> operations) {
    private static final int COLUMN_WIDTH = 2;

    static Violation of(String summary, Collection<Operation> operations) {
        return new Violation(
                summary,
                operations.stream().distinct().sorted(Operation.BY_CALL).toList());
    }

    /**
     * Returns the summary and a table of the operations. Each row ends with a bar from the call to the reply. The bars
     * show the order of calls and replies, not their distance in time.
     */
    @Override
    public String toString() {
        List<Long> columns = List.copyOf(new TreeSet<>(operations.stream()
                .flatMapToLong(operation -> LongStream.of(operation.called(), operation.answered()))
                .boxed()
                .toList()));
        int thread = width(operations.stream().map(Operation::thread));
        int text = width(operations.stream().map(Operation::describe));
        StringBuilder table = new StringBuilder(summary);
        for (Operation operation : operations) {
            double seconds = (double) operation.startNanos() / TimeUnit.SECONDS.toNanos(1);
            table.append(String.format(
                    Locale.ROOT,
                    "\n  %8.3f s  %-" + thread + "s  %-" + text + "s  %s",
                    seconds,
                    operation.thread(),
                    operation.describe(),
                    bar(operation, columns)));
        }
        return table.toString();
    }

    private static String bar(Operation operation, List<Long> columns) {
        int from = COLUMN_WIDTH * columns.indexOf(operation.called());
        int to = COLUMN_WIDTH * columns.indexOf(operation.answered());
        return " ".repeat(from) + "|" + "-".repeat(to - from - 1) + (operation.isAnswered() ? "|" : ">");
    }

    private static int width(Stream<String> texts) {
        return texts.mapToInt(String::length).max().orElse(1);
    }
}
