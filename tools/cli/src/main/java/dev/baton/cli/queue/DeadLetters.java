package dev.baton.cli.queue;

import dev.baton.cli.output.Printer;
import dev.baton.cli.output.Table;
import dev.baton.client.BatonClient;
import dev.baton.recipes.queue.DeadLetter;
import dev.baton.recipes.queue.WorkQueue;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** The dead letters of one queue, for {@code baton queues} and the console. */
public final class DeadLetters implements AutoCloseable {
    private final WorkQueue<String> queue;
    private final SortedSet<String> refused = new TreeSet<>();

    /** @throws dev.baton.cli.CommandException if there is no queue at the path */
    public DeadLetters(BatonClient client, String path) throws InterruptedException {
        this.queue = new Queues(client, path).open(path);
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

    /** Requeues or deletes exactly the dead letters with these {@link #referenceOf references}, and returns how many still existed. */
    public int change(Collection<String> references, boolean purge) {
        Set<String> chosen = Set.copyOf(references);
        return queue.changeReadableDeadLetters(letter -> chosen.contains(referenceOf(letter)), purge);
    }

    /** Returns a text that identifies a dead letter. Its ID alone repeats after the queue's znode has been recreated. */
    static String referenceOf(DeadLetter<?> letter) {
        return letter.id() + "@" + letter.failedAt().toEpochMilli();
    }

    @Override
    public void close() {
        queue.close();
    }

    /** Returns the columns and fields of a dead letter. */
    public static Table<DeadLetter<String>> table() {
        return FailedItems.<DeadLetter<String>>table(columns -> columns.column(
                        "AGE",
                        "failedAt",
                        letter -> letter.failedAt().toString(),
                        letter -> Printer.age(letter.failedAt())))
                .field("reference", DeadLetters::referenceOf);
    }
}
