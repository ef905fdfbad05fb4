package dev.baton.simulation.process;

import dev.baton.server.driver.PeerConnections;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.zab.EnsembleConfigChange;
import dev.baton.server.zab.PeerCommand;
import dev.baton.server.zab.PeerMessage;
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
        if (command instanceof PeerCommand.Send send) {
            checkPromises(send.message());
            count(send.message());
        } else if (command instanceof PeerCommand.SnapshotBegin begin) {
            server.reached(CoveragePoint.SYNC_SNAP);
            server.announceSnapshot(begin.peer(), begin.zxid());
        } else if (command instanceof PeerCommand.Disconnect disconnect) {
            server.checkReason(disconnect.reason(), disconnect.peer());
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
                if (server.stats().mode() == ServerView.Mode.FOLLOWER) {
                    server.reached(CoveragePoint.OBSERVER_SERVED_BY_FOLLOWER);
                }
            }
            default -> {
                // These messages are not counted.
            }
        }
    }

    /** Checks I4 and I6 before the message goes out: it promises nothing that a crash could undo. */
    private void checkPromises(PeerMessage message) {
        StorageChecker disk = server.stored();
        switch (message.kind()) {
            case ACK -> {
                long zxid = ((PeerMessage.Ack) message).zxid();
                if (Zxid.isStart(zxid)) {
                    holds(disk.durableCurrentEpoch() >= Zxid.epoch(zxid), "I4", "its epoch", message);
                    // A hostile leader does not wait for this ACK, so the log may have entries after the history.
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
                // These messages promise nothing.
            }
        }
    }

    private void holds(boolean durable, String rule, String what, PeerMessage message) {
        ViolationError.unless(durable, rule, "%s sends %s before %s is durable", server, message, what);
    }
}
