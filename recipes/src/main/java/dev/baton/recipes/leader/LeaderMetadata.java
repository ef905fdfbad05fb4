package dev.baton.recipes.leader;

import dev.baton.client.BatonClient;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.internal.CallbackFuture;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The value published by a leader. It is stored in the election's parent znode, whose data Curator clients do not read.
 * Because it outlives the leadership, it identifies the leader that wrote it.
 *
 * @param fencingToken the leader's fencing token
 */
record LeaderMetadata(long fencingToken, String value) {
    private static final String MARK = "#leader=0x";
    private static final int HEX = 16;

    byte[] encode() {
        return (MARK + Long.toHexString(fencingToken) + "\n" + value).getBytes(StandardCharsets.UTF_8);
    }

    /** Decodes the data of the election's znode, or returns empty if it has a different format. */
    static Optional<LeaderMetadata> decode(byte @Nullable [] data) {
        String text = data == null ? "" : new String(data, StandardCharsets.UTF_8);
        int end = text.indexOf('\n');
        if (!text.startsWith(MARK) || end < 0) {
            return Optional.empty();
        }
        try {
            long token = Long.parseUnsignedLong(text.substring(MARK.length(), end), HEX);
            return Optional.of(new LeaderMetadata(token, text.substring(end + 1)));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Reads the latest published value, which may be that of an earlier leader. */
    static CompletableFuture<Optional<LeaderMetadata>> read(BatonClient client, String election) {
        return client.getDataAsync(election)
                .thenApply(node -> decode(node.data()))
                .exceptionally(error -> {
                    Throwable cause = CallbackFuture.unwrapped(error);
                    if (cause instanceof NoNodeException) {
                        return Optional.empty();
                    }
                    throw new CompletionException(cause);
                });
    }

    /** Attaches the value to the participant if that participant published it. */
    static Participant addTo(Participant participant, Optional<LeaderMetadata> published) {
        return participant.withValue(published
                .filter(one -> one.fencingToken() == participant.fencingToken())
                .map(LeaderMetadata::value));
    }
}
