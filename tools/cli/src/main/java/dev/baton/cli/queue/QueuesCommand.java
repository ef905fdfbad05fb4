package dev.baton.cli.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.output.Printer;
import dev.baton.cli.output.Table;
import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.error.NoAuthException;
import dev.baton.recipes.node.MalformedValueException;
import dev.baton.recipes.queue.DeadLetter;
import dev.baton.recipes.queue.QueueStatus;
import dev.baton.recipes.queue.WorkQueue;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows work queues, and lists, requeues and purges their dead letters. */
@Command(
        name = "queues",
        description = {
            "Lists work queues and manages their dead letters.",
            "Recognizes Baton and Curator queues. DEPTH includes claimed and delayed items."
        },
        footer = {
            "",
            "Examples:",
            "  baton queues",
            "  baton queues --dead /queues/orders",
            "  baton queues --requeue /queues/orders"
        })
public final class QueuesCommand implements Callable<Integer> {
    private static final int CELL_CHARS_MAX = 100;

    private final BatonCommand baton;

    @Parameters(paramLabel = "PATH", arity = "0..1", description = "A queue, or a parent of queues. Default: /queues.")
    private String path = "/queues";

    @Option(names = "--dead", description = "List the queue's dead letters.")
    private boolean dead;

    @Option(names = "--requeue", description = "Deliver dead letters again, even if the queue is full.")
    private boolean requeue;

    @Option(names = "--purge", description = "Delete dead letters.")
    private boolean purge;

    @Option(names = "--id", paramLabel = "ID", description = "Act only on the dead letter with this ID. Default: all.")
    private @Nullable String id;

    @Option(names = "--yes", description = "With --requeue or --purge: do not ask for confirmation.")
    private boolean yes;

    public QueuesCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws InterruptedException {
        long actions = Stream.of(dead, requeue, purge).filter(given -> given).count();
        if (actions > 1 || (actions == 0 && id != null)) {
            throw new CommandException(ExitCode.USAGE, "Use exactly one of --dead, --requeue and --purge.");
        }
        BatonClient client = baton.client();
        QueueFinder found = new QueueFinder(client, path);
        if (actions == 0) {
            list(client, found);
            return ExitCode.OK;
        }
        if (!found.queues.contains(path)) {
            requirePermitted(found);
            throw new CommandException(
                    ExitCode.NO_ZNODE, "There is no queue at " + path + ". 'baton queues' lists the queues.");
        }
        try (WorkQueue<String> queue = open(client, path)) {
            if (requeue && id == null) {
                requeueAll(queue);
            } else {
                deadLetters(queue);
            }
        }
        return ExitCode.OK;
    }

    private static WorkQueue<String> open(BatonClient client, String queue) {
        return WorkQueue.on(
                client, queue, DataCodec.of(text -> text.getBytes(UTF_8), bytes -> new String(bytes, UTF_8)));
    }

    private void list(BatonClient client, QueueFinder found) {
        List<QueueStatus> rows = new ArrayList<>();
        for (String each : found.queues) {
            try (WorkQueue<String> queue = open(client, each)) {
                rows.add(queue.status());
            } catch (NoAuthException e) {
                found.refused.add(Objects.requireNonNullElse(e.path(), each));
            }
        }
        if (!rows.isEmpty() || found.refused.isEmpty()) {
            baton.printer().print(queueTable(), rows);
        }
        requirePermitted(found);
        if (rows.isEmpty()) {
            baton.printNote("There is no queue at or below " + path + ".");
        }
    }

    private static void requirePermitted(QueueFinder found) {
        if (!found.refused.isEmpty()) {
            throw new CommandException(
                    ExitCode.NO_RIGHT,
                    "Insufficient permission : " + String.join("\nInsufficient permission : ", found.refused));
        }
    }

    /** Requeues without reading the dead letters first, because an outage can leave a whole queue of them. */
    private void requeueAll(WorkQueue<String> queue) {
        confirm(queue.status().deadLetters());
        report(queue.requeueDeadLetters());
    }

    private void deadLetters(WorkQueue<String> queue) {
        List<DeadLetter<String>> letters = queue.deadLetters().stream()
                .filter(letter -> id == null || letter.id().equals(id))
                .toList();
        if (letters.isEmpty() && id != null) {
            throw new CommandException(ExitCode.NO_ZNODE, "The queue " + path + " has no dead letter " + id + ".");
        }
        if (dead) {
            baton.printer().print(letterTable(), letters);
            if (letters.isEmpty()) {
                baton.printNote("The queue " + path + " has no dead letters.");
            }
            return;
        }
        confirm(letters.size());
        // Process the listed dead letters by ID, so that those that arrived after the confirmation prompt are not
        // affected. Count them per ID: IDs can repeat if the queue's znode was recreated, and one call handles all dead
        // letters with the same ID.
        Map<String, Integer> countsById = new LinkedHashMap<>();
        letters.forEach(letter -> countsById.merge(letter.id(), 1, Integer::sum));
        int count = 0;
        for (Map.Entry<String, Integer> same : countsById.entrySet()) {
            if (purge ? queue.purgeDeadLetter(same.getKey()) : queue.requeueDeadLetter(same.getKey())) {
                count += same.getValue();
            }
        }
        report(count);
    }

    private void confirm(int count) {
        if (count > 0) {
            baton.confirm(yes, (purge ? "Delete " : "Requeue ") + count + " dead letters of " + path + "?");
        }
    }

    private void report(int count) {
        baton.printer().print((purge ? "Deleted " : "Requeued ") + count + " dead letters.", Map.of("count", count));
    }

    private static Table<QueueStatus> queueTable() {
        return new Table<QueueStatus>()
                .column("QUEUE", "queue", QueueStatus::path)
                .column("DEPTH", "depth", QueueStatus::depth)
                .column("CLAIMED", "claimed", QueueStatus::claimed)
                .column("DELAYED", "delayed", QueueStatus::delayed)
                .column(
                        "OLDEST",
                        "oldest",
                        status -> status.oldest().map(Instant::toString).orElse(null),
                        status -> status.oldest().map(Printer::age).orElse("-"))
                .column("DEAD", "deadLetters", QueueStatus::deadLetters);
    }

    private static Table<DeadLetter<String>> letterTable() {
        return new Table<DeadLetter<String>>()
                .column("ID", "id", DeadLetter::id)
                .column("ATTEMPTS", "attempts", DeadLetter::attempts)
                .column(
                        "AGE",
                        "failedAt",
                        letter -> letter.failedAt().toString(),
                        letter -> Printer.age(letter.failedAt()))
                .column("VALUE", "value", QueuesCommand::valueOf, letter -> cell(valueOf(letter)))
                .column("LAST ERROR", "lastError", DeadLetter::lastError, letter -> cell(letter.lastError()));
    }

    private static String valueOf(DeadLetter<String> letter) {
        try {
            return letter.value();
        } catch (MalformedValueException e) {
            return "(damaged)";
        }
    }

    private static String cell(String text) {
        return text.length() > CELL_CHARS_MAX ? text.substring(0, CELL_CHARS_MAX) + "..." : text;
    }
}
