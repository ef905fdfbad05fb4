package dev.baton.cli.lock;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.ExitCode;
import dev.baton.cli.output.Table;
import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockInspector;
import dev.baton.recipes.lock.LockInspector.LockStatus;
import dev.baton.recipes.lock.LockOwner;
import dev.baton.recipes.lock.LockParticipant;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the holders of locks, and takes locks from their holders. */
@Command(
        name = "locks",
        description = {
            "Shows which client holds each lock at or below a path, and how many wait.",
            "Knows the locks of Baton, Curator and kazoo. The last two do not name host and thread."
        },
        footer = {"", "Examples:", "  baton locks /locks", "  baton locks --release /locks/stock"})
public final class LocksCommand implements Callable<Integer> {
    private final BatonCommand baton;

    @Parameters(paramLabel = "PATH", arity = "0..1", description = "A lock, or a parent of locks. Default: /locks.")
    private String path = "/locks";

    @Option(names = "--release", description = "Take the locks from their holders, which can still be at work.")
    private boolean release;

    @Option(names = "--dry-run", description = "With --release: only show the holders.")
    private boolean dryRun;

    @Option(names = "--yes", description = "With --release: do not ask.")
    private boolean yes;

    /** A lock with one of its holders. */
    private record Held(LockStatus lock, LockParticipant holder) {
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
        for (LockStatus lock : inspector.locks()) {
            lock.holders().forEach(holder -> held.add(new Held(lock, holder)));
        }
        if (held.isEmpty()) {
            baton.printer().print(table(), held);
            baton.printNote(
                    client.exists(path).isEmpty()
                            ? "There is no znode " + path + ", so no client holds a lock there."
                            : "No client holds a lock at or below " + path + ".");
            return ExitCode.OK;
        }
        if (!release) {
            baton.printer().print(table(), held);
            return ExitCode.OK;
        }
        return release(inspector, held);
    }

    private int release(LockInspector inspector, List<Held> held) throws InterruptedException {
        if (dryRun) {
            baton.printer().print(table(), held);
            baton.printNote("Would take " + held.size() + " locks from their holders.");
            return ExitCode.OK;
        }
        baton.confirm(
                yes,
                "Take " + held.size() + " locks from their holders? They can still be at work, and only resources that"
                        + " check the fencing token are safe from them.");
        int count = 0;
        for (Held one : held) {
            count += inspector.forceUnlock(one.holder()) ? 1 : 0;
        }
        baton.printer().print("Took " + count + " locks from their holders.", Map.of("count", count));
        return ExitCode.OK;
    }

    private static Table<Held> table() {
        return new Table<Held>()
                .column("LOCK", "lock", held -> held.lock().path())
                .column("HOST", "host", held -> held.owner(LockOwner::host))
                .column("PROCESS", "pid", held -> held.owner(LockOwner::pid))
                .column("THREAD", "thread", held -> held.owner(LockOwner::thread))
                .column(
                        "SINCE",
                        "since",
                        held -> held.holder().since().toString(),
                        held -> ago(held.holder().since()))
                .column("WAITERS", "waiters", held -> held.lock().waiters().size())
                .column(
                        "SESSION",
                        "session",
                        held -> "0x" + Long.toHexString(held.holder().sessionId()))
                .field("service", held -> held.owner(LockOwner::service))
                .field("instance", held -> held.owner(LockOwner::instance))
                .field("fencingToken", held -> held.holder().fencingToken())
                .field("znode", held -> held.holder().path());
    }

    static String ago(Instant since) {
        long seconds = Math.max(0, Duration.between(since, Instant.now()).toSeconds());
        if (seconds < 120) {
            return seconds + " s";
        }
        return seconds < 7200 ? seconds / 60 + " min" : seconds / 3600 + " h";
    }
}
