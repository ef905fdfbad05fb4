package dev.baton.client;

import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateReason;
import dev.baton.client.transport.Timeline;
import dev.baton.data.InternalApi;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * A client's connection state and recent events, for troubleshooting. {@link #toString()} formats them as a timeline.
 *
 * @param state the current state
 * @param since when the state last changed
 * @param reason the reason for the last change
 * @param detail a human-readable description of that reason
 * @param sessionId the session id, or 0 if there is no session
 * @param requestedTimeout the session timeout that the client requests
 * @param negotiatedTimeout the session timeout that the server granted, or the requested one if there is no session
 * @param lastZxid the highest zxid that the client has seen in this session
 * @param timeline the last 128 connection attempts, state changes and failures, oldest first; error replies from the
 *     server are not included
 */
public record ConnectionDiagnostics(
        ConnectionState state,
        Instant since,
        ConnectionStateReason reason,
        String detail,
        long sessionId,
        Duration requestedTimeout,
        Duration negotiatedTimeout,
        long lastZxid,
        List<Entry> timeline) {
    /** One event in the timeline. */
    public record Entry(Instant time, String event) {
        @InternalApi
        public Entry {}
    }

    @InternalApi
    public ConnectionDiagnostics {
        timeline = List.copyOf(timeline);
    }

    static ConnectionDiagnostics of(BatonClient client, Duration requestedTimeout, Timeline timeline) {
        Timeline.TimedChange last = timeline.lastChange();
        return new ConnectionDiagnostics(
                client.state(),
                last.at(),
                last.change().reason(),
                last.change().detail(),
                client.sessionId(),
                requestedTimeout,
                client.sessionTimeout(),
                client.lastZxid(),
                timeline.entries().stream()
                        .map(entry -> new Entry(entry.at(), entry.what()))
                        .toList());
    }

    /** Describes the most recent event, for example a server's address and why connecting to it failed. */
    public String lastEvent() {
        return timeline.isEmpty()
                ? "no connection attempt yet"
                : timeline.get(timeline.size() - 1).event();
    }

    @Override
    public String toString() {
        StringBuilder text =
                new StringBuilder("state " + state + ", session 0x" + Long.toHexString(sessionId) + ", session timeout "
                        + negotiatedTimeout.toMillis() + " ms (requested " + requestedTimeout.toMillis()
                        + " ms), last zxid 0x" + Long.toHexString(lastZxid));
        for (Entry entry : timeline) {
            text.append('\n').append(entry.time()).append("  ").append(entry.event());
        }
        return text.toString();
    }
}
