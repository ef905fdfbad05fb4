package dev.baton.server.statemachine;

import dev.baton.server.monitoring.ServerEvents;
import dev.baton.server.zab.Ready;
import dev.baton.server.zab.RoleChange;
import dev.baton.server.zab.Severity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All the I/O that the server requests in one turn of its event loop. This class extends {@link Ready} with client
 * channels and operator events. The caller performs the I/O and then calls {@link #clear()}.
 *
 * <p>No frame in a channel depends on a storage operation from the same turn, because the server replies to a write
 * only after it is committed.
 */
public final class ServerOutbox extends Ready {
    private final List<ClientChannel> dirtyChannels = new ArrayList<>();
    private final List<ClientClose> closes = new ArrayList<>();
    private final List<ClientChannel> pauses = new ArrayList<>();
    private final List<ClientChannel> resumes = new ArrayList<>();
    private final List<Consumer<ServerEvents>> events = new ArrayList<>();
    private boolean audited;
    private @Nullable String haltReason;

    /** Returns the channels that have frames to send, without duplicates. */
    public List<ClientChannel> dirtyChannels() {
        return Collections.unmodifiableList(dirtyChannels);
    }

    /** Returns the connections to close once their pending frames have been handled. */
    public List<ClientClose> closes() {
        return Collections.unmodifiableList(closes);
    }

    /**
     * Returns the channels from which the network layer must stop reading. It may still pass on frames that it has
     * already read.
     */
    public List<ClientChannel> pauses() {
        return Collections.unmodifiableList(pauses);
    }

    /**
     * Returns the channels from which the network layer must resume reading. If a channel is also listed as paused, the
     * pause came first, so reading continues.
     */
    public List<ClientChannel> resumes() {
        return Collections.unmodifiableList(resumes);
    }

    /**
     * Returns the events to report to the server's listeners, which happens after all other outputs have been handled.
     */
    public List<Consumer<ServerEvents>> events() {
        return Collections.unmodifiableList(events);
    }

    /** Returns the reason why the server must be halted once these outputs are handled, or null if it keeps running. */
    public @Nullable String haltReason() {
        return haltReason;
    }

    /** Enables reporting of every client write through {@link ServerEvents#writeAudited}. */
    public void audit() {
        audited = true;
    }

    boolean isAudited() {
        return audited;
    }

    @Override
    public boolean isEmpty() {
        return super.isEmpty()
                && dirtyChannels.isEmpty()
                && closes.isEmpty()
                && pauses.isEmpty()
                && resumes.isEmpty()
                && events.isEmpty()
                && haltReason == null;
    }

    /** Clears the outbox, except for the frames in the channels, which the network layer clears. */
    @Override
    public void clear() {
        super.clear();
        for (ClientChannel channel : dirtyChannels) {
            channel.dirty = false;
        }
        for (ClientChannel channel : resumes) {
            channel.resuming = false;
        }
        dirtyChannels.clear();
        closes.clear();
        pauses.clear();
        resumes.clear();
        events.clear();
        haltReason = null;
    }

    void dirty(ClientChannel channel) {
        if (!channel.dirty) {
            channel.dirty = true;
            dirtyChannels.add(channel);
        }
    }

    void close(ClientChannel channel, boolean afterFlush, CloseReason reason) {
        closes.add(new ClientClose(channel, afterFlush, reason));
    }

    void pause(ClientChannel channel) {
        if (channel.resuming) {
            // Cancel any pending resume for this channel. Resumes are applied after pauses, so the earlier resume would
            // undo this pause.
            channel.resuming = false;
            resumes.remove(channel);
        }
        pauses.add(channel);
    }

    void resume(ClientChannel channel) {
        channel.resuming = true;
        resumes.add(channel);
    }

    void report(Consumer<ServerEvents> event) {
        events.add(event);
    }

    void halt(String reason) {
        haltReason = reason;
    }

    @Override
    protected void reportRole(RoleChange next) {
        report(listener -> listener.roleChanged(next.role(), next.phase(), next.leader(), next.epoch(), next.reason()));
    }

    @Override
    protected void reportProblem(Severity severity, String text) {
        report(listener -> listener.ensembleProblem(severity, text));
    }

    @Override
    protected void reportLeaderMove(long to, @Nullable String problem) {
        report(listener -> listener.leaderMoveEnded(to, problem));
    }
}
