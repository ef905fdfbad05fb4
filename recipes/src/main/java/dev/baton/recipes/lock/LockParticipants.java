package dev.baton.recipes.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.DeleteOptions;
import dev.baton.client.error.BadVersionException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Futures;
import dev.baton.data.Stat;
import dev.baton.recipes.internal.contention.ParticipantInspector;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Lists, revokes and removes a lock's participants without taking part in the lock. */
final class LockParticipants {
    private LockParticipants() {}

    /** Lists the participants in order. Those that leave during the call may be missing. */
    static CompletableFuture<List<LockParticipant>> list(BatonClient client, String parent) {
        return Futures.unwrapFailures(ParticipantInspector.listAsync(client, parent, LockParticipant::of));
    }

    /**
     * Asks the first participant to release the lock or its permit. Completes with the participant that received the
     * request, or empty if there is none.
     */
    static CompletableFuture<Optional<LockParticipant>> revokeFirst(BatonClient client, String parent) {
        return ParticipantInspector.revokeFirstAsync(
                client, parent, LockParticipant::of, holder -> revoke(client, holder));
    }

    /**
     * Asks a participant to release the lock. The owner in its znode is preserved, unless another client library wrote
     * it.
     */
    static CompletableFuture<LockParticipant> revoke(BatonClient client, LockParticipant holder) {
        CompletableFuture<Stat> asked = holder.owner()
                .map(owner ->
                        ParticipantInspector.requestRevocationAsync(client, holder.participantPath(), owner.encode()))
                .orElseGet(() -> ParticipantInspector.requestRevocationAsync(client, holder.participantPath()));
        return Futures.unwrapFailures(asked.thenApply(stat -> holder));
    }

    /** Deletes a participant's znode if it still has the same token. The result is false if it no longer exists. */
    static CompletableFuture<Boolean> remove(BatonClient client, LockParticipant holder) {
        return client.existsAsync(holder.participantPath())
                .thenCompose(found -> found.filter(stat -> stat.czxid() == holder.fencingToken())
                        .map(stat -> delete(client, holder, stat.version()))
                        .orElse(CompletableFuture.completedFuture(false)));
    }

    /**
     * Deletes a participant's znode, expecting the version that was read when its token was checked. Baton and Curator
     * never reuse a znode name, but the version guards against another library that recreates a znode with the same
     * name.
     */
    private static CompletableFuture<Boolean> delete(BatonClient client, LockParticipant holder, int version) {
        return client.deleteAsync(holder.participantPath(), DeleteOptions.DEFAULT.withVersion(version))
                .thenApply(done -> true)
                .exceptionallyCompose(error -> {
                    Throwable cause = CallbackFuture.unwrapped(error);
                    if (cause instanceof NoNodeException) {
                        return CompletableFuture.completedFuture(false);
                    }
                    // A version mismatch means that either a revocation request has changed the data, or the znode now
                    // belongs to another participant. Start over to find out which.
                    return cause instanceof BadVersionException
                            ? remove(client, holder)
                            : CompletableFuture.failedFuture(cause);
                });
    }
}
