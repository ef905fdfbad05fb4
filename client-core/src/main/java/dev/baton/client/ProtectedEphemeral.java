package dev.baton.client;

import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.error.SessionExpiredException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.SafeLogger;
import dev.baton.wire.path.ZnodePath;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes a protected ephemeral znode whose name the caller never learned. Left in place, it would block a lock or an
 * election for the rest of the session.
 */
final class ProtectedEphemeral {
    private static final SafeLogger LOG = SafeLogger.of(ProtectedEphemeral.class);

    private final BatonClient client;
    private final String path;
    private final String prefix;

    ProtectedEphemeral(BatonClient client, String path, CreateOptions options) {
        this.client = client;
        this.path = path;
        this.prefix = RequestSender.protectedPrefix(Objects.requireNonNull(options.protectedId()));
    }

    /**
     * Wraps the future of a protected create, so that the znode is deleted if the caller never receives its name.
     * Cancelling the returned future leaves {@code create} running, so that the client still learns the outcome.
     */
    CompletableFuture<CreateResult> guard(CompletableFuture<CreateResult> create) {
        CompletableFuture<CreateResult> result = new CompletableFuture<>();
        create.whenComplete((created, error) -> {
            if (error == null) {
                if (!result.complete(created)) {
                    delete();
                }
                return;
            }
            if (error instanceof BatonException known && known.applied() == Applied.UNKNOWN && !endsSession(error)) {
                delete();
            }
            result.completeExceptionally(error);
        });
        return result;
    }

    /** Deletes the znode in the background, if it exists. */
    void delete() {
        BatonClient patient = client.forCleanup();
        // The path of a sequential create may end with a slash. Append a digit in place of the sequence number, so that
        // it is a complete path whose parent can be determined.
        String parent = ZnodePath.parent(path + "0");
        // Sync before listing the children: after a reconnection, the new server may not have applied the create yet.
        patient.quorumSyncAsync(parent)
                .thenCompose(synced -> patient.getChildrenAsync(parent))
                .thenCompose(children -> CompletableFuture.allOf(children.names().stream()
                        .filter(name -> name.startsWith(prefix))
                        .map(name -> patient.deleteAsync(ZnodePath.child(parent, name)))
                        .toArray(CompletableFuture<?>[]::new)))
                .whenComplete((done, wrapped) -> {
                    if (wrapped != null) {
                        deletionFailed(parent, CallbackFuture.unwrapped(wrapped));
                    }
                });
    }

    private void deletionFailed(String parent, Throwable error) {
        if (error instanceof OutcomeUnknownException) {
            delete();
        } else if (!(error instanceof NoNodeException) && !endsSession(error)) {
            LOG.warn(
                    "cannot delete the znode of an abandoned create; it stays until the session expires or is closed"
                            + " parent={} prefix={}",
                    parent,
                    prefix,
                    error);
        }
    }

    private static boolean endsSession(Throwable error) {
        return error instanceof SessionExpiredException || error instanceof ClientClosedException;
    }
}
