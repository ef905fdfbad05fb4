package dev.baton.simulation.process;

import dev.baton.server.net.admin.ConnectionTotals;
import dev.baton.server.net.admin.EventRecorder;
import dev.baton.server.net.admin.FileFacts;
import dev.baton.server.net.admin.LeaderMoves;
import dev.baton.server.net.admin.LogLevels;
import dev.baton.server.net.admin.MemberRelay;
import dev.baton.server.net.admin.ServerInfo;
import dev.baton.server.net.admin.SessionEnds;
import dev.baton.server.net.admin.Setting;
import dev.baton.server.net.admin.Snapshots;
import dev.baton.server.net.admin.StoredData;
import dev.baton.server.statemachine.Server;
import dev.baton.server.statemachine.ServerEvents;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.storage.StartTimes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A stub, since simulated clients never request server status information. */
enum NoServerInfo implements ServerInfo {
    INSTANCE;

    @Override
    public String version() {
        return "simulation";
    }

    @Override
    public long serverId() {
        return 0;
    }

    @Override
    public String fileConfiguration() {
        return "";
    }

    @Override
    public String clientAddress() {
        return "";
    }

    @Override
    public boolean requiresClientCertificates() {
        return false;
    }

    @Override
    public List<Setting> settings() {
        return List.of();
    }

    @Override
    public Map<String, Object> configuration(FileFacts files) {
        return Map.of();
    }

    @Override
    public @Nullable String initialConfiguration() {
        return null;
    }

    @Override
    public ConnectionTotals connectionTotals() {
        return ConnectionTotals.NONE;
    }

    @Override
    public ServerView.Summary logSyncTimes() {
        return ServerView.Summary.NONE;
    }

    @Override
    public StartTimes startTimes() {
        return StartTimes.NONE;
    }

    @Override
    public ServerView.Summary pauseTimes() {
        return ServerView.Summary.NONE;
    }

    @Override
    public void resetLogSyncTimes() {}

    @Override
    public EventRecorder events() {
        throw new UnsupportedOperationException();
    }

    @Override
    public LeaderMoves leaderMoves() {
        throw new UnsupportedOperationException();
    }

    @Override
    public MemberRelay relay() {
        throw new UnsupportedOperationException();
    }

    @Override
    public SessionEnds sessionEnds() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Snapshots snapshots() {
        throw new UnsupportedOperationException();
    }

    @Override
    public StoredData storedData() {
        throw new UnsupportedOperationException();
    }

    @Override
    public LogLevels logLevels() {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<FileFacts> readFiles() {
        return CompletableFuture.completedFuture(FileFacts.NONE);
    }

    @Override
    public int shedConnections(int percentage) {
        return 0;
    }

    @Override
    public void submit(Consumer<Server> order) {}

    @Override
    public void report(Consumer<ServerEvents> event) {}
}
