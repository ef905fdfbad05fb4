package dev.baton.recipes.leader;

import dev.baton.data.InternalApi;
import dev.baton.recipes.internal.contention.ParticipantInspector;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A participant in a leader election, as recorded in the ensemble.
 *
 * @param id the id from its {@link LeaderOptions}; empty if it has none, or after a revocation request
 * @param participantPath the path of its znode
 * @param fencingToken the zxid that created its znode, which is its fencing token while it leads
 * @param sessionId the session that owns its znode
 * @param value the value it published as leader (see {@link Leadership#publish}); empty for other participants
 */
public record Participant(
        String id, String participantPath, long fencingToken, long sessionId, Optional<String> value) {
    @InternalApi
    public Participant {}

    static Participant of(String path, byte[] data, long token, long sessionId) {
        String id = ParticipantInspector.isRevocationRequested(data) ? "" : new String(data, StandardCharsets.UTF_8);
        return new Participant(id, path, token, sessionId, Optional.empty());
    }

    Participant withValue(Optional<String> newValue) {
        return new Participant(id, participantPath, fencingToken, sessionId, newValue);
    }
}
