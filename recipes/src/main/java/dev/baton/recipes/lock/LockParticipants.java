package dev.baton.recipes.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.DeleteOptions;
import dev.baton.client.error.BadVersionException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.data.Stat;
import dev.baton.recipes.internal.contention.ParticipantInspector;
import dev.baton.recipes.internal.node.RecipeUtils;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Reads and changes the participants of a lock from outside. */
final class LockParticipants {
    private LockParticipants() {}

    /** Lists the participants in their order. Participants that leave meanwhile can be missing. */
    static CompletableFuture<List<LockParticipant>> list(BatonClient client, String parent) {
        return RecipeUtils.unwrapFailures(ParticipantInspector.listAsync(client, parent, LockParticipant::of));
    }

    /**
     * Asks the first participant to release the lock or its permit. Completes with the participant that received the
     * request, or empty if there is none.
     */
    static CompletableFuture<Optional<LockParticipant>> revokeFirst(BatonClient client, String parent) {
        return ParticipantInspector.askFirstAsync(
                client, parent, LockParticipant::of, holder -> revoke(client, holder));
    }

    /** Asks a participant to release the lock. The znode keeps the owner, unless the client is of another kind. */
    static CompletableFuture<LockParticipant> revoke(BatonClient client, LockParticipant holder) {
        CompletableFuture<Stat> asked = holder.owner()
                .map(owner -> ParticipantInspector.requestRevocationAsync(client, holder.path(), owner.encode()))
                .orElseGet(() -> ParticipantInspector.requestRevocationAsync(client, holder.path()));
        return RecipeUtils.unwrapFailures(asked.thenApply(stat -> holder));
    }

    /**
     * Deletes the znode of a participant if it is still the one with this token. The result is false if it does not
     * exist.
     */
    static CompletableFuture<Boolean> remove(BatonClient client, LockParticipant holder) {
        return client.existsAsync(holder.path())
                .thenCompose(found -> found.filter(stat -> stat.czxid() == holder.fencingToken())
                        .map(stat -> delete(client, holder, stat.version()))
                        .orElse(CompletableFuture.completedFuture(false)));
    }

    /**
     * Deletes the znode with the version that was read together with the token. Baton's and Curator's names are used
     * once. If another client creates a znode of the same name, the version protects it.
     */
    private static CompletableFuture<Boolean> delete(BatonClient client, LockParticipant holder, int version) {
        return client.deleteAsync(holder.path(), DeleteOptions.DEFAULT.withVersion(version))
                .thenApply(done -> true)
                .exceptionallyCompose(error -> {
                    Throwable cause = CallbackFuture.unwrapped(error);
                    if (cause instanceof NoNodeException) {
                        return CompletableFuture.completedFuture(false);
                    }
                    // another client has asked for the lock meanwhile, or it is another participant's znode
                    return cause instanceof BadVersionException
                            ? remove(client, holder)
                            : CompletableFuture.failedFuture(cause);
                });
    }
}
