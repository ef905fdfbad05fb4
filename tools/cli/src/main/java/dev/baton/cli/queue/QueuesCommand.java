package dev.baton.cli.queue;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.output.Printer;
import dev.baton.cli.znode.Subtree;
import dev.baton.client.BatonClient;
import dev.baton.recipes.queue.DeadLetter;
import dev.baton.recipes.queue.QueueStatus;
import dev.baton.recipes.queue.RetryingItem;
import dev.baton.recipes.queue.WorkQueue;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows, pauses and resumes work queues, and manages their retries and dead letters. */
@Command(
        name = "queues",
        description = {
            "Lists and pauses work queues, and manages their failed items.",
            "Recognizes Baton and Curator queues. DEPTH includes claimed and delayed items."
        },
        footer = {
            "",
            "Examples:",
            "  baton queues",
            "  baton queues --retrying /queues/orders",
            "  baton queues --retry-now /queues/orders",
            "  baton queues --dead /queues/orders",
            "  baton queues --requeue /queues/orders --error ConnectException"
        })
public final class QueuesCommand implements Callable<Integer> {
    private final BatonCommand baton;

    @Parameters(paramLabel = "PATH", arity = "0..1", description = "A queue, or a parent of queues. Default: /queues.")
    private String path = Queues.DEFAULT_ROOT;

    @Option(names = "--pause", description = "Stop the queue's consumers from taking items. Puts go on.")
    private boolean pause;

    @Option(names = "--resume", description = "End a pause.")
    private boolean resume;

    @Option(names = "--retrying", description = "List the items that are being retried.")
    private boolean retrying;

    @Option(names = "--retry-now", description = "End the backoff of the items that wait for a retry.")
    private boolean retryNow;

    @Option(names = "--dead", description = "List the queue's dead letters.")
    private boolean dead;

    @Option(names = "--requeue", description = "Deliver dead letters again, even if the queue is full.")
    private boolean requeue;

    @Option(names = "--purge", description = "Delete dead letters.")
    private boolean purge;

    @Mixin
    private final ItemFilter filter = new ItemFilter();

    @Option(names = "--yes", description = "With --requeue or --purge: do not ask for confirmation.")
    private boolean yes;

    public QueuesCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws InterruptedException {
        long actions = Stream.of(pause, resume, retrying, retryNow, dead, requeue, purge)
                .filter(given -> given)
                .count();
        if (actions > 1) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "Use exactly one of --pause, --resume, --retrying, --retry-now, --dead, --requeue and --purge.");
        }
        if (filter.isGiven() && !(retrying || retryNow || dead || requeue || purge)) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "A filter needs exactly one of --retrying, --retry-now, --dead, --requeue and --purge.");
        }
        BatonClient client = baton.client();
        if (actions == 0) {
            return list(new Queues(client, path));
        }
        if (dead || requeue || purge) {
            try (DeadLetters letters = new DeadLetters(client, path)) {
                deadLetters(letters);
            }
        } else {
            try (WorkQueue<String> queue = new Queues(client, path).open(path)) {
                operate(queue);
            }
        }
        return ExitCode.OK;
    }

    private void operate(WorkQueue<String> queue) {
        Printer printer = baton.printer();
        if (retrying) {
            List<RetryingItem<String>> items = retryingItems(queue);
            FailedItems.print(printer, FailedItems.tableOfRetries(), items);
            noteIfEmpty(items, "items that are being retried");
        } else if (retryNow) {
            int count = filter.isGiven()
                    ? queue.retryNow(
                            retryingItems(queue).stream().map(RetryingItem::id).toList())
                    : queue.retryNow();
            printer.print("Ended the backoff of " + count + " items.", Map.of("count", count));
            if (queue.status().paused()) {
                baton.output().printNote("The queue is paused, so they wait for --resume.");
            }
        } else {
            boolean changed = pause ? queue.pause() : queue.resume();
            String state = pause
                    ? (changed ? "is now paused" : "was already paused")
                    : (changed ? "is running again" : "was not paused");
            printer.print("The queue " + path + " " + state + ".", Map.of("paused", pause, "changed", changed));
        }
    }

    private List<RetryingItem<String>> retryingItems(WorkQueue<String> queue) {
        return queue.retryingItems().stream().filter(filter::matches).toList();
    }

    private void noteIfEmpty(List<?> items, String kind) {
        if (items.isEmpty()) {
            baton.output()
                    .printNote(
                            "The queue " + path + " has no " + kind + (filter.isGiven() ? " for this filter." : "."));
        }
    }

    private int list(Queues queues) throws InterruptedException {
        List<QueueStatus> rows = queues.statuses();
        if (!rows.isEmpty() || queues.refused().isEmpty()) {
            baton.printer().print(Queues.table(), rows);
        }
        if (rows.stream().anyMatch(row -> row.failingSince().isPresent())) {
            baton.output().printNote("Some items are failing. 'baton queues --retrying QUEUE' shows their errors.");
        }
        queues.damaged()
                .forEach(queue -> baton.output().printNote("Cannot parse the znodes of the queue " + queue + "."));
        Subtree.requireNone(queues.refused());
        if (!queues.damaged().isEmpty()) {
            return ExitCode.FAILED;
        }
        if (rows.isEmpty()) {
            baton.output().printNote("There is no queue at or below " + path + ".");
        }
        return ExitCode.OK;
    }

    private void deadLetters(DeadLetters all) {
        // Without --yes, only the dead letters that the question has counted are requeued.
        if (requeue && yes && !filter.isGiven()) {
            report(all.requeueAll());
            return;
        }
        List<DeadLetter<String>> letters =
                all.list().stream().filter(filter::matches).toList();
        if (dead && !letters.isEmpty()) {
            FailedItems.print(baton.printer(), DeadLetters.table(), letters);
        }
        Subtree.requireNone(all.refused());
        if (letters.isEmpty() && !filter.ids.isEmpty()) {
            throw new CommandException(
                    ExitCode.NO_ZNODE,
                    "The queue " + path + " has no dead letter " + String.join(" or ", filter.ids) + ".");
        }
        if (dead) {
            if (letters.isEmpty()) {
                baton.printer().print(DeadLetters.table(), letters);
            }
            noteIfEmpty(letters, "dead letters");
            return;
        }
        confirm(letters.size());
        report(all.change(letters.stream().map(DeadLetters::referenceOf).toList(), purge));
    }

    private void confirm(int count) {
        if (count > 0) {
            baton.confirmation()
                    .require(yes, (purge ? "Delete " : "Requeue ") + count + " dead letters of " + path + "?");
        }
    }

    private void report(int count) {
        baton.printer().print((purge ? "Deleted " : "Requeued ") + count + " dead letters.", Map.of("count", count));
    }
}
