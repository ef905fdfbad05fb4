package dev.baton.cli.queue;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.znode.Subtree;
import dev.baton.client.BatonClient;
import dev.baton.recipes.queue.DeadLetter;
import dev.baton.recipes.queue.QueueStatus;
import java.util.List;
import java.util.Map;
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
    private final BatonCommand baton;

    @Parameters(paramLabel = "PATH", arity = "0..1", description = "A queue, or a parent of queues. Default: /queues.")
    private String path = Queues.DEFAULT_ROOT;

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
        if (actions == 0) {
            return list(new Queues(client, path));
        }
        try (DeadLetters letters = new DeadLetters(client, path)) {
            if (requeue && id == null) {
                confirm(letters.count());
                report(letters.requeueAll());
            } else {
                deadLetters(letters);
            }
        }
        return ExitCode.OK;
    }

    private int list(Queues queues) {
        List<QueueStatus> rows = queues.statuses();
        if (!rows.isEmpty() || queues.refused().isEmpty()) {
            baton.printer().print(Queues.table(), rows);
        }
        queues.damaged().forEach(queue -> baton.printNote("Cannot parse the znodes of the queue " + queue + "."));
        Subtree.requireNone(queues.refused());
        if (!queues.damaged().isEmpty()) {
            return ExitCode.FAILED;
        }
        if (rows.isEmpty()) {
            baton.printNote("There is no queue at or below " + path + ".");
        }
        return ExitCode.OK;
    }

    private void deadLetters(DeadLetters all) {
        List<DeadLetter<String>> letters = all.list().stream()
                .filter(letter -> id == null || letter.id().equals(id))
                .toList();
        if (dead && !letters.isEmpty()) {
            baton.printer().print(DeadLetters.table(), letters);
        }
        Subtree.requireNone(all.refused());
        if (letters.isEmpty() && id != null) {
            throw new CommandException(ExitCode.NO_ZNODE, "The queue " + path + " has no dead letter " + id + ".");
        }
        if (dead) {
            if (letters.isEmpty()) {
                baton.printer().print(DeadLetters.table(), letters);
                baton.printNote("The queue " + path + " has no dead letters.");
            }
            return;
        }
        confirm(letters.size());
        List<String> ids = letters.stream().map(DeadLetter::id).toList();
        report(purge ? all.purge(ids) : all.requeue(ids));
    }

    private void confirm(int count) {
        if (count > 0) {
            baton.confirm(yes, (purge ? "Delete " : "Requeue ") + count + " dead letters of " + path + "?");
        }
    }

    private void report(int count) {
        baton.printer().print((purge ? "Deleted " : "Requeued ") + count + " dead letters.", Map.of("count", count));
    }
}
