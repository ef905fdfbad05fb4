package dev.baton.server.admin;

import dev.baton.server.admin.contract.Settings.Setting;
import dev.baton.server.monitoring.ServerEvents;
import dev.baton.server.statemachine.Server;
import dev.baton.server.stats.Summary;
import dev.baton.server.storage.StartTimes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Information about the server outside of the state machine. All methods are called on the event loop. */
public interface ServerInfo {
    /**
     * Returns the text that follows {@code Zookeeper version:}, which is the compatible ZooKeeper version followed by
     * Baton's own.
     */
    String version();

    /** Returns this member's server ID, or 0 for a standalone server. */
    long serverId();

    /**
     * Returns the address and port where this server accepts clients without TLS, for example {@code 0.0.0.0:2181}, or
     * an empty string if it has none.
     */
    String clientAddress();

    /** Returns whether a client on another machine can connect only with a trusted certificate. */
    boolean requiresClientCertificates();

    /** Returns the member list in this server's own file; empty for a standalone server. */
    String fileConfiguration();

    /** Returns all options with their values. */
    List<Setting> settings();

    /** Returns the settings that {@code conf} lists, in display order. */
    Map<String, Object> configuration(FileFacts files);

    /** Returns the member list that this server started with, or null if the membership cannot change at runtime. */
    @Nullable
    String initialConfiguration();

    /** Returns the client port counters since startup. */
    ConnectionTotals connectionTotals();

    /** Returns the bytes that network buffers take outside the heap. */
    long directMemoryBytes();

    /** Returns the fsync latencies of the transaction log. */
    Summary logSyncTimes();

    /** Returns how long the server took to load its data at startup. */
    StartTimes startTimes();

    /** Returns the scheduling delays in this process, as a measure of JVM and machine pauses. */
    Summary pauseTimes();

    /** Resets {@link #logSyncTimes()}. */
    void resetLogSyncTimes();

    /** Returns the recorder of the server events since startup. */
    EventRecorder events();

    /** Returns the handler for leadership transfers. */
    LeaderMoves leaderMoves();

    /** Returns the relay that forwards commands to other members. */
    MemberRelay relay();

    /** Returns the handler for operator requests to expire sessions. */
    SessionEnds sessionEnds();

    /** Returns the handler for taking and restoring snapshots. */
    Snapshots snapshots();

    /** Returns the reader for znode histories and backups. */
    StoredData storedData();

    /** Returns the handler for temporary log level changes. */
    LogLevels logLevels();

    /** Reads the file statistics on another thread. Any thread can call this method. */
    CompletableFuture<FileFacts> readFiles();

    /**
     * Closes some client connections. The clients then reconnect, possibly to another member.
     *
     * @param percentage the percentage of connections to close, from 0 to 100
     * @return the number of connections closed
     */
    int shedConnections(int percentage);

    /** Submits an input to the state machine on behalf of an operator command. */
    void submit(Consumer<Server> input);

    /** Reports an event to the server's listeners. */
    void report(Consumer<ServerEvents> event);
}
