package dev.baton.server.net.admin;

import dev.baton.server.statemachine.Server;
import dev.baton.server.statemachine.ServerEvents;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.storage.StartTimes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Information about the server outside of the state machine. All methods are called on the event loop. */
public interface ServerInfo {
    /**
     * Returns the text after {@code Zookeeper version:}. It has the compatible ZooKeeper version first, then the
     * version of Baton.
     */
    String version();

    /** Returns the number of this member, or 0 for a standalone server. */
    long serverId();

    /**
     * Returns the address and port where this server accepts clients without TLS, for example {@code 0.0.0.0:2181}, or
     * an empty text if it has none.
     */
    String clientAddress();

    /** Returns all options with their values. */
    List<Setting> settings();

    /** Returns the settings that {@code conf} lists, in this order. */
    Map<String, Object> configuration(FileFacts files);

    /** Returns the members with which this server started, if they can change while it runs, or null. */
    @Nullable
    String initialConfiguration();

    /** Returns what the client ports have done since the start. */
    ConnectionTotals connectionTotals();

    /** Returns the times that the disk took to sync the transaction log. */
    ServerView.Summary logSyncTimes();

    /** Returns how long the server took to read its data. */
    StartTimes startTimes();

    /** Returns how late the threads of this process were, as a measure for pauses of the JVM and the machine. */
    ServerView.Summary pauseTimes();

    /** Forgets the times that {@link #logSyncTimes()} summarizes. */
    void resetLogSyncTimes();

    /** Returns the events since the start. */
    EventRecorder events();

    /** Returns the object that moves the leadership. */
    LeaderMoves leaderMoves();

    /** Returns the object that ends sessions. */
    SessionEnds sessionEnds();

    /** Returns the object that takes and restores snapshots. */
    Snapshots snapshots();

    /** Returns the object that reads the history and the backups. */
    StoredData storedData();

    /** Returns the levels of the loggers. */
    LogLevels logLevels();

    /** Reads the facts about files on another thread. Any thread can call this method. */
    CompletableFuture<FileFacts> readFiles();

    /**
     * Closes some connections of clients, which then connect again, perhaps to another member.
     *
     * @param percentage part of all connections, from 0 to 100
     * @return number of closed connections
     */
    int shedConnections(int percentage);

    /** Passes an input to the state machine, for a command of an operator. */
    void submit(Consumer<Server> input);

    /** Passes an event to the listeners of the server. */
    void report(Consumer<ServerEvents> event);
}
