package dev.baton.cli.console;

import dev.baton.cli.output.Table;
import dev.baton.cli.queue.DeadLetters;
import dev.baton.cli.queue.FailedItems;
import dev.baton.cli.queue.Queues;
import dev.baton.client.BatonClient;
import dev.baton.recipes.queue.WorkQueue;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The commands of the Queues page. One that changes items gets them in its body, one per line. */
final class QueueAnswers {
    /** The page shows no more of an item's value, and a thousand whole ones could take 64 MiB. */
    private static final int VALUE_CHARS_MAX = 2_000;

    private QueueAnswers() {}

    static Map<String, Object> list(BatonClient client, ConsoleRequest request) throws InterruptedException {
        String root = request.parameters().getOrDefault("root", Queues.DEFAULT_ROOT);
        Queues queues = new Queues(client, root);
        List<?> rows = queues.statuses().stream().map(Queues.table()::object).toList();
        return Map.of("roots", List.of(root), "queues", rows, "refused", queues.refused(), "damaged", queues.damaged());
    }

    static Map<String, Object> deadLetters(BatonClient client, ConsoleRequest request) throws InterruptedException {
        try (DeadLetters letters = new DeadLetters(client, request.parameter("path"))) {
            return Map.of("items", rowsOf(letters.list(), DeadLetters.table()), "refused", letters.refused());
        }
    }

    static Map<String, Object> retrying(BatonClient client, ConsoleRequest request) throws InterruptedException {
        try (WorkQueue<String> queue = open(client, request)) {
            return Map.of("items", rowsOf(queue.retryingItems(), FailedItems.tableOfRetries()), "refused", List.of());
        }
    }

    private static <T> List<?> rowsOf(List<T> items, Table<T> table) {
        List<Map<String, @Nullable Object>> rows =
                items.stream().map(table::object).toList();
        for (Map<String, @Nullable Object> row : rows) {
            if (row.get("value") instanceof String value && value.length() > VALUE_CHARS_MAX) {
                row.put("value", value.substring(0, VALUE_CHARS_MAX) + "…");
            }
        }
        return rows;
    }

    static Map<String, Object> pause(BatonClient client, ConsoleRequest request) throws InterruptedException {
        try (WorkQueue<String> queue = open(client, request)) {
            return Map.of("changed", queue.pause());
        }
    }

    static Map<String, Object> resume(BatonClient client, ConsoleRequest request) throws InterruptedException {
        try (WorkQueue<String> queue = open(client, request)) {
            return Map.of("changed", queue.resume());
        }
    }

    static Map<String, Object> retryNow(BatonClient client, ConsoleRequest request) throws InterruptedException {
        try (WorkQueue<String> queue = open(client, request)) {
            return Map.of("count", queue.retryNow(request.lines()));
        }
    }

    /** Requeues the dead letters in the body, or with {@code all=true} all of them, without reading them first. */
    static Map<String, Object> requeue(BatonClient client, ConsoleRequest request) throws InterruptedException {
        try (DeadLetters letters = new DeadLetters(client, request.parameter("path"))) {
            boolean all = Boolean.parseBoolean(request.parameters().get("all"));
            return Map.of("count", all ? letters.requeueAll() : letters.change(request.lines(), /* purge= */ false));
        }
    }

    static Map<String, Object> purge(BatonClient client, ConsoleRequest request) throws InterruptedException {
        try (DeadLetters letters = new DeadLetters(client, request.parameter("path"))) {
            return Map.of("count", letters.change(request.lines(), /* purge= */ true));
        }
    }

    private static WorkQueue<String> open(BatonClient client, ConsoleRequest request) throws InterruptedException {
        String path = request.parameter("path");
        return new Queues(client, path).open(path);
    }
}
