package dev.baton.server.admin;

import dev.baton.server.admin.contract.TextFormat;
import dev.baton.server.monitoring.ServerEvents;
import dev.baton.server.statemachine.OperatorTree;
import dev.baton.server.statemachine.Server;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.storage.SnapshotReceiver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@code snapshot} and {@code restore} commands, which take and restore snapshots for an operator. Confined to the
 * event loop.
 */
public final class Snapshots implements ServerEvents {
    private static final long ANSWER_MINUTES_MAX = 60;

    /**
     * The settings for the {@code snapshot} and {@code restore} commands.
     *
     * @param intervalMillis the minimum interval between two executions of each command
     */
    public record Settings(boolean snapshotEnabled, boolean restoreEnabled, long intervalMillis) {}

    /** The storage operations that the snapshot commands need. */
    public interface Store {
        /** Returns where the storage writes the snapshot that begins at {@code zxid}. */
        Path fileOf(long zxid);

        /**
         * Starts receiving a snapshot file.
         *
         * @param zxid this server's last zxid
         * @param checked called on another thread with the zxid of the restored state, or with an empty value if the
         *     file is unusable
         */
        SnapshotReceiver receive(long zxid, Consumer<OptionalLong> checked);

        /** Returns how many received bytes have not been written yet. Any thread can call this method. */
        long pendingBytes();
    }

    /**
     * A snapshot that has been written to disk.
     *
     * @param sent whether the response contains the file
     */
    record Taken(long zxid, Path file, boolean sent) {}

    private final Settings settings;
    private final Store store;
    private final Executor eventLoop;
    private final RateLimiter snapshotRate;
    private final RateLimiter restoreRate;

    /** The requests whose snapshot has not started yet. */
    private final List<CompletableFuture<Long>> wanted = new ArrayList<>();

    /** The requests whose snapshot the storage is writing. */
    private final List<CompletableFuture<Long>> running = new ArrayList<>();

    /** Whether a snapshot is being uploaded or installed. */
    private boolean uploading;

    /** The pending restore request whose snapshot is replacing the data, or null. */
    private @Nullable CompletableFuture<Long> restoring;

    public Snapshots(Settings settings, Store store, Executor eventLoop) {
        this.settings = settings;
        this.store = store;
        this.eventLoop = eventLoop;
        this.snapshotRate = new RateLimiter("snapshot", settings.intervalMillis());
        this.restoreRate = new RateLimiter("restore", settings.intervalMillis());
    }

    /** A rate limiter that admits one request per interval. */
    private static final class RateLimiter {
        private final String command;
        private final long intervalNanos;
        private boolean used;
        private long lastNanos;

        RateLimiter(String command, long intervalMillis) {
            this.command = command;
            this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(intervalMillis);
        }

        void admit() {
            long now = System.nanoTime();
            long left = used ? lastNanos + intervalNanos - now : 0;
            if (left > 0) {
                throw AdminException.tooMany("The server runs " + command + " at most once every "
                        + TimeUnit.NANOSECONDS.toSeconds(intervalNanos) + " s. Try again in "
                        + (TimeUnit.NANOSECONDS.toSeconds(left) + 1) + " s, or change admin.rateLimiterIntervalInMS.");
            }
            used = true;
            lastNanos = now;
        }
    }

    // ---- snapshot ----

    /** Takes a snapshot. The response contains the file, unless the {@code streaming} parameter is false. */
    static CompletableFuture<Taken> take(AdminContext context) {
        context.requireServing();
        return context.info().snapshots().take(context, !"false".equalsIgnoreCase(context.parameter("streaming")));
    }

    private CompletableFuture<Taken> take(AdminContext context, boolean streaming) {
        if (!settings.snapshotEnabled()) {
            throw AdminException.unavailable("This command is disabled (admin.snapshot.enabled).");
        }
        requireReader(context, streaming);
        snapshotRate.admit();
        CompletableFuture<Long> published = new CompletableFuture<>();
        wanted.add(published);
        context.info().submit(Server::takeSnapshot);
        return published.orTimeout(ANSWER_MINUTES_MAX, TimeUnit.MINUTES).thenApply(zxid -> {
            // Check again, because the snapshot may have had to wait for another one.
            requireReader(context, streaming);
            return new Taken(zxid, store.fileOf(zxid), streaming);
        });
    }

    /** Checks that the response shows nothing that an ACL hides. Without streaming, it has no data. */
    private static void requireReader(AdminContext context, boolean streaming) {
        OperatorTree tree = context.tree();
        if (streaming && !tree.isNamedAdministrator() && !tree.mayReadAll()) {
            throw AdminException.aclRefuses("A snapshot contains znodes or ACLs that you may not read.");
        }
    }

    @Override
    public void snapshotBegun(long zxid) {
        running.addAll(wanted);
        wanted.clear();
    }

    @Override
    public void snapshotEnded(long zxid, boolean ok) {
        List<CompletableFuture<Long>> ended = List.copyOf(running);
        running.clear();
        for (CompletableFuture<Long> request : ended) {
            if (ok) {
                request.complete(zxid);
            } else {
                request.completeExceptionally(
                        AdminException.failed("The server could not write the snapshot. See its log for the reason."));
            }
        }
    }

    /** Builds the response, which describes the snapshot in HTTP headers as Apache ZooKeeper does. */
    static CommandAnswer answer(Taken taken) {
        String zxid = TextFormat.hex(taken.zxid());
        try {
            String size = Long.toString(Files.size(taken.file()));
            return new CommandAnswer(
                    new JsonObject().with("last_zxid", zxid),
                    Map.of("last_zxid", zxid, "snapshot_size", size),
                    taken.sent() ? taken.file() : null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // ---- restore ----

    /** Replaces all data of a standalone server with the snapshot in the request body. */
    static CompletableFuture<Long> restore(AdminContext context) {
        return context.info().snapshots().replace(context);
    }

    private CompletableFuture<Long> replace(AdminContext context) {
        if (!settings.restoreEnabled()) {
            throw AdminException.unavailable("This command is disabled (admin.restore.enabled).");
        }
        if (context.view().ensemble().mode() != ServerMode.STANDALONE) {
            throw AdminException.unavailable(
                    "Only a standalone server can restore a snapshot, because the members of an ensemble"
                            + " would end up with different data. Restore a standalone server, and then grow it into"
                            + " an ensemble.");
        }
        RequestBody body = context.request().body();
        if (body == null) {
            throw AdminException.badRequest("The request has no body. Expected a snapshot file.");
        }
        if (uploading) {
            throw AdminException.tooMany("The server is restoring another snapshot.");
        }
        requireWriter(context);
        restoreRate.admit();
        uploading = true;
        long zxid = context.view().serverStats().lastZxid();
        CompletableFuture<Long> restored = new CompletableFuture<>();
        SnapshotReceiver receiver =
                store.receive(zxid, result -> eventLoop.execute(() -> checked(context, result, restored)));
        body.copyTo(receiver, store::pendingBytes, bytesMax(context.files())).whenComplete((done, failure) -> {
            if (failure == null) {
                receiver.finish();
            } else {
                restored.completeExceptionally(failure);
            }
        });
        return restored.whenCompleteAsync(
                (done, failure) -> {
                    uploading = false;
                    if (failure != null) {
                        receiver.abort();
                    }
                },
                eventLoop);
    }

    private static void requireWriter(AdminContext context) {
        OperatorTree tree = context.tree();
        if (!tree.isNamedAdministrator() && !tree.mayWriteAll()) {
            throw AdminException.aclRefuses("A restore would replace znodes that you may not write.");
        }
    }

    /** Returns the maximum snapshot size that leaves enough disk space and memory. */
    private static long bytesMax(FileFacts files) {
        Runtime runtime = Runtime.getRuntime();
        long freeMemory = runtime.maxMemory() - runtime.totalMemory() + runtime.freeMemory();
        long freeDisk = files.snapshotDirFreeBytes() < 0 ? Long.MAX_VALUE : files.snapshotDirFreeBytes();
        return Math.min(freeDisk, freeMemory) / 2;
    }

    private void checked(AdminContext context, OptionalLong zxid, CompletableFuture<Long> restored) {
        try {
            if (zxid.isEmpty()) {
                throw AdminException.badRequest(
                        "The body is not a complete, uncompressed snapshot file. The server's data is unchanged.");
            }
            context.requireWaiting();
            // Check again, because the sender decides how long the upload takes.
            requireWriter(context);
        } catch (AdminException e) {
            restored.completeExceptionally(e);
            return;
        }
        restoring = restored;
        context.info().submit(machine -> machine.restore(zxid.getAsLong()));
    }

    @Override
    public void serving(ServerMode mode, long leader, long zxid) {
        CompletableFuture<Long> ended = restoring;
        restoring = null;
        if (ended != null) {
            ended.complete(zxid);
        }
    }

    static CommandAnswer restored(long zxid) {
        return CommandAnswer.of(new JsonObject().with("last_zxid", zxid));
    }
}
