package dev.baton.cli.queue;

import dev.baton.cli.output.Printer;
import dev.baton.cli.output.Table;
import dev.baton.client.BatonClient;
import dev.baton.recipes.node.MalformedValueException;
import dev.baton.recipes.queue.DeadLetter;
import dev.baton.recipes.queue.WorkQueue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The dead letters of one queue, for {@code baton queues} and the console. */
public final class DeadLetters implements AutoCloseable {
    private static final int VALUE_CHARS_MAX = 100;

    /** Enough for the root cause, which comes first. The column is the last one, so it can be wide. */
    private static final int ERROR_CHARS_MAX = 512;

    private final WorkQueue<String> queue;
    private final SortedSet<String> refused = new TreeSet<>();

    /** @throws dev.baton.cli.CommandException if there is no queue at the path */
    public DeadLetters(BatonClient client, String path) {
        this.queue = new Queues(client, path).open(path);
    }

    int count() {
        return queue.status().deadLetters();
    }

    /** Returns the dead letters that the client is permitted to read, oldest first. */
    public List<DeadLetter<String>> list() {
        return queue.readableDeadLetters(refusal -> refused.add(String.valueOf(refusal.path())));
    }

    /** Returns the znodes of the dead letters that {@link #list} was not permitted to read. */
    public List<String> refused() {
        return List.copyOf(refused);
    }

    /** Requeues without reading the dead letters first, because an outage can leave a whole queue of them. */
    public int requeueAll() {
        return queue.requeueDeadLetters();
    }

    /** Requeues the dead letters with these IDs, and returns how many of them still existed. */
    public int requeue(List<String> ids) {
        return change(ids, queue::requeueDeadLetter);
    }

    /**
     * Deletes the dead letters with these IDs, and returns how many of them still existed. There is no way to purge
     * all, which would also delete those that have arrived since the operator looked.
     */
    public int purge(List<String> ids) {
        return change(ids, queue::purgeDeadLetter);
    }

    private static int change(List<String> ids, Predicate<String> change) {
        // IDs can repeat if the queue's znode was recreated, and one call handles all dead letters with the same ID.
        Map<String, Integer> countsById = new LinkedHashMap<>();
        ids.forEach(id -> countsById.merge(id, 1, Integer::sum));
        int count = 0;
        for (Map.Entry<String, Integer> same : countsById.entrySet()) {
            count += change.test(same.getKey()) ? same.getValue() : 0;
        }
        return count;
    }

    @Override
    public void close() {
        queue.close();
    }

    /** Returns the columns and fields of a dead letter. */
    public static Table<DeadLetter<String>> table() {
        return new Table<DeadLetter<String>>()
                .column("ID", "id", DeadLetter::id)
                .column("ATTEMPTS", "attempts", DeadLetter::attempts)
                .column(
                        "AGE",
                        "failedAt",
                        letter -> letter.failedAt().toString(),
                        letter -> Printer.age(letter.failedAt()))
                .column("VALUE", "value", DeadLetters::valueOf, letter -> cell(valueOf(letter), VALUE_CHARS_MAX))
                .column(
                        "LAST ERROR",
                        "lastError",
                        DeadLetter::lastError,
                        letter -> cell(letter.lastError(), ERROR_CHARS_MAX));
    }

    private static String valueOf(DeadLetter<String> letter) {
        try {
            return letter.value();
        } catch (MalformedValueException e) {
            return "(damaged)";
        }
    }

    private static String cell(String text, int maxChars) {
        return text.length() > maxChars ? text.substring(0, maxChars) + "..." : text;
    }
}
