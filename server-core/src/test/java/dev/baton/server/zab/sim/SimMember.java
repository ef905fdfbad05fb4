package dev.baton.server.zab.sim;

import dev.baton.server.zab.DurableSendQueue;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.ZabInput;
import dev.baton.server.zab.ZabMachine;
import dev.baton.server.zab.ZabOutbox;
import dev.baton.server.zab.ZabOutput;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.sim.SimNetwork.Link;
import dev.baton.server.zab.sync.SyncPlan.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** One process: a core and its driver. The driver simulates threads, sockets and files. */
final class SimMember {
    /** A snapshot on its way to a learner. */
    record SnapshotBody(long zxid, List<LogEntry> content) {}

    private final SimWorld world;
    private final ZabConfig config;
    private final SimDisk disk;
    private final SortedMap<Long, Link> links = new TreeMap<>();
    private final SortedMap<Long, Runnable> treeChanges = new TreeMap<>();
    private final ZabOutbox outbox = new ZabOutbox();

    private ZabMachine zab;
    private DurableSendQueue queue;
    private List<LogEntry> log = new ArrayList<>();
    private List<LogEntry> tree = new ArrayList<>();
    private SnapshotBody received;
    private ZabOutput.RoleChanged role;
    private int incarnation;
    private int connectAttempt;
    private boolean up;
    private boolean failed;
    private long pausedUntil;
    private long deadlineArmed = Long.MAX_VALUE;

    SimMember(SimWorld world, ZabConfig config, SimDisk disk) {
        this.world = world;
        this.config = config;
        this.disk = disk;
    }

    long id() {
        return config.self();
    }

    boolean isVoter() {
        return config.ensembleConfig().isVoter(id());
    }

    int incarnation() {
        return incarnation;
    }

    boolean isUp() {
        return up;
    }

    boolean hasFailed() {
        return failed;
    }

    SimDisk disk() {
        return disk;
    }

    ZabMachine zab() {
        return zab;
    }

    /** Returns all entries of its log in order, durable or not. */
    List<LogEntry> log() {
        return log;
    }

    /** Returns the entries that its tree has received. */
    List<LogEntry> tree() {
        return tree;
    }

    boolean isServing() {
        return up && role.phase() == ZabPhase.BROADCAST;
    }

    boolean isServingLeader() {
        return up && zab.isServingLeader();
    }

    ZabOutput.RoleChanged role() {
        return role;
    }

    boolean uses(Link link) {
        return up && links.get(link.other(this).id()) == link;
    }

    void start() {
        up = true;
        log = new ArrayList<>(disk.durable());
        tree = new ArrayList<>(disk.durable());
        zab = new ZabMachine(config, disk.recover());
        queue = new DurableSendQueue(this::transmit);
        deadlineArmed = Long.MAX_VALUE;
        step(new ZabInput.Start());
        world.members().forEach(other -> world.network().refreshElection(this, other));
    }

    void crash() {
        up = false;
        incarnation++;
        disk.crash();
        links.values().forEach(link -> link.closedBy(this));
        links.clear();
        treeChanges.clear();
        received = null;
        world.checks().onCrash(this);
        world.network().forgetElection(this, world.members());
    }

    /** Stops the process for a while. The other members continue. */
    void pause(long nanos) {
        pausedUntil = world.now() + nanos;
    }

    /** Runs an external event now, or when the process continues. Drops the event if the process dies before. */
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

    void step(ZabInput input) {
        if (!up) {
            return;
        }
        world.trace(id(), input);
        outbox.clear();
        zab.step(input, world.now(), outbox);
        world.checks().beforeOrders(this);
        List<ZabOutput> orders = List.copyOf(outbox.outputs());
        for (ZabOutput order : orders) {
            world.trace(id(), order);
            carryOut(order);
        }
        if (up) {
            zab.verify();
            world.checks().afterStep(this);
            armDeadline();
        }
    }

    private void armDeadline() {
        long at = zab.nextDeadlineNanos();
        if (at == Long.MAX_VALUE || at == deadlineArmed) {
            return;
        }
        deadlineArmed = at;
        int mine = incarnation;
        world.events().at(at, () -> {
            if (mine == incarnation && deadlineArmed == at) {
                whenAwake(() -> {
                    deadlineArmed = Long.MAX_VALUE;
                    step(new ZabInput.Deadline());
                });
            }
        });
    }

    private void carryOut(ZabOutput order) {
        switch (order.kind()) {
            case SEND -> queue.send((ZabOutput.Send) order);
            case PERSIST -> {
                log.add(((ZabOutput.Persist) order).entry());
                disk.submit(order, List.of(), this);
            }
            case SET_EPOCHS -> disk.submit(order, List.of(), this);
            case TRUNCATE -> truncate((ZabOutput.Truncate) order);
            case INSTALL_SNAPSHOT -> install((ZabOutput.InstallSnapshot) order);
            case START_SYNC -> startSync((ZabOutput.StartSync) order);
            case COMMIT -> {
                LogEntry entry = ((ZabOutput.Commit) order).entry();
                tree.add(entry);
                world.checks().onApplied(this, entry);
            }
            case CONNECT ->
                world.network().connect(this, world.member(((ZabOutput.Connect) order).to()), ++connectAttempt);
            case DISCONNECT -> disconnect(((ZabOutput.Disconnect) order).peer());
            case ROLE_CHANGED -> {
                role = (ZabOutput.RoleChanged) order;
                world.checks().onRole(this, role);
            }
            case SYNCED -> world.checks().onSynced(this, ((ZabOutput.Synced) order).request());
            case HALT -> {
                failed = true;
                crash();
            }
            case RECEIVED, TRACE, CONFIGURE -> {
                // The simulation needs none of these outputs.
            }
        }
    }

    private void truncate(ZabOutput.Truncate order) {
        log.removeIf(e -> e.zxid() > order.zxid());
        treeChanges.put(order.token(), () -> tree.removeIf(e -> e.zxid() > order.zxid()));
        disk.submit(order, List.of(), this);
        world.covers("TRUNC");
    }

    private void install(ZabOutput.InstallSnapshot order) {
        List<LogEntry> content = received.content();
        Checks.that(received.zxid() == order.zxid(), "installs %s instead of %s", order.zxid(), received.zxid());
        log = new ArrayList<>(content);
        treeChanges.put(order.token(), () -> tree = new ArrayList<>(content));
        disk.submit(order, content, this);
        world.covers("SNAP");
    }

    void onPersisted(long token) {
        whenAwake(() -> completed(token));
    }

    private void completed(long token) {
        SortedMap<Long, Runnable> due = treeChanges.headMap(token + 1);
        due.values().forEach(Runnable::run);
        due.clear();
        queue.persisted(token);
        step(new ZabInput.Persisted(token));
    }

    /** Reads the leader's entries for a learner, as a driver reads the log or the tree. */
    private void startSync(ZabOutput.StartSync order) {
        Link link = links.get(order.to());
        int mine = incarnation;
        world.covers(order.plan().source().name());
        world.events().after(SimWorld.MILLI, () -> {
            if (link != null && mine == incarnation) {
                whenAwake(() -> sync(link, order));
            }
        });
    }

    private void sync(Link link, ZabOutput.StartSync order) {
        if (links.get(order.to()) == link) {
            boolean snapshot = order.plan().source() == Source.SNAPSHOT;
            long reached = snapshot ? sendSnapshot(link) : sendLog(link, order);
            step(new ZabInput.SyncDone(order.to(), reached, true));
        }
    }

    private long sendSnapshot(Link link) {
        long zxid = zab.appliedZxid();
        link.send(this, new PeerMessage.Snap(zxid));
        link.send(this, new SnapshotBody(zxid, List.copyOf(tree)));
        return zxid;
    }

    private long sendLog(Link link, ZabOutput.StartSync order) {
        long reached = order.plan().from();
        for (LogEntry entry : tree) {
            if (entry.zxid() > reached && entry.zxid() <= order.upTo()) {
                link.send(this, new PeerMessage.Proposal(entry));
                link.send(this, new PeerMessage.Commit(entry.zxid()));
                reached = entry.zxid();
            }
        }
        return reached;
    }

    private void transmit(ZabOutput.Send send) {
        if (send.message().kind() == PeerMessage.Kind.ELECTION) {
            world.network().sendVote(this, world.member(send.to()), send.message());
            return;
        }
        Link link = links.get(send.to());
        if (link != null) {
            link.send(this, send.message());
        }
    }

    private void disconnect(long peer) {
        connectAttempt++;
        queue.forget(peer);
        Link link = links.remove(peer);
        if (link != null) {
            link.closedBy(this);
        }
    }

    /** Handles the result of an attempt to connect. Without a link, the attempt has failed. */
    void onConnectResult(SimMember leader, int attempt, Link link) {
        if (attempt != connectAttempt) {
            return;
        }
        if (link == null) {
            step(new ZabInput.PeerDown(leader.id(), PeerConnectionType.QUORUM));
        } else {
            onLinkUp(link);
        }
    }

    void onLinkUp(Link link) {
        long peer = link.other(this).id();
        Link old = links.remove(peer);
        if (old != null) {
            queue.forget(peer);
            old.closedBy(this);
            step(new ZabInput.PeerDown(peer, PeerConnectionType.QUORUM));
        }
        links.put(peer, link);
        step(new ZabInput.PeerUp(peer, PeerConnectionType.QUORUM));
    }

    void onLinkDown(Link link) {
        if (uses(link)) {
            long peer = link.other(this).id();
            links.remove(peer);
            queue.forget(peer);
            received = null;
            step(new ZabInput.PeerDown(peer, PeerConnectionType.QUORUM));
        }
    }

    void onPacket(Link link, Object what) {
        if (!uses(link)) {
            return;
        }
        long peer = link.other(this).id();
        if (what instanceof SnapshotBody body) {
            received = body;
            step(new ZabInput.SnapshotReceived(peer, body.zxid()));
        } else {
            step(new ZabInput.FromPeer(peer, (PeerMessage) what));
        }
    }

    void onVote(SimMember from, PeerMessage message) {
        whenAwake(() -> step(new ZabInput.FromPeer(from.id(), message)));
    }

    void onElectionLink(SimMember peer, boolean connected) {
        whenAwake(() -> step(
                connected
                        ? new ZabInput.PeerUp(peer.id(), PeerConnectionType.ELECTION)
                        : new ZabInput.PeerDown(peer.id(), PeerConnectionType.ELECTION)));
    }

    /** Acts as if the member had written a snapshot, so that it may delete its log up to here. */
    void purgeLog() {
        long zxid = zab.appliedZxid();
        if (!tree.isEmpty() && disk.durable().stream().anyMatch(e -> e.zxid() == zxid)) {
            disk.purge(zxid);
            step(new ZabInput.LogPurged(zxid));
        }
    }

    @Override
    public String toString() {
        return (up ? "" : "down ") + zab + (role != null && role.role() == PeerState.LEADING ? " *" : "");
    }
}
