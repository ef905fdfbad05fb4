package dev.baton.server.monitoring;

import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.stats.MemberStats;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.RoleChange;
import dev.baton.server.zab.wire.SideMessage;

/**
 * Wires together the parts of this package, and passes each event of the server to those that it concerns. The server
 * calls a part directly if an event concerns only that one.
 */
public final class ServerMonitor {
    public final MemberMonitor members;
    public final Trends trends;
    public final DiskHealth disks;
    public final WriteStages stages;
    private final MonitoredServer server;
    private final ServerCounters counters;
    private final LimitTracker limits;
    private final MemberCounters memberCounters = new MemberCounters();

    /**
     * @param reconfig whether transactions change the member list, instead of the members' files
     * @param readOnlyMode whether the server serves reads while it has no leader
     */
    public ServerMonitor(
            MonitoredServer server,
            ServerCounters counters,
            LimitTracker limits,
            boolean reconfig,
            boolean readOnlyMode) {
        this.server = server;
        this.counters = counters;
        this.limits = limits;
        trends = new Trends(server, counters);
        disks = new DiskHealth(server);
        members = new MemberMonitor(server, trends, disks, limits, reconfig, readOnlyMode);
        stages = new WriteStages(server, members);
    }

    public void start() {
        trends.start();
        members.start();
    }

    public void roleChanged(RoleChange next) {
        memberCounters.role(next, server.nowNanos());
        members.roleChanged(next);
        trends.roleChanged(next);
    }

    /** Records that a message has arrived from a peer. It may still be refused. */
    public void heard(long peer, PeerMessage message) {
        members.heard(peer, message instanceof PeerMessage.Election);
        if (message instanceof PeerMessage.Ack ack) {
            acknowledged(peer, ack.zxid());
        }
    }

    /** Records that ZAB has been given a message. */
    public void delivered(long peer, PeerMessage message) {
        memberCounters.received(message, server.wallMillis());
        if (message instanceof PeerMessage.Ping || message instanceof PeerMessage.Pong) {
            trends.inform(peer);
        }
    }

    /** Handles any side message other than digests. The caller must check the members after a health report. */
    public void received(long peer, SideMessage message) {
        if (message instanceof SideMessage.Health report) {
            members.received(peer, report);
        } else if (message instanceof SideMessage.AdminCall call) {
            server.report(events -> events.adminCall(peer, call));
        } else if (message instanceof SideMessage.AdminReply reply) {
            server.report(events -> events.adminReply(peer, reply));
        } else {
            trends.received(peer, message);
        }
    }

    /** Discards what was exchanged with a peer whose quorum connection has closed. */
    public void forget(long peer) {
        trends.forget(peer);
        members.forget(peer);
    }

    /** Records that this leader has proposed a transaction. */
    public void proposed(long zxid, int bytes) {
        counters.proposed(bytes);
        memberCounters.proposed(zxid, server.nowNanos());
    }

    /** Records, on a leader, that a member has everything up to {@code zxid} on disk. The member may be this one. */
    public void acknowledged(long member, long zxid) {
        if (server.mode() == ServerMode.LEADER
                && QuorumVerifier.of(server.ensembleConfig()).weight(member) > 0) {
            memberCounters.acknowledged(member, zxid, server.nowNanos());
        }
    }

    /** Records the sample for the interval that has just ended. */
    public void sample(long syncMicros, SideMessage.Resources resources) {
        trends.sample(syncMicros, resources);
        disks.sample(syncMicros);
    }

    public MemberStats memberStats() {
        return memberCounters.view(server.zabStatus(), server.ensembleConfig(), server.nowNanos());
    }

    /** Resets the latency and packet counters, all summaries, and the conditions that past events have caused. */
    public void resetStats() {
        counters.resetServerStats();
        memberCounters.resetDurations();
        disks.resetSyncs();
        limits.resetRefusals();
    }
}
