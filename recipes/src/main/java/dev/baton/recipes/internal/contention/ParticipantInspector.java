package dev.baton.recipes.internal.contention;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.Stat;
import dev.baton.recipes.internal.node.Batches;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.recipes.internal.statemachine.QueuePosition;
import dev.baton.wire.path.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Lists the participants under a znode and sends them revocation requests, without becoming a participant itself. */
public final class ParticipantInspector {
    /** The data that Curator clients write to a znode to ask its owner to release it. */
    private static final String REVOKE = "__REVOKE__";

    /**
     * The suffix that Baton appends to request revocation, which keeps the owner's data readable. It cannot occur in
     * the owner's values, since they contain no spaces.
     */
    private static final String REVOCATION_SUFFIX = " asked=" + REVOKE;

    private ParticipantInspector() {}

    /**
     * Lists the participants in order. Those that leave during the call may be missing. The result is empty if the
     * parent does not exist.
     */
    public static <T> CompletableFuture<List<T>> listAsync(
            BatonClient client, String parent, BiFunction<String, NodeData, T> participant) {
        return namesInOrder(client, parent)
                .thenCompose(names -> Batches.readChildren(client, parent, names, participant.andThen(Optional::of)));
    }

    private static CompletableFuture<List<String>> namesInOrder(BatonClient client, String parent) {
        return client.getChildrenAsync(parent)
                .thenApply(children -> QueuePosition.inOrder(AdmissionRule.participants(children.names())))
                .exceptionally(ParticipantInspector::noneIfMissing);
    }

    private static List<String> noneIfMissing(Throwable error) {
        Throwable cause = CallbackFuture.unwrapped(error);
        if (cause instanceof NoNodeException) {
            return List.of();
        }
        throw cause instanceof RuntimeException known ? known : new CompletionException(cause);
    }

    /**
     * Asks the first participant to release its znode. If that participant leaves before the request arrives, its
     * successor receives the request. Each listing follows a sync, because the caller may know of a participant that
     * the connected server has not seen yet.
     *
     * @param ask sends the request; it fails with {@link NoNodeException} if the participant has left
     * @return the participant that received the request, or empty if there is none
     */
    public static <T> CompletableFuture<Optional<T>> revokeFirstAsync(
            BatonClient client,
            String parent,
            BiFunction<String, NodeData, T> participant,
            Function<T, CompletableFuture<?>> ask) {
        return RecipeContext.of(client)
                .quorumSync(parent)
                .thenCompose(synced -> namesInOrder(client, parent))
                .thenCompose(names -> names.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.<T>empty())
                        : ask(client, ZnodePath.child(parent, names.get(0)), participant, ask))
                .exceptionallyCompose(error -> CallbackFuture.unwrapped(error) instanceof NoNodeException
                        ? revokeFirstAsync(client, parent, participant, ask)
                        : CompletableFuture.failedFuture(error));
    }

    private static <T> CompletableFuture<Optional<T>> ask(
            BatonClient client,
            String path,
            BiFunction<String, NodeData, T> participant,
            Function<T, CompletableFuture<?>> ask) {
        return client.getDataAsync(path).thenCompose(node -> {
            T first = participant.apply(path, node);
            return ask.apply(first).thenApply(done -> Optional.of(first));
        });
    }

    /** Requests revocation by overwriting the znode's data. */
    public static CompletableFuture<Stat> requestRevocationAsync(BatonClient client, String path) {
        return client.setDataAsync(path, REVOKE.getBytes(StandardCharsets.US_ASCII));
    }

    /**
     * Asks a Baton client to give up its znode, by appending a revocation marker to the znode's data.
     *
     * @param record the znode's data, with no earlier revocation marker and no spaces in its values
     */
    public static CompletableFuture<Stat> requestRevocationAsync(BatonClient client, String path, byte[] record) {
        String asked = new String(record, StandardCharsets.UTF_8) + REVOCATION_SUFFIX;
        return client.setDataAsync(path, asked.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns whether a znode's data contains a revocation request. */
    public static boolean isRevocationRequested(byte @Nullable [] data) {
        if (data == null) {
            return false;
        }
        String text = new String(data, StandardCharsets.UTF_8);
        return text.equals(REVOKE) || text.endsWith(REVOCATION_SUFFIX);
    }
}
