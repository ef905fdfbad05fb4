package dev.baton.simulation.process;

import dev.baton.server.driver.PeerConnections;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.stats.ServerStats;
import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.zab.EnsembleConfigChange;
import dev.baton.server.zab.PeerCommand;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import dev.baton.simulation.check.StorageChecker;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.disk.ChainedLog;
import org.jspecify.annotations.Nullable;

/** Checks the messages to other members before the production transport sends them. */
final class CheckedPeers implements PeerConnections {
    private final SimServer server;
    private final @Nullable PeerConnections transport;
    private boolean truncated;

    /** The zxid of the DIFF that the previous command sent, or null if it sent none. */
    private @Nullable Long diffUpTo;

    private long snapshotBytesAtLeaderInfo;

    /** @param transport null for a standalone server, which has no other members */
    CheckedPeers(SimServer server, @Nullable PeerConnections transport) {
        this.server = server;
        this.transport = transport;
    }

    @Override
    public void configure(EnsembleConfigChange change) {
        server.beforeMessages();
        server.store(change);
        if (transport != null) {
            transport.configure(change);
        }
    }

    @Override
    public void execute(PeerCommand command) {
        server.beforeMessages();
        if (!server.survivesOutput() || transport == null) {
            return;
        }
        server.print(command);
        checkDiffSize(command);
        if (command instanceof PeerCommand.Send send) {
            checkPromises(send.message());
            count(send.message());
        } else if (command instanceof PeerCommand.SnapshotBegin begin) {
            server.reached(CoveragePoint.SYNC_SNAP);
            server.announceSnapshot(begin.peer(), begin.zxid());
        } else if (command instanceof PeerCommand.Disconnect disconnect) {
            server.checkReason(disconnect.reason(), disconnect.peer());
        } else if (command.kind() == PeerCommand.Kind.PAUSE_READING) {
            server.reached(CoveragePoint.SYNC_READING_PAUSED);
        }
        server.sendSlowly(command.kind() == PeerCommand.Kind.SNAPSHOT_BYTES);
        transport.execute(command);
        server.sendSlowly(false);
    }

    @Override
    public void flush() {
        server.beforeMessages();
        if (transport != null) {
            transport.flush();
        }
        server.afterMessages();
    }

    @Override
    public void snapshotReceived(SnapshotReceiver receiver, boolean ok) {
        if (transport != null) {
            transport.snapshotReceived(receiver, ok);
        }
    }

    /**
     * Checks that a DIFF is either small or not much larger than a snapshot (rule C1). The zxid at which the DIFF
     * begins is known only from the command that follows it.
     */
    private void checkDiffSize(PeerCommand command) {
        PeerMessage message = command instanceof PeerCommand.Send send ? send.message() : null;
        if (message instanceof PeerMessage.LeaderInfo) {
            snapshotBytesAtLeaderInfo = snapshotBytes();
        }
        Long upTo = diffUpTo;
        diffUpTo = message instanceof PeerMessage.Diff diff ? Long.valueOf(diff.zxid()) : null;
        if (upTo == null) {
            return;
        }
        long after = upTo;
        if (command instanceof PeerCommand.StreamLog log) {
            after = log.afterZxid();
        } else if (message instanceof PeerMessage.Proposal first) {
            after = first.entry().zxid() - 1;
        }
        long bytes = server.stored().ordered().between(after, upTo).stream()
                .mapToLong(LogEntry::sizeBytes)
                .sum();
        long snapshotBytes = snapshotBytes();
        if (server.stats().mode() == ServerMode.NOT_SERVING) {
            // Also allow for the snapshot size at the time of LEADERINFO, because the tree may have shrunk since the
            // leader chose this DIFF. That happens if a new leader applies uncommitted deletions early in order to send
            // a snapshot to another learner.
            snapshotBytes = Math.max(snapshotBytes, snapshotBytesAtLeaderInfo);
        }
        ViolationError.unless(
                server.largeDiffsAllowed()
                        || bytes <= Math.max(snapshotBytes, server.window().smallDiffBytes()),
                "C1",
                "%s sent a DIFF of %s bytes, although a snapshot would take at most %s bytes",
                server,
                bytes,
                snapshotBytes);
    }

    /**
     * Returns an upper bound on the size of a snapshot. The margin covers the sessions, and any znodes deleted in this
     * event loop turn after the leader chose a DIFF.
     */
    private long snapshotBytes() {
        ServerStats tree = server.view().serverStats();
        return tree.approximateDataBytes() + 100L * tree.nodeCount() + 1_000;
    }

    private void count(PeerMessage message) {
        switch (message.kind()) {
            case DIFF -> server.reached(CoveragePoint.SYNC_DIFF);
            case TRUNC -> {
                server.reached(CoveragePoint.SYNC_TRUNC);
                truncated = true;
            }
            case PROPOSAL -> {
                if (truncated) {
                    server.reached(CoveragePoint.SYNC_TRUNC_THEN_DIFF);
                }
            }
            case NEW_LEADER -> truncated = false;
            case UP_TO_DATE -> {
                if (server.stats().mode() == ServerMode.FOLLOWER) {
                    server.reached(CoveragePoint.OBSERVER_SERVED_BY_FOLLOWER);
                }
            }
            default -> {
                // Other messages have no coverage point.
            }
        }
    }

    /** Checks, before a message is sent, that it promises nothing that a crash could undo (rules I4 and I6). */
    private void checkPromises(PeerMessage message) {
        StorageChecker disk = server.stored();
        switch (message.kind()) {
            case ACK -> {
                long zxid = ((PeerMessage.Ack) message).zxid();
                if (Zxid.isStart(zxid)) {
                    holds(disk.durableCurrentEpoch() >= Zxid.epoch(zxid), "I4", "its epoch", message);
                    // The whole log must be durable before this ACK, unless the leader is hostile: such a leader may
                    // already have sent further entries without waiting for the ACK.
                    boolean durable = disk.durableZxid() >= disk.ordered().lastZxid();
                    holds(durable || server.hasHostilePeer(), "I4", "its history", message);
                } else {
                    long chain = disk.ordered().chainAt(zxid);
                    holds(chain == ChainedLog.UNKNOWN || disk.hasDurably(zxid, chain), "I6", "its entry", message);
                }
            }
            case LEADER_INFO ->
                holds(
                        disk.durableAcceptedEpoch() >= ((PeerMessage.LeaderInfo) message).epoch(),
                        "I4",
                        "its epoch",
                        message);
            case ACK_EPOCH ->
                holds(
                        !((PeerMessage.AckEpoch) message).isPromise()
                                || disk.durableAcceptedEpoch() >= disk.orderedAcceptedEpoch(),
                        "I4",
                        "its promise",
                        message);
            default -> {
                // Other messages promise nothing that must be durable.
            }
        }
    }

    private void holds(boolean durable, String rule, String what, PeerMessage message) {
        ViolationError.unless(durable, rule, "%s sent %s before %s was durable", server, message, what);
    }
}
