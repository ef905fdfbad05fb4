package dev.baton.server.admin;

import dev.baton.server.admin.contract.TextFormat;
import dev.baton.server.stats.ConnectionStats;
import dev.baton.server.stats.Counter;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.stats.ServerStats;
import dev.baton.server.stats.Sizes;
import java.util.List;

/** The {@code server_stats} and {@code stats} commands, which report the server's summary statistics. */
final class StatsCommands {
    private StatsCommands() {}

    /**
     * The server's statistics.
     *
     * @param connections the per-connection statistics; empty for {@code server_stats}
     */
    record Report(
            String version,
            String mode,
            boolean leads,
            ServerStats stats,
            long slowSyncCount,
            FileFacts files,
            String waiting,
            String dataProblem,
            String conditions,
            List<ConnectionStats> connections) {}

    static Report withoutConnections(AdminContext context) {
        return report(context, List.of());
    }

    static Report withConnections(AdminContext context) {
        context.requireServing();
        return report(context, ConnectionCommands.list(context));
    }

    private static Report report(AdminContext context, List<ConnectionStats> connections) {
        context.requireServing();
        return new Report(
                context.info().version(),
                context.mode(),
                context.view().ensemble().mode() == ServerMode.LEADER,
                context.view().serverStats(),
                context.info().events().slowSyncCount(),
                context.files(),
                context.waiting(),
                context.dataProblem(),
                HealthCommands.lines(context.view()),
                connections);
    }

    static JsonObject jsonWithConnections(Report report) {
        return json(report).withAll(ConnectionCommands.json(report.connections(), false));
    }

    static JsonObject json(Report report) {
        JsonObject replies = sizes(report.stats().replyBytes());
        JsonObject json = new JsonObject()
                .with("version", report.version())
                .with("read_only", report.mode().equals("read-only"))
                .with("server_stats", figures(report, replies))
                .with("client_response", replies);
        if (report.leads()) {
            json.with("proposal_stats", sizes(report.stats().proposalBytes()));
        }
        return json.with("node_count", Monitor.znodeCount(report.stats()));
    }

    private static JsonObject figures(Report report, JsonObject replies) {
        ServerStats stats = report.stats();
        return new JsonObject()
                .with("packets_sent", stats.sentCount())
                .with("packets_received", stats.receivedCount())
                .with("fsync_threshold_exceed_count", report.slowSyncCount())
                .with("client_response_stats", replies)
                .with("provider_null", false)
                .with("server_state", report.mode())
                .with("uptime", stats.uptimeMillis())
                .with("outstanding_requests", stats.outstandingCount())
                .with("min_latency", stats.latency().minMillis())
                .with("avg_latency", TextFormat.mean(stats.latency().avgMillis()))
                .with("max_latency", stats.latency().maxMillis())
                .with("data_dir_size", report.files().snapshotDirBytes())
                .with("log_dir_size", report.files().logDirBytes())
                .with("last_processed_zxid", stats.lastZxid())
                .with("num_alive_client_connections", stats.connectionCount())
                .with("auth_failed_count", stats.counters().get(Counter.AUTH_FAILURES));
    }

    private static JsonObject sizes(Sizes sizes) {
        return new JsonObject()
                .with("last_buffer_size", sizes.last())
                .with("min_buffer_size", sizes.min())
                .with("max_buffer_size", sizes.max());
    }

    static String text(Report report) {
        return version(report) + figuresText(report) + report.waiting() + report.dataProblem() + report.conditions();
    }

    static String textWithConnections(Report report) {
        StringBuilder out = new StringBuilder(version(report)).append("Clients:\n");
        report.connections()
                .forEach(c -> out.append(ConnectionCommands.shortText(c)).append(")\n"));
        return out.append('\n').append(figuresText(report)).toString();
    }

    private static String version(Report report) {
        return "Zookeeper version: " + report.version() + "\n";
    }

    private static String figuresText(Report report) {
        ServerStats stats = report.stats();
        Sizes proposals = stats.proposalBytes();
        return "Latency min/avg/max: " + stats.latency().minMillis() + "/"
                + TextFormat.mean(stats.latency().avgMillis()) + "/"
                + stats.latency().maxMillis()
                + "\nReceived: " + stats.receivedCount()
                + "\nSent: " + stats.sentCount()
                + "\nConnections: " + stats.connectionCount()
                + "\nOutstanding: " + stats.outstandingCount()
                + "\nZxid: " + TextFormat.hex(stats.lastZxid())
                + "\nMode: " + report.mode()
                + "\nNode count: " + Monitor.znodeCount(stats) + "\n"
                + (report.leads()
                        ? "Proposal sizes last/min/max: " + proposals.last() + "/" + proposals.min() + "/"
                                + proposals.max() + "\n"
                        : "");
    }
}
