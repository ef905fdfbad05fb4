package dev.baton.server.admin;

import dev.baton.server.admin.contract.TextFormat;
import dev.baton.server.stats.ConnectionStats;
import java.util.List;

/** Lists client connections for {@code connections}, {@code cons}, and part of {@code stats}. */
final class ConnectionCommands {
    private ConnectionCommands() {}

    static List<ConnectionStats> list(AdminContext context) {
        context.requireFew(context.view().serverStats().connectionCount(), "connections");
        return context.view().connections();
    }

    static JsonObject json(List<ConnectionStats> connections) {
        return json(connections, true);
    }

    /** @param sessions whether to include each connection's session in the result */
    static JsonObject json(List<ConnectionStats> connections, boolean sessions) {
        return new JsonObject()
                .with("connections", members(connections, false, sessions))
                .with("secure_connections", members(connections, true, sessions));
    }

    private static List<JsonObject> members(List<ConnectionStats> connections, boolean encrypted, boolean sessions) {
        return connections.stream()
                .filter(c -> c.encrypted() == encrypted)
                .map(c -> sessions && c.sessionId() != 0 ? withSession(c) : withoutSession(c))
                .toList();
    }

    private static JsonObject withoutSession(ConnectionStats c) {
        return new JsonObject()
                .with("remote_socket_address", c.client().toString().substring(1))
                .with("interest_ops", 1)
                .with("outstanding_requests", c.queuedCount())
                .with("packets_received", c.receivedCount())
                .with("packets_sent", c.sentCount());
    }

    private static JsonObject withSession(ConnectionStats c) {
        return withoutSession(c)
                .with("session_id", c.sessionId())
                .with("last_operation", c.lastOperation())
                .with("established", c.establishedMillis())
                .with("session_timeout", c.timeoutMillis())
                .with("last_cxid", c.lastXid())
                .with("last_zxid", c.lastZxid())
                .with("last_response_time", c.lastResponseMillis())
                .with("last_latency", c.lastLatencyMillis())
                .with("min_latency", c.latency().minMillis())
                .with("avg_latency", Math.round(c.latency().avgMillis()))
                .with("max_latency", c.latency().maxMillis());
    }

    /** Closes a percentage of the client connections, as given by the {@code percentage} parameter. */
    static JsonObject shed(AdminContext context) {
        String text = context.parameter("percentage");
        if (text == null || !text.matches("\\d{1,2}|100")) {
            throw AdminException.badRequest(
                    "Parameter percentage: '" + text + "' is invalid. Expected an integer from 0 to 100.");
        }
        return new JsonObject().with("connections_shed", context.info().shedConnections(Integer.parseInt(text)));
    }

    static String text(List<ConnectionStats> connections) {
        StringBuilder out = new StringBuilder();
        for (ConnectionStats c : connections) {
            out.append(shortText(c))
                    .append(c.sessionId() == 0 ? "" : sessionText(c))
                    .append(")\n");
        }
        return out.append('\n').toString();
    }

    /**
     * Returns the first part of a connection's line, without the session. The number in brackets is 1 if the server is
     * reading from the connection.
     */
    static String shortText(ConnectionStats c) {
        return " " + c.client() + "[1](queued=" + c.queuedCount() + ",recved=" + c.receivedCount() + ",sent="
                + c.sentCount();
    }

    private static String sessionText(ConnectionStats c) {
        return ",sid=" + TextFormat.hex(c.sessionId())
                + ",lop=" + c.lastOperation()
                + ",est=" + c.establishedMillis()
                + ",to=" + c.timeoutMillis()
                + ",lcxid=" + TextFormat.hex(c.lastXid())
                + ",lzxid=" + TextFormat.hex(c.lastZxid())
                + ",lresp=" + c.lastResponseMillis()
                + ",llat=" + c.lastLatencyMillis()
                + ",minlat=" + c.latency().minMillis()
                + ",avglat=" + Math.round(c.latency().avgMillis())
                + ",maxlat=" + c.latency().maxMillis();
    }
}
