package dev.baton.cli.queue;

import dev.baton.cli.output.Color;
import dev.baton.cli.output.OutputFormat;
import dev.baton.cli.output.Printer;
import dev.baton.cli.output.Table;
import dev.baton.recipes.node.MalformedValueException;
import dev.baton.recipes.queue.FailedItem;
import dev.baton.recipes.queue.RetryingItem;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints dead letters and the items that are being retried. */
public final class FailedItems {
    private static final int VALUE_CHARS_MAX = 100;

    /** Enough for the root cause, which comes first. The column is the last one, so it can be wide. */
    private static final int ERROR_CHARS_MAX = 512;

    private static final int STACK_TRACES_MAX = 5;

    private FailedItems() {}

    /** Returns the columns and fields that all failed items have, around those for their times. */
    static <T extends FailedItem<String>> Table<T> table(UnaryOperator<Table<T>> times) {
        return times.apply(new Table<T>().column("ID", "id", T::id).column("ATTEMPTS", "attempts", T::attempts))
                .column("KEY", "key", item -> item.key().orElse(null))
                .column("VALUE", "value", FailedItems::valueOf, item -> cell(valueOf(item), VALUE_CHARS_MAX))
                .column("LAST ERROR", "lastError", T::lastError, item -> cell(item.lastError(), ERROR_CHARS_MAX))
                .field("instance", item -> nullIfEmpty(item.instance()))
                .field("stackTrace", item -> nullIfEmpty(item.stackTrace()));
    }

    /** Returns the columns and fields of an item that is being retried. */
    public static Table<RetryingItem<String>> tableOfRetries() {
        return table(columns -> columns.column(
                        "FAILING",
                        "failingSince",
                        item -> item.failingSince().toString(),
                        item -> Printer.age(item.failingSince()))
                .column(
                        "NEXT TRY",
                        "nextAttempt",
                        item -> item.nextAttempt().map(Instant::toString).orElse(null),
                        item -> item.nextAttempt()
                                .map(time ->
                                        time.truncatedTo(ChronoUnit.SECONDS).toString())
                                .orElse("running")));
    }

    /** Prints the items, and below a table, one stack trace for each place at which they have failed. */
    static <T extends FailedItem<String>> void print(Printer printer, Table<T> table, List<T> items) {
        printer.print(table, items);
        if (printer.format() != OutputFormat.TABLE) {
            return;
        }
        Map<List<String>, List<T>> byPlace = items.stream()
                .filter(item -> !item.stackTrace().isEmpty())
                .collect(Collectors.groupingBy(FailedItems::framesOf, LinkedHashMap::new, Collectors.toList()));
        byPlace.values().stream().limit(STACK_TRACES_MAX).forEach(same -> {
            T first = same.getFirst();
            String others = same.size() == 1 ? "" : ", and " + (same.size() - 1) + " more at the same place";
            printer.printLine(Color.NONE, "");
            printer.printLine(Color.NONE, first.id() + " failed on " + first.instance() + others + ":");
            first.stackTrace().lines().forEach(line -> printer.printLine(Color.NONE, "  " + line));
        });
        if (byPlace.size() > STACK_TRACES_MAX) {
            printer.printLine(Color.NONE, "");
            printer.printLine(Color.NONE, "Other items failed at other places. Add --id to see one's stack trace.");
        }
    }

    /** Leaves out the messages, which usually differ for each item. */
    private static List<String> framesOf(FailedItem<?> item) {
        return item.stackTrace()
                .lines()
                .filter(line -> line.startsWith("  at "))
                .toList();
    }

    private static String valueOf(FailedItem<String> item) {
        try {
            return item.value();
        } catch (MalformedValueException e) {
            return "(damaged)";
        }
    }

    private static String cell(String text, int maxChars) {
        return text.length() > maxChars ? text.substring(0, maxChars) + "..." : text;
    }

    private static @Nullable String nullIfEmpty(String text) {
        return text.isEmpty() ? null : text;
    }
}
