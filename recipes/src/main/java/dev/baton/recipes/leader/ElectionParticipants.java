package dev.baton.recipes.leader;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.recipes.internal.contention.ParticipantInspector;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Reads the participants of an election, and asks leaders to resign. */
final class ElectionParticipants {
    private static final byte[] NOTHING = {};

    private ElectionParticipants() {}

    /** Lists the participants in order, starting with the leader and its published value. */
    static CompletableFuture<List<Participant>> listWithValues(BatonClient client, String parent) {
        return ParticipantInspector.listAsync(client, parent, ElectionParticipants::participantOf)
                .thenCombine(
                        LeaderMetadata.read(client, parent),
                        (all, published) -> all.stream()
                                .map(one -> LeaderMetadata.addTo(one, published))
                                .toList());
    }

    static Participant participantOf(String path, NodeData node) {
        byte[] data = node.data();
        return Participant.of(
                path,
                data == null ? NOTHING : data,
                node.stat().czxid(),
                node.stat().ephemeralOwner());
    }

    /**
     * Asks the leader to resign. Completes with the leader that received the request, or empty if there is none.
     */
    static CompletableFuture<Optional<Participant>> askLeader(BatonClient client, String parent) {
        return ParticipantInspector.revokeFirstAsync(
                client,
                parent,
                ElectionParticipants::participantOf,
                leader -> ParticipantInspector.requestRevocationAsync(client, leader.participantPath()));
    }
}
