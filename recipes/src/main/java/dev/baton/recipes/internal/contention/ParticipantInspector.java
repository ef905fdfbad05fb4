package dev.baton.recipes.internal.contention;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.data.Stat;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.recipes.internal.statemachine.QueuePosition;
import dev.baton.wire.path.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the participants below a node from outside, and asks them to release their nodes. */
public final class ParticipantInspector {
    /** The data with which Curator's clients ask the owner of a node to release it. */
    private static final String REVOKE = "__REVOKE__";

    /**
     * The suffix with which Baton asks the owner, whose data stay readable. It cannot be part of the owner's values,
     * since they contain no blanks.
     */
    private static final String ASKED = " asked=" + REVOKE;

    private ParticipantInspector() {}

    /**
     * Lists the participants in their order. Participants that leave meanwhile can be missing. The result is empty if
     * the parent does not exist.
     */
    public static <T> CompletableFuture<List<T>> listAsync(
            BatonClient client, String parent, BiFunction<String, NodeData, T> participant) {
        return namesInOrder(client, parent).thenCompose(names -> readAll(client, parent, names, participant));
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

    private static <T> CompletableFuture<List<T>> readAll(
            BatonClient client, String parent, List<String> names, BiFunction<String, NodeData, T> participant) {
        List<CompletableFuture<Optional<T>>> reads = new ArrayList<>(names.size());
        for (String name : names) {
            String path = ZnodePath.child(parent, name);
            reads.add(client.getDataAsync(path)
                    .thenApply(node -> Optional.of(participant.apply(path, node)))
                    .exceptionally(error -> {
                        noneIfMissing(error);
                        return Optional.empty();
                    }));
        }
        return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
                .thenApply(done ->
                        reads.stream().flatMap(read -> read.join().stream()).toList());
    }

    /**
     * Asks the first participant to release its node. If it leaves before the request arrives, its successor receives
     * the request. A sync precedes each reading, because the caller can know a participant that the connected server
     * does not know yet.
     *
     * @param ask sends the request; it fails with {@link NoNodeException} if the participant has left
     * @return the participant that received the request, or empty if there is none
     */
    public static <T> CompletableFuture<Optional<T>> askFirstAsync(
            BatonClient client,
            String parent,
            BiFunction<String, NodeData, T> participant,
            Function<T, CompletableFuture<?>> ask) {
        return client.syncAsync(parent)
                .thenCompose(synced -> namesInOrder(client, parent))
                .thenCompose(names -> names.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.<T>empty())
                        : ask(client, ZnodePath.child(parent, names.get(0)), participant, ask))
                .exceptionallyCompose(error -> CallbackFuture.unwrapped(error) instanceof NoNodeException
                        ? askFirstAsync(client, parent, participant, ask)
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

    /** Asks the owner of a node to release it, and replaces the data of the node. */
    public static CompletableFuture<Stat> requestRevocationAsync(BatonClient client, String path) {
        return client.setDataAsync(path, REVOKE.getBytes(StandardCharsets.US_ASCII));
    }

    /**
     * Asks a client of Baton to release its node, and keeps the data of the node.
     *
     * @param record the data without an earlier request, and without blanks in values
     */
    public static CompletableFuture<Stat> requestRevocationAsync(BatonClient client, String path, byte[] record) {
        String asked = new String(record, StandardCharsets.UTF_8) + ASKED;
        return client.setDataAsync(path, asked.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns whether the data of a node contain a request to its owner. */
    public static boolean isAsked(byte @Nullable [] data) {
        if (data == null) {
            return false;
        }
        String text = new String(data, StandardCharsets.UTF_8);
        return text.equals(REVOKE) || text.endsWith(ASKED);
    }
}
