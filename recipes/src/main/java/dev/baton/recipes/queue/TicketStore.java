package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.SafeLogger;
import dev.baton.data.CreateMode;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Carries out the requests of a {@link WaitingLine}, and logs their failures. Confined to the event loop. */
final class TicketStore implements WaitingLine.Store {
    static final CreateOptions TICKET = CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL);
    private static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(5);

    private final BatonClient client;
    private final QueueLayout layout;
    private final FailureLog failureLog;

    TicketStore(BatonClient client, QueueLayout layout) {
        this.client = client;
        this.layout = layout;
        this.failureLog = new FailureLog(SafeLogger.of(WorkQueue.class), layout.waitersPath);
    }

    @Override
    public CompletableFuture<String> create(String prefix) {
        return layout.ensureParents()
                .thenCompose(done -> client.createAsync(layout.ticketPath(prefix), new byte[0], TICKET))
                .thenApply(created -> ZnodePath.name(created.path()))
                .whenComplete((name, wrapped) -> {
                    Throwable error = wrapped == null ? null : CallbackFuture.unwrapped(wrapped);
                    if (error instanceof NoNodeException) {
                        layout.parentIsMissing();
                    } else if (error != null) {
                        failureLog.failed(
                                "cannot join the line of waiting consumers, so this consumer may race with them for items",
                                error);
                    }
                });
    }

    @Override
    public CompletableFuture<?> delete(String name) {
        return Requests.retry(client, CLEANUP_TIMEOUT, () -> client.deleteAsync(layout.ticketPath(name)))
                .whenComplete((done, error) -> {
                    if (error != null && !(error instanceof NoNodeException)) {
                        failureLog.failed(
                                "cannot delete a consumer's ticket; it remains until the session expires or is closed",
                                error);
                    }
                });
    }

    @Override
    public CompletableFuture<List<String>> list() {
        String parent = layout.waitersPath;
        return Requests.retry(
                client,
                CLEANUP_TIMEOUT,
                () -> Requests.afterQuorumSync(client, parent, () -> QueueLayout.names(client, parent)));
    }
}
