package dev.baton.server.statemachine.sim;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.statemachine.ClientChannel;
import dev.baton.server.statemachine.ClientClose;
import dev.baton.server.statemachine.PeerCommand;
import dev.baton.server.statemachine.RecordedEvents;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.statemachine.ServerInput;
import dev.baton.server.statemachine.ServerOutbox;
import dev.baton.server.statemachine.ServerStateMachine;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.statemachine.sim.Network.Link;
import dev.baton.server.statemachine.sim.Network.Mark;
import dev.baton.server.statemachine.sim.Network.Raw;
import dev.baton.server.storage.StorageOp;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.wire.io.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** A simulated process: a production server, and a driver that replaces threads, sockets and files. */
final class SimNode {
    private static final long WALL_START_MILLIS = 1_700_000_000_000L;

    private final Ensemble world;
    private final ServerConfig config;
    private final SimStorage storage;
    private final SortedMap<Long, Link> links = new TreeMap<>();
    private final ServerOutbox out = new ServerOutbox();
    final RecordedEvents events = new RecordedEvents();
    final List<StorageOp> storageOps = new ArrayList<>();

    private ServerStateMachine server;
    private WireWriter incoming = new WireWriter();
    private long incomingZxid;
    private int incarnation;
    private int connectAttempt;
    private boolean up;
    private boolean backgroundArmed;
    private long pausedUntil;
    private long deadlineArmed;
    String halted;

    /** The active configuration that the driver has saved. A crash can lose it. */
    private EnsembleConfig kept;

    SimNode(Ensemble world, ServerConfig config, SimStorage storage) {
        this.world = world;
        this.config = config;
        this.storage = storage;
    }

    long id() {
        return config.ensemble().self();
    }

    boolean isUp() {
        return up;
    }

    int incarnation() {
        return incarnation;
    }

    SimStorage storage() {
        return storage;
    }

    ServerView view() {
        return server.view();
    }

    ServerView.EnsembleStats stats() {
        return server.view().ensemble();
    }

    boolean isServing() {
        return up && stats().mode() != ServerView.Mode.NOT_SERVING && !isReadOnly();
    }

    boolean isReadOnly() {
        return up && stats().mode() == ServerView.Mode.READ_ONLY;
    }

    boolean isLeader() {
        return up && stats().mode() == ServerView.Mode.LEADER;
    }

    boolean uses(Link link) {
        return up && links.get(link.other(this).id()) == link;
    }

    void start() {
        up = true;
        deadlineArmed = Long.MAX_VALUE;
        backgroundArmed = false;
        out.clear();
        server = new ServerStateMachine(configAtStart(), storage.recover());
        step(ServerInput.Deadline.INSTANCE);
        world.members().forEach(other -> world.network().refreshElection(this, other));
    }

    /** Returns the configuration after a restart. The driver writes its files last, so a crash may come before. */
    private ServerConfig configAtStart() {
        ZabConfig zab = config.ensemble();
        boolean listed = kept != null && kept.text().contains("server." + id() + "=");
        if (!listed || world.random.nextBoolean()) {
            return config;
        }
        return config.withEnsemble(zab.withEnsembleConfig(kept));
    }

    void crash() {
        up = false;
        incarnation++;
        storage.crash();
        links.values().forEach(link -> link.closedBy(this));
        links.clear();
        world.network().forgetElection(this, world.members());
        world.clientsOf(this).forEach(SimClient::onClosed);
    }

    /** Stops the process for some time, while the others continue. */
    void pause(long nanos) {
        pausedUntil = world.now() + nanos;
    }

    /** Runs an external event now, or when the process continues. If the process crashes before, the event is lost. */
    void whenAwake(Runnable action) {
        int mine = incarnation;
        if (!up) {
            return;
        }
        if (world.now() >= pausedUntil) {
            action.run();
            return;
        }
        world.events().at(pausedUntil, () -> {
            if (mine == incarnation) {
                whenAwake(action);
            }
        });
    }

    void step(ServerInput input) {
        if (!up) {
            return;
        }
        beginTurn();
        server.step(input, out);
        publish();
        if (up) {
            server.verify();
            world.onStep(this);
            armDeadline();
            armBackground();
        }
    }

    private void beginTurn() {
        server.beginTurn(world.now(), WALL_START_MILLIS + world.now() / Ensemble.MILLI);
    }

    private void armDeadline() {
        long at = server.nextDeadlineNanos();
        if (at == Long.MAX_VALUE || at == deadlineArmed) {
            return;
        }
        deadlineArmed = at;
        int mine = incarnation;
        world.events().at(at, () -> {
            if (mine == incarnation && deadlineArmed == at) {
                whenAwake(() -> {
                    deadlineArmed = Long.MAX_VALUE;
                    step(ServerInput.Deadline.INSTANCE);
                });
            }
        });
    }

    private void armBackground() {
        if (backgroundArmed) {
            return;
        }
        backgroundArmed = true;
        int mine = incarnation;
        world.events().after(Ensemble.MILLI, () -> {
            if (mine == incarnation) {
                whenAwake(this::background);
            }
        });
    }

    private void background() {
        backgroundArmed = false;
        beginTurn();
        boolean more = server.backgroundSlice(true, out);
        publish();
        if (more) {
            armBackground();
        }
    }

    private void publish() {
        List<StorageOp> ops = List.copyOf(out.storageOps());
        List<PeerCommand> commands = List.copyOf(out.peerCommands());
        List<ClientChannel> dirty = List.copyOf(out.dirtyChannels());
        List<ClientClose> closes = List.copyOf(out.closes());
        events.take(out);
        out.ensembleChanges().stream().filter(change -> !change.byFiles()).forEach(change -> kept = change.active());
        storageOps.addAll(ops);
        if (out.halt() != null) {
            halted = out.halt().reason();
            if (out.halt().cause() != null) {
                throw new AssertionError(
                        "member " + id() + ": " + out.halt().reason(),
                        out.halt().cause());
            }
        }
        out.clear();
        ops.forEach(op -> storage.submit(op, this));
        dirty.forEach(channel -> ((SimClient.Lane) channel).flush());
        closes.forEach(close -> ((SimClient.Lane) close.channel()).closed(close.reason()));
        commands.forEach(this::carryOut);
        if (halted != null && up) {
            crash();
        }
    }

    private void carryOut(PeerCommand command) {
        Link link = links.get(command.peer());
        switch (command.kind()) {
            case SEND -> {
                PeerMessage message = ((PeerCommand.Send) command).message();
                if (message.kind() == PeerMessage.Kind.ELECTION) {
                    world.network().sendVote(this, world.member(command.peer()), message);
                } else if (link != null) {
                    link.send(this, message);
                }
            }
            case CONNECT -> world.network().connect(this, world.member(command.peer()), ++connectAttempt);
            case DISCONNECT -> {
                connectAttempt++;
                if (link != null) {
                    links.remove(command.peer());
                    link.closedBy(this);
                }
            }
            case STREAM_LOG -> later(() -> streamLog(link, (PeerCommand.StreamLog) command));
            case SNAPSHOT_BEGIN -> {
                world.covers("SNAP");
                send(link, new PeerMessage.Snap(((PeerCommand.SnapshotBegin) command).zxid()));
            }
            case SNAPSHOT_BYTES -> send(link, new Raw(((PeerCommand.SnapshotBytes) command).bytes()));
            case SNAPSHOT_END -> send(link, Mark.SNAPSHOT_END);
        }
    }

    private void send(Link link, Object what) {
        if (link != null) {
            link.send(this, what);
        }
    }

    private void later(Runnable action) {
        int mine = incarnation;
        world.events().after(Ensemble.MILLI, () -> {
            if (mine == incarnation) {
                whenAwake(action);
            }
        });
    }

    private void streamLog(Link link, PeerCommand.StreamLog order) {
        if (link == null || !uses(link)) {
            return;
        }
        world.covers("LOG");
        List<LogEntry> entries = storage.read(order.afterZxid(), order.upToZxid());
        if (entries == null) {
            step(new ServerInput.LogStreamed(order.peer(), order.afterZxid(), false));
            return;
        }
        for (LogEntry entry : entries) {
            link.send(this, new PeerMessage.Proposal(entry));
            link.send(this, new PeerMessage.Commit(entry.zxid()));
        }
        step(new ServerInput.LogStreamed(order.peer(), order.upToZxid(), true));
    }

    void onConnectResult(SimNode leader, int attempt, Link link) {
        if (attempt != connectAttempt) {
            return;
        }
        if (link == null) {
            step(new ServerInput.PeerDown(leader.id(), PeerConnectionType.QUORUM));
        } else {
            onLinkUp(link);
        }
    }

    void onLinkUp(Link link) {
        long peer = link.other(this).id();
        Link old = links.remove(peer);
        if (old != null) {
            old.closedBy(this);
            step(new ServerInput.PeerDown(peer, PeerConnectionType.QUORUM));
        }
        links.put(peer, link);
        step(new ServerInput.PeerUp(peer, PeerConnectionType.QUORUM));
    }

    void onLinkDown(Link link) {
        if (uses(link)) {
            long peer = link.other(this).id();
            links.remove(peer);
            step(new ServerInput.PeerDown(peer, PeerConnectionType.QUORUM));
        }
    }

    void onPacket(Link link, Object what) {
        if (!uses(link)) {
            return;
        }
        long peer = link.other(this).id();
        if (what instanceof Raw raw) {
            incoming.writeBytes(raw.bytes(), 0, raw.bytes().length);
        } else if (what == Mark.SNAPSHOT_END) {
            byte[] body = incoming.toByteArray();
            long zxid = incomingZxid;
            Ensemble.that(SimStorage.load(body, zxid).lastZxid() == zxid, "a snapshot that was received loads");
            later(() -> {
                if (uses(link)) {
                    storage.keepReceived(zxid, body);
                    step(new ServerInput.SnapshotReceived(peer, zxid));
                }
            });
        } else {
            PeerMessage message = (PeerMessage) what;
            if (message instanceof PeerMessage.Snap snap) {
                incoming = new WireWriter();
                incomingZxid = snap.zxid();
            } else if (message instanceof PeerMessage.Trunc) {
                world.covers("TRUNC");
            }
            step(new ServerInput.FromPeer(peer, message));
        }
    }

    void onVote(SimNode from, PeerMessage message) {
        whenAwake(() -> step(new ServerInput.FromPeer(from.id(), message)));
    }

    void onElectionLink(SimNode peer, boolean connected) {
        whenAwake(() -> step(
                connected
                        ? new ServerInput.PeerUp(peer.id(), PeerConnectionType.ELECTION)
                        : new ServerInput.PeerDown(peer.id(), PeerConnectionType.ELECTION)));
    }

    @Override
    public String toString() {
        return id() + (up ? " " + stats() + " " + view().digest() : " down");
    }
}
