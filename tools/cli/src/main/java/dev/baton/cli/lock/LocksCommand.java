package dev.baton.cli.lock;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.ExitCode;
import dev.baton.cli.Pipeline;
import dev.baton.cli.output.Printer;
import dev.baton.cli.output.Table;
import dev.baton.cli.znode.Subtree;
import dev.baton.client.BatonClient;
import dev.baton.data.Stat;
import dev.baton.recipes.lock.LockInspector;
import dev.baton.recipes.lock.LockInspector.LockStatus;
import dev.baton.recipes.lock.LockOwner;
import dev.baton.recipes.lock.LockParticipant;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows lock holders and forcibly releases locks. */
@Command(
        name = "locks",
        description = {
            "Shows who holds each lock and how many clients are waiting.",
            "Recognizes Baton, Curator and kazoo locks, and Baton and Curator semaphores. Only Baton's record the holder's host and thread."
        },
        footer = {"", "Examples:", "  baton locks /locks", "  baton locks --release /locks/stock"})
public final class LocksCommand implements Callable<Integer> {
    private final BatonCommand baton;

    @Parameters(paramLabel = "PATH", arity = "0..1", description = "A lock, or a parent of locks. Default: /locks.")
    private String path = LockSearch.DEFAULT_ROOT;

    @Option(names = "--release", description = "Forcibly release the locks. Their holders may still be running.")
    private boolean release;

    @Option(names = "--dry-run", description = "With --release: show the holders without releasing anything.")
    private boolean dryRun;

    @Option(names = "--yes", description = "With --release: do not ask for confirmation.")
    private boolean yes;

    /**
     * A lock with one of its holders.
     *
     * @param childrenZxid the last transaction that changed the queue
     */
    private record Held(LockStatus lock, LockParticipant holder, long childrenZxid) {
        /**
         * Returns when the holder acquired the lock, or null if that is unknown. The holder's znode records only when
         * the holder joined the queue. That equals the time of acquisition only if the holder never had to wait, which
         * is certain if it is the lock's first participant ever or if the queue has not changed since it joined.
         */
        @Nullable
        String heldSince(Function<Instant, String> format) {
            boolean neverWaited =
                    holder.participantPath().endsWith("0000000000") || holder.fencingToken() == childrenZxid;
            return neverWaited ? format.apply(holder.since()) : null;
        }

        <T> @Nullable T owner(Function<LockOwner, T> value) {
            return holder.owner().map(value).orElse(null);
        }
    }

    public LocksCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws InterruptedException {
        BatonClient client = baton.client();
        LockInspector inspector = LockInspector.on(client, path);
        List<Held> held = new ArrayList<>();
        LockSearch search = LockSearch.below(client, path);
        Pipeline.forEach(search.locks(), lock -> client.existsAsync(lock.path()), (lock, reply) -> {
            long childrenZxid = reply.get().map(Stat::pzxid).orElse(-1L);
            lock.holders().forEach(holder -> held.add(new Held(lock, holder, childrenZxid)));
        });
        if (!release && !held.isEmpty()) {
            baton.printer().print(table(), held);
        }
        Subtree.requireNone(search.refused());
        if (held.isEmpty()) {
            baton.printer().print(table(), held);
            baton.output()
                    .printNote(
                            client.exists(path).isEmpty()
                                    ? "No locks found: " + path + " does not exist."
                                    : "No client holds a lock at or below " + path + ".");
            return ExitCode.OK;
        }
        return release ? release(inspector, held) : ExitCode.OK;
    }

    private int release(LockInspector inspector, List<Held> held) throws InterruptedException {
        if (dryRun) {
            baton.printer().print(table(), held);
            baton.output().printNote("Would forcibly release " + held.size() + " locks.");
            return ExitCode.OK;
        }
        baton.confirmation()
                .require(
                        yes,
                        "Forcibly release " + held.size()
                                + " locks? Their holders may still be running, and only resources"
                                + " that check the fencing token are protected from them.");
        AtomicInteger count = new AtomicInteger();
        Pipeline.forEach(
                held,
                one -> inspector.forceUnlockAsync(one.holder()),
                (one, released) -> count.addAndGet(released.get() ? 1 : 0));
        baton.printer().print("Released " + count + " locks.", Map.of("count", count.get()));
        return ExitCode.OK;
    }

    private static Table<Held> table() {
        return new Table<Held>()
                .column("LOCK", "lock", held -> held.lock().path())
                .column("HOST", "host", held -> held.owner(LockOwner::host))
                .column("PROCESS", "pid", held -> held.owner(LockOwner::pid))
                .column("THREAD", "thread", held -> held.owner(LockOwner::thread))
                .column(
                        "HELD FOR",
                        "heldSince",
                        held -> held.heldSince(Instant::toString),
                        held -> Objects.requireNonNullElse(held.heldSince(Printer::age), "unknown"))
                .column(
                        "QUEUED SINCE",
                        "since",
                        held -> held.holder().since().toString(),
                        held -> Printer.age(held.holder().since()) + " ago")
                .column("WAITERS", "waiters", held -> held.lock().waiters().size())
                .column(
                        "SESSION",
                        "session",
                        held -> "0x" + Long.toHexString(held.holder().sessionId()))
                .field("service", held -> held.owner(LockOwner::service))
                .field("instance", held -> held.owner(LockOwner::instance))
                // A string, because JavaScript and jq would round a token above 2^53.
                .field("fencingToken", held -> Long.toString(held.holder().fencingToken()))
                .field("znode", held -> held.holder().participantPath());
    }
}
