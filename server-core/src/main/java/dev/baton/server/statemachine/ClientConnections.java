package dev.baton.server.statemachine;

import dev.baton.server.session.Session;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Tracks all client connections, and pauses and closes them. */
final class ClientConnections {
    private final ServerOutbox out;
    private final Map<Long, ClientConnection> byNumber = new LinkedHashMap<>();
    private final Map<Long, ClientConnection> readingPaused = new LinkedHashMap<>();
    private final List<ClientConnection> ended = new ArrayList<>();
    private int inFlightCount;

    ClientConnections(ServerOutbox out) {
        this.out = out;
    }

    void add(ClientConnection connection) {
        byNumber.put(connection.number, connection);
        connection.channel.connection = connection;
    }

    /** Returns the connections in the order in which they were opened. */
    Collection<ClientConnection> all() {
        return Collections.unmodifiableCollection(byNumber.values());
    }

    /**
     * Returns the connections for which {@link ClientConnection#readingPaused} is true, in the order in which the
     * server paused them.
     */
    Collection<ClientConnection> readingPaused() {
        return Collections.unmodifiableCollection(readingPaused.values());
    }

    int count() {
        return byNumber.size();
    }

    /** Returns the number of unanswered requests across all connections. */
    int inFlightCount() {
        return inFlightCount;
    }

    void addInFlight(int change) {
        inFlightCount += change;
    }

    void pause(ClientConnection connection, int reason) {
        if (connection.pauseReasons == 0) {
            out.pause(connection.channel);
        }
        connection.pauseReasons |= reason;
        updateReadingPaused(connection);
    }

    private void updateReadingPaused(ClientConnection connection) {
        if (connection.readingPaused() && !connection.ended()) {
            readingPaused.put(connection.number, connection);
        } else {
            readingPaused.remove(connection.number);
        }
    }

    /** Clears one reason for pausing a connection. Returns whether the connection was paused for that reason. */
    boolean resume(ClientConnection connection, int reason) {
        if ((connection.pauseReasons & reason) == 0) {
            return false;
        }
        connection.pauseReasons &= ~reason;
        updateReadingPaused(connection);
        if (connection.pauseReasons == 0) {
            out.resume(connection.channel);
        }
        return true;
    }

    /**
     * Closes a connection from the server's side, with immediate effect. The connection and its watches stay registered
     * until {@link #sweep()}, because watch events may be in the middle of being delivered.
     */
    void closeNow(ClientConnection connection, CloseReason reason) {
        close(connection, false, reason);
    }

    /** Like {@link #closeNow}, but the replies that are already queued are still sent to the client. */
    void closeAfterFlush(ClientConnection connection, CloseReason reason) {
        close(connection, true, reason);
    }

    private void close(ClientConnection connection, boolean afterFlush, CloseReason reason) {
        if (!connection.ended()) {
            out.close(connection.channel, afterFlush, reason);
            markEnded(connection);
        }
    }

    /** Removes a connection that the client or the network has closed. */
    void lost(ClientConnection connection) {
        if (!connection.ended()) {
            markEnded(connection);
        }
    }

    /** Removes the closed connections. Called at the end of each event. */
    void sweep() {
        if (ended.isEmpty()) {
            return;
        }
        for (ClientConnection connection : ended) {
            connection.closeWatcher();
            byNumber.remove(connection.number);
        }
        ended.clear();
    }

    private void markEnded(ClientConnection connection) {
        connection.state = ClientConnection.State.ENDED;
        connection.channel.connection = null;
        readingPaused.remove(connection.number);
        Session<ClientConnection> session = connection.session;
        ClientConnection owner = session == null ? null : session.connection();
        if (session != null && owner != null && owner.number == connection.number) {
            session.detach();
        }
        addInFlight(-connection.queue.size());
        connection.dropRequests();
        ended.add(connection);
    }
}
