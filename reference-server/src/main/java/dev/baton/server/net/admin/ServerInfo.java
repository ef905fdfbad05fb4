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

    /** Returns this member's server ID, or 0 for a standalone server. */
    long serverId();

    /**
     * Returns the address and port where this server accepts clients without TLS, for example {@code 0.0.0.0:2181}, or
     * an empty string if it has none.
     */
    String clientAddress();

    /** Returns all options with their values. */
    List<Setting> settings();

    /** Returns the settings that {@code conf} lists, in this order. */
    Map<String, Object> configuration(FileFacts files);

    /** Returns the members with which this server started, if they can change while it runs, or null. */
    @Nullable
    String initialConfiguration();

    /** Returns the client port counters since startup. */
    ConnectionTotals connectionTotals();

    /** Returns the fsync latencies of the transaction log. */
    ServerView.Summary logSyncTimes();

    /** Returns how long the server took to read its data. */
    StartTimes startTimes();

    /** Returns the scheduling delays in this process, as a measure of JVM and machine pauses. */
    ServerView.Summary pauseTimes();

    /** Resets {@link #logSyncTimes()}. */
    void resetLogSyncTimes();

    /** Returns the events since the start. */
    EventRecorder events();

    /** Returns the object that moves the leadership. */
    LeaderMoves leaderMoves();

    /** Returns the object that relays commands to other members. */
    MemberRelay relay();

    /** Returns the object that expires sessions. */
    SessionEnds sessionEnds();

    /** Returns the object that takes and restores snapshots. */
    Snapshots snapshots();

    /** Returns the object that reads the history and the backups. */
    StoredData storedData();

    /** Returns the levels of the loggers. */
    LogLevels logLevels();

    /** Reads the file statistics on another thread. Any thread can call this method. */
    CompletableFuture<FileFacts> readFiles();

    /**
     * Closes some client connections. The clients then reconnect, possibly to another member.
     *
     * @param percentage share of all connections, from 0 to 100
     * @return number of closed connections
     */
    int shedConnections(int percentage);

    /** Passes an input to the state machine, for a command of an operator. */
    void submit(Consumer<Server> input);

    /** Passes an event to the listeners of the server. */
    void report(Consumer<ServerEvents> event);
}
