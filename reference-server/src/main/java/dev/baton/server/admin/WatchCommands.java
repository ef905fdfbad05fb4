package dev.baton.server.admin;

import dev.baton.server.admin.contract.TextFormat;
import dev.baton.server.stats.PathWatchers;
import dev.baton.server.stats.SessionWatches;
import dev.baton.server.stats.WatchSummary;
import java.util.List;

/** The {@code watch_summary}, {@code watches} and {@code watches_by_path} commands, which list watches. */
final class WatchCommands {
    private WatchCommands() {}

    static JsonObject summaryJson(WatchSummary summary) {
        return new JsonObject()
                .with("num_connections", summary.connectionCount())
                .with("num_paths", summary.pathCount())
                .with("num_total_watches", summary.watchCount());
    }

    static String summaryText(WatchSummary summary) {
        // Matches the output of Apache ZooKeeper's wchs.
        return summary.connectionCount() + " connections watching " + summary.pathCount() + " paths\nTotal watches:"
                + summary.watchCount() + "\n";
    }

    static List<SessionWatches> bySession(AdminContext context) {
        requireFew(context);
        return context.view().watchesBySession();
    }

    static JsonObject bySessionJson(List<SessionWatches> sessions) {
        JsonObject paths = new JsonObject();
        sessions.forEach(session -> paths.with(Long.toString(session.sessionId()), session.paths()));
        return new JsonObject().with("session_id_to_watched_paths", paths);
    }

    static String bySessionText(List<SessionWatches> sessions) {
        StringBuilder out = new StringBuilder();
        for (SessionWatches session : sessions) {
            out.append(TextFormat.hex(session.sessionId())).append('\n');
            session.paths().forEach(path -> out.append('\t').append(path).append('\n'));
        }
        return out.append('\n').toString();
    }

    static List<PathWatchers> byPath(AdminContext context) {
        requireFew(context);
        return context.view().watchesByPath();
    }

    static JsonObject byPathJson(List<PathWatchers> paths) {
        JsonObject sessions = new JsonObject();
        paths.forEach(watched -> sessions.with(watched.path(), watched.sessionIds()));
        return new JsonObject().with("path_to_session_ids", sessions);
    }

    static String byPathText(List<PathWatchers> paths) {
        StringBuilder out = new StringBuilder();
        for (PathWatchers watched : paths) {
            out.append(watched.path()).append('\n');
            watched.sessionIds()
                    .forEach(id -> out.append('\t').append(TextFormat.hex(id)).append('\n'));
        }
        return out.append('\n').toString();
    }

    private static void requireFew(AdminContext context) {
        context.requireFew(context.view().serverStats().watchCount(), "watches");
        AdminContext.requireSmall(context.view().watchBytes(), "watches");
    }
}
