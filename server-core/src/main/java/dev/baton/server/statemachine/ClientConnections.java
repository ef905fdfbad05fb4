package dev.baton.server.statemachine;

import dev.baton.server.session.Session;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** All connections. This class pauses and ends them. */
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
     * Returns the connections that are {@link ClientConnection#readingPaused}, in the order in which the server paused
     * them.
     */
    Collection<ClientConnection> readingPaused() {
        return Collections.unmodifiableCollection(readingPaused.values());
    }

    int count() {
        return byNumber.size();
    }

    /** Returns the number of waiting requests of all connections. */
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
        if (connection.readingPaused()) {
            readingPaused.put(connection.number, connection);
        }
    }

    /** Returns whether the connection was paused for this reason. */
    boolean resume(ClientConnection connection, int reason) {
        if ((connection.pauseReasons & reason) == 0) {
            return false;
        }
        connection.pauseReasons &= ~reason;
        if (!connection.readingPaused()) {
            readingPaused.remove(connection.number);
        }
        if (connection.pauseReasons == 0) {
            out.resume(connection.channel);
        }
        return true;
    }

    /**
     * Ends a connection from the server's side. The end takes effect at once. The connection stays registered with its
     * watches until {@link #sweep()}, since events may be on their way to it.
     */
    void end(ClientConnection connection, boolean afterFlush, CloseReason reason) {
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

    /** Removes the connections that have ended. The server calls this method at the end of each event. */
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
        connection.queue.clear();
        connection.unproposedCount = 0;
        connection.waitingReadBytes = 0;
        ended.add(connection);
    }
}
