package dev.baton.server.admin;

import dev.baton.server.admin.contract.Sessions;
import dev.baton.server.admin.contract.Sessions.Session;
import dev.baton.server.admin.contract.TextFormat;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.stats.ConnectionStats;
import dev.baton.server.stats.ExpiryBucket;
import dev.baton.server.stats.ServerStats;
import dev.baton.server.stats.SessionEphemerals;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The {@code dump} and {@code sessions} commands, which list sessions. */
final class SessionCommands {
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("EEE MMM dd HH:mm:ss zzz yyyy", Locale.ENGLISH);

    private SessionCommands() {}

    /**
     * The sessions by expiry, the ephemeral znodes by session, and the connections.
     *
     * @param elsewhere the sessions whose expiry this member does not know, because their clients use other members
     */
    record Dump(
            List<ExpiryBucket> buckets,
            List<Long> elsewhere,
            List<SessionEphemerals> ephemerals,
            List<ConnectionStats> connections) {}

    static Dump dump(AdminContext context) {
        ServerView view = context.view();
        ServerStats stats = view.serverStats();
        int sessions = Math.max(stats.sessionCount(), view.globalSessionCount() + stats.localSessionCount());
        context.requireFew(sessions + stats.ephemeralCount(), "sessions and ephemeral znodes");
        AdminContext.requireSmall(view.ephemeralPathBytes(), "paths of the ephemeral znodes");
        return new Dump(view.sessions(), view.sessionsElsewhere(), view.ephemerals(), view.connections());
    }

    static JsonObject dumpJson(Dump dump) {
        JsonObject expiries = new JsonObject();
        dump.buckets().forEach(bucket -> expiries.with(Long.toString(bucket.expiresAtMillis()), bucket.sessionIds()));
        JsonObject paths = new JsonObject();
        dump.ephemerals().forEach(session -> paths.with(Long.toString(session.sessionId()), session.paths()));
        return new JsonObject()
                .with("expiry_time_to_session_ids", expiries)
                .with("session_id_to_ephemeral_paths", paths);
    }

    static String dumpText(Dump dump) {
        StringBuilder out = new StringBuilder();
        sessions(dump.buckets(), out);
        ephemerals(dump.ephemerals(), out);
        connections(dump.buckets(), dump.connections(), out);
        return out.toString();
    }

    private static void sessions(List<ExpiryBucket> buckets, StringBuilder out) {
        int count = buckets.stream().mapToInt(b -> b.sessionIds().size()).sum();
        // The headings of the dump match Apache ZooKeeper's output.
        out.append("SessionTracker dump:\nSession Sets (")
                .append(buckets.size())
                .append(")/(")
                .append(count)
                .append("):\n");
        for (ExpiryBucket bucket : buckets) {
            expiry(bucket.sessionIds().size(), bucket, out);
            bucket.sessionIds()
                    .forEach(id -> out.append('\t').append(TextFormat.hex(id)).append('\n'));
        }
    }

    private static void expiry(int count, ExpiryBucket bucket, StringBuilder out) {
        String date = DATE.format(Instant.ofEpochMilli(bucket.expiresAtMillis()).atZone(ZoneId.systemDefault()));
        out.append(count).append(" expire at ").append(date).append(":\n");
    }

    private static void ephemerals(List<SessionEphemerals> sessions, StringBuilder out) {
        out.append("ephemeral nodes dump:\nSessions with Ephemerals (")
                .append(sessions.size())
                .append("):\n");
        for (SessionEphemerals session : sessions) {
            out.append(TextFormat.hex(session.sessionId())).append(":\n");
            session.paths().forEach(path -> out.append('\t').append(path).append('\n'));
        }
    }

    private static void connections(List<ExpiryBucket> buckets, List<ConnectionStats> connections, StringBuilder out) {
        Map<Long, ConnectionStats> bySession = bySession(connections);
        out.append("Connections dump:\nConnections Sets (")
                .append(buckets.size())
                .append(")/(")
                .append(connections.size())
                .append("):\n");
        for (ExpiryBucket bucket : buckets) {
            List<Long> connected =
                    bucket.sessionIds().stream().filter(bySession::containsKey).toList();
            expiry(connected.size(), bucket, out);
            for (Long id : connected) {
                ConnectionStats connection = bySession.get(id);
                if (connection != null) {
                    out.append("\tip: ")
                            .append(connection.client())
                            .append(" sessionId: ")
                            .append(TextFormat.hex(id))
                            .append('\n');
                }
            }
        }
    }

    private static Map<Long, ConnectionStats> bySession(List<ConnectionStats> connections) {
        Map<Long, ConnectionStats> bySession = new HashMap<>();
        connections.forEach(c -> bySession.put(c.sessionId(), c));
        return bySession;
    }

    /** Returns all sessions of the ensemble, with the connections of this member's own clients. */
    static JsonObject list(Dump dump) {
        Map<Long, ConnectionStats> connections = bySession(dump.connections());
        Map<Long, Integer> ephemerals = new HashMap<>();
        dump.ephemerals()
                .forEach(session ->
                        ephemerals.put(session.sessionId(), session.paths().size()));
        List<Session> sessions = new ArrayList<>();
        for (ExpiryBucket bucket : dump.buckets()) {
            for (Long id : bucket.sessionIds()) {
                sessions.add(
                        session(id, ephemerals.getOrDefault(id, 0), bucket.expiresAtMillis(), connections.get(id)));
            }
        }
        dump.elsewhere().forEach(id -> sessions.add(session(id, ephemerals.getOrDefault(id, 0), null, null)));
        return JsonObject.of(new Sessions(sessions, null));
    }

    private static Session session(
            long id, int ephemerals, @Nullable Long expiry, @Nullable ConnectionStats connection) {
        return connection == null
                ? new Session(TextFormat.hex(id), ephemerals, expiry, null, null, null, null, null, null, null)
                : new Session(
                        TextFormat.hex(id),
                        ephemerals,
                        expiry,
                        null,
                        connection.client().toString().substring(1),
                        connection.establishedMillis(),
                        (long) connection.timeoutMillis(),
                        connection.lastOperation(),
                        TextFormat.mean(connection.latency().avgMillis()),
                        connection.latency().maxMillis());
    }
}
