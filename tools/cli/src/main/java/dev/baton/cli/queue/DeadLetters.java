package dev.baton.cli.queue;

import dev.baton.cli.output.Printer;
import dev.baton.cli.output.Table;
import dev.baton.client.BatonClient;
import dev.baton.recipes.queue.DeadLetter;
import dev.baton.recipes.queue.WorkQueue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The dead letters of one queue, for {@code baton queues} and the console. */
public final class DeadLetters implements AutoCloseable {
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

    /** Requeues or deletes exactly these dead letters in one pass, and returns how many of them still existed. */
    int change(List<DeadLetter<String>> letters, boolean purge) {
        Set<List<Object>> chosen = letters.stream().map(DeadLetters::identityOf).collect(Collectors.toSet());
        Predicate<DeadLetter<String>> isChosen = letter -> chosen.contains(identityOf(letter));
        return purge ? queue.purgeDeadLetters(isChosen) : queue.requeueDeadLetters(isChosen);
    }

    private static List<Object> identityOf(DeadLetter<?> letter) {
        return List.of(letter.id(), letter.failedAt());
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
        return FailedItems.table(columns -> columns.column(
                "AGE", "failedAt", letter -> letter.failedAt().toString(), letter -> Printer.age(letter.failedAt())));
    }
}
