package dev.baton.simulation.explorer;

import static dev.baton.server.zab.PeerConnectionType.ELECTION;
import static dev.baton.server.zab.PeerConnectionType.QUORUM;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.zab.EnsembleConfigChange;
import dev.baton.server.zab.PeerCommand;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.PersistentZabState;
import dev.baton.server.zab.Ready;
import dev.baton.server.zab.RoleChange;
import dev.baton.server.zab.Severity;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.TransitionReason;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.ZabMachine;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.ZxidRanges;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.check.StorageChecker;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.disk.ChainedLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One machine: its disk, its connections, and the {@link ZabMachine} of its process. */
final class Member {
    /** A storage operation that is not durable yet, and the hash of the history after it. */
    private record Write(StorageOp op, long chain) {}

    /** An attempt to open a quorum connection. */
    record Dial(int peer, long sinceNanos, boolean hasAddress) {}

    final int id;
    final StorageChecker disk;

    /** The open connections, including those that the state machine has not been told about. */
    final List<Endpoint> endpoints = new ArrayList<>();

    private final SimContext context;
    private final HistoryChecker history;
    private final SortedMap<Integer, Endpoint> quorumConnections = new TreeMap<>();
    private final SortedMap<Integer, Endpoint> electionConnections = new TreeMap<>();
    private final ArrayDeque<Write> writes = new ArrayDeque<>();
    private EnsembleRecord record = EnsembleRecord.NONE;
    private Output output = new Output();
    private @Nullable EnsembleConfig file;
    private @Nullable ZabMachine zab;
    private @Nullable EnsembleConfigChange configured;
    private @Nullable Dial dial;
    private RoleChange role = RoleChange.START;
    private long receivedChain = ChainedLog.UNKNOWN;
    private long chosenWinner = RoleChange.NO_LEADER;
    private boolean poweredOff;

    Member(int id, SimContext context, HistoryChecker history) {
        this.id = id;
        this.context = context;
        this.history = history;
        disk = new StorageChecker(id, () -> record);
    }

    // ---- state ----

    boolean isUp() {
        return zab != null;
    }

    boolean isPoweredOff() {
        return poweredOff;
    }

    boolean isServing() {
        return isUp() && role.phase() == ZabPhase.BROADCAST;
    }

    /** Returns whether this member has been elected, whether or not a quorum follows it yet. */
    boolean isElected() {
        return isUp() && role.role() == PeerState.LEADING;
    }

    /** Returns the winner that this member has just begun to join, or -1. The next call returns -1. */
    long takeChosenWinner() {
        long winner = chosenWinner;
        chosenWinner = RoleChange.NO_LEADER;
        return winner;
    }

    ZabMachine zab() {
        return Objects.requireNonNull(zab);
    }

    long epoch() {
        return role.epoch();
    }

    /** Returns the member list in the configuration file, or null if the machine is not in service. */
    @Nullable
    EnsembleConfig file() {
        return file;
    }

    void writeFile(@Nullable EnsembleConfig list) {
        file = list;
    }

    /** Returns whether one of the lists of the running process contains a peer. */
    boolean lists(long peer) {
        EnsembleConfigChange now = Objects.requireNonNull(configured);
        return has(now.active(), peer) || has(now.pending(), peer) || now.byFiles() && has(file, peer);
    }

    private static boolean has(@Nullable EnsembleConfig list, long member) {
        return list != null && list.members().containsKey(member);
    }

    /** Returns whether this member lists a peer, or has heard its address on the current election connection. */
    private boolean hasAddress(int peer) {
        Endpoint votes = electionConnections.get(peer);
        Notification last = votes == null ? null : votes.lastVote;
        return lists(peer) || last != null && has(Notification.parseConfig(last.listWithSender()), peer);
    }

    boolean hasElectionConnection(int peer) {
        return electionConnections.containsKey(peer);
    }

    @Nullable
    Dial dial() {
        return dial;
    }

    boolean hasWrites() {
        return !writes.isEmpty();
    }

    // ---- start and crash ----

    void start(ZabConfig config, boolean byFiles) {
        ChainedLog log = disk.ordered();
        ZxidRanges zxids = ZxidRanges.startingAt(log.baseZxid());
        log.between(log.baseZxid(), log.lastZxid()).forEach(entry -> zxids.append(entry.zxid()));
        print(() -> "starts with the file " + config.ensembleConfig().voters());
        history.onRecovered(id, disk);
        poweredOff = false;
        output = new Output();
        zab = new ZabMachine(
                byFiles ? config.changedByFiles() : config.changedByTransactions(history.lastListIn(log.lastChain())),
                new PersistentZabState(disk.durableAcceptedEpoch(), disk.durableCurrentEpoch(), zxids, record),
                output);
        handle(ZabMachine::start);
    }

    /** Ends the process. A power cut also loses unsent packets, and closes no connection. */
    void crash(boolean powerCut, SeededRandom random) {
        if (!isUp()) {
            return;
        }
        print(() -> (powerCut ? "loses power: " : "is killed: ") + zab);
        for (int kept = random.between(0, writes.size()); kept > 0; kept--) {
            store(writes.remove().op());
        }
        writes.clear();
        disk.dropPending();
        for (Endpoint endpoint : endpoints) {
            while (powerCut && !endpoint.other.input.isEmpty() && !random.oneIn(3)) {
                endpoint.other.input.removeLast();
            }
            if (!powerCut) {
                endpoint.send(new Endpoint.Closed());
            }
            endpoint.abandoned = true;
        }
        endpoints.clear();
        quorumConnections.clear();
        electionConnections.clear();
        history.onCrash(id);
        zab = null;
        dial = null;
        role = RoleChange.START;
        poweredOff = powerCut;
    }

    // ---- the disk ----

    /** Makes the oldest storage operation durable. */
    void completeWrite() {
        Write write = writes.remove();
        StorageOp op = write.op();
        print(() -> "has stored " + op.kind());
        store(op);
        if (op instanceof StorageOp.InstallSnapshot) {
            handle(core -> core.treeRebuilt(history.lastListIn(write.chain())));
        }
        if (op.token() != StorageOp.NO_TOKEN) {
            handle(core -> core.persisted(op.token()));
        }
    }

    private void store(StorageOp op) {
        if (op instanceof StorageOp.SaveEnsemble save) {
            record = save.ensemble();
        } else {
            disk.onPersisted(op.token());
        }
    }

    private void submit(StorageOp op) {
        if (op instanceof StorageOp.Append append) {
            history.onOrdered(
                    new LogEntry(append.zxid(), append.entry()),
                    disk.ordered().lastZxid(),
                    disk.ordered().lastChain());
        }
        disk.onSubmitted(op, receivedChain);
        writes.add(new Write(op, disk.ordered().lastChain()));
    }

    // ---- connections ----

    private SortedMap<Integer, Endpoint> connections(PeerConnectionType type) {
        return type == QUORUM ? quorumConnections : electionConnections;
    }

    /** Ends the current attempt to open a quorum connection. It fails if it gets no answer or has no address. */
    void completeDial(Member peer, boolean answered) {
        boolean hasAddress = Objects.requireNonNull(dial).hasAddress();
        dial = null;
        if (answered && hasAddress) {
            // The peer learns of the connection from its first packet.
            register(connect(peer, QUORUM));
        } else {
            print(() -> "cannot connect to " + peer.id + (hasAddress ? "" : ", for lack of an address"));
            handle(core -> core.peerDown(peer.id, QUORUM));
        }
    }

    void openElectionConnection(Member peer) {
        Endpoint own = connect(peer, ELECTION);
        register(own);
        peer.register(own.other);
    }

    private Endpoint connect(Member peer, PeerConnectionType type) {
        print(() -> "connects to " + peer.id + " " + type);
        Endpoint own = new Endpoint(this, peer, type);
        endpoints.add(own);
        peer.endpoints.add(own.other);
        return own;
    }

    /** Tells the state machine of a connection, which replaces any earlier one to the same peer. */
    private void register(Endpoint endpoint) {
        Endpoint old = connections(endpoint.type).get(endpoint.peer());
        if (old != null) {
            close(old);
            handle(core -> core.peerDown(old.peer(), old.type));
        }
        connections(endpoint.type).put(endpoint.peer(), endpoint);
        handle(core -> core.peerUp(endpoint.peer(), endpoint.type));
    }

    /** Closes a connection. Returns whether the state machine knew it. */
    private boolean close(Endpoint endpoint) {
        endpoints.remove(endpoint);
        endpoint.send(new Endpoint.Closed());
        return connections(endpoint.type).remove(endpoint.peer(), endpoint);
    }

    /** Delivers the oldest packet of a connection. */
    void receive(Endpoint endpoint) {
        int peer = endpoint.peer();
        Endpoint.Packet packet = endpoint.input.remove();
        print(() ->
                "from " + peer + " " + endpoint.type + " " + packet.toString().replaceAll("(?s)server\\..*", ""));
        boolean known = connections(endpoint.type).get(peer) == endpoint;
        // The quorum port turns learners away while this member is connecting to a leader.
        if (packet instanceof Endpoint.Closed || !known && dial != null) {
            if (close(endpoint)) {
                handle(core -> core.peerDown(peer, endpoint.type));
            }
            return;
        }
        if (!known) {
            register(endpoint);
        }
        if (packet instanceof Endpoint.Snapshot snapshot) {
            receivedChain = snapshot.chain();
            handle(core -> core.snapshotReceived(peer, snapshot.zxid()));
        } else if (packet instanceof Endpoint.Message sent && endpoints.contains(endpoint)) {
            if (sent.message() instanceof PeerMessage.Election vote) {
                endpoint.lastVote = vote.notification();
            }
            handle(core -> core.received(peer, sent.message()));
        }
    }

    /** Tells the state machine whether its quorum connection to a peer is congested, if it has one. */
    void setCongested(int peer, boolean congested) {
        Endpoint endpoint = quorumConnections.get(peer);
        if (endpoint != null && endpoint.congested != congested) {
            print(() -> "finds the connection to " + peer + (congested ? " congested" : " writable"));
            endpoint.congested = congested;
            handle(core -> core.congested(peer, congested));
        }
    }

    // ---- events ----

    /** Passes an event to the state machine, checks the results, and carries out the work. */
    void handle(Consumer<ZabMachine> event) {
        ZabMachine core = zab();
        core.setTime(context.now());
        event.accept(core);
        core.verify();
        boolean led = isElected() && isServing();
        for (RoleChange change = core.pollRoleChange(); change != null; change = core.pollRoleChange()) {
            checkReason(change.reason());
            role = change;
            if (change.reason() == TransitionReason.ELECTED) {
                chosenWinner = change.leader();
            }
            if (isElected() && isServing()) {
                led = true;
                history.onEstablished(id, change.epoch(), disk);
            }
        }
        while (core.pollEntry() != null || output.pollDisconnect() != null) {
            // There is no tree to apply entries to, and no client to disconnect.
        }
        output.storageOps().forEach(this::submit);
        output.ensembleChanges().forEach(this::configure);
        history.onCommitted(id, led, core.status().committedZxid(), disk);
        history.checkLists(id, disk);
        List<PeerCommand> commands = List.copyOf(output.peerCommands());
        output.clear();
        List<Consumer<ZabMachine>> transfers = new ArrayList<>();
        commands.forEach(command -> execute(command, transfers));
        for (Long peer = output.pollSnapshotRequest(); peer != null; peer = output.pollSnapshotRequest()) {
            sendSnapshot(peer.intValue(), core.appliedZxid(), transfers);
        }
        transfers.forEach(this::handle);
    }

    private void checkReason(TransitionReason reason) {
        ViolationError.unless(
                reason != TransitionReason.PROTOCOL_VIOLATION,
                "ERROR",
                "member %s accused a peer of a protocol violation",
                id);
    }

    private void configure(EnsembleConfigChange change) {
        EnsembleConfig pending = change.pending();
        print(() -> "counts " + describe(change.active()) + (pending == null ? "" : " and " + describe(pending)));
        configured = change;
        history.onLists(id, change);
    }

    private static String describe(EnsembleConfig list) {
        return list.voters() + "@" + Long.toHexString(list.version());
    }

    private void execute(PeerCommand command, List<Consumer<ZabMachine>> transfers) {
        int peer = (int) command.peer();
        Endpoint quorum = quorumConnections.get(peer);
        if (command instanceof PeerCommand.Send send) {
            Endpoint endpoint = send.message() instanceof PeerMessage.Election ? electionConnections.get(peer) : quorum;
            if (endpoint != null) {
                endpoint.send(new Endpoint.Message(send.message()));
            }
        } else if (command instanceof PeerCommand.StreamLog part && quorum != null) {
            for (LogEntry entry : disk.ordered().between(part.afterZxid(), part.upToZxid())) {
                quorum.send(new Endpoint.Message(new PeerMessage.Proposal(entry)));
                quorum.send(new Endpoint.Message(new PeerMessage.Commit(entry.zxid())));
            }
            transfers.add(core -> core.transferEnded(peer, part.upToZxid(), true));
        } else if (command instanceof PeerCommand.Connect) {
            dial = new Dial(peer, context.now(), hasAddress(peer));
        } else if (command instanceof PeerCommand.Disconnect disconnect) {
            checkReason(disconnect.reason());
            if (dial != null && dial.peer() == peer) {
                dial = null;
            }
            if (quorum != null) {
                close(quorum);
            }
        }
    }

    private void sendSnapshot(int peer, long zxid, List<Consumer<ZabMachine>> transfers) {
        Endpoint quorum = quorumConnections.get(peer);
        if (quorum != null) {
            quorum.send(new Endpoint.Message(new PeerMessage.Snap(zxid)));
            quorum.send(new Endpoint.Snapshot(zxid, disk.ordered().chainAt(zxid)));
            transfers.add(core -> core.transferEnded(peer, zxid, true));
        }
    }

    private void print(Supplier<String> text) {
        if (context.isPrinting()) {
            context.print("m" + id, text.get());
        }
    }

    @Override
    public String toString() {
        return zab == null ? "member " + id + " is down" : zab.toString();
    }

    private final class Output extends Ready {
        @Override
        protected void reportRole(RoleChange change) {
            print(change::toString);
        }

        @Override
        protected void reportProblem(Severity severity, String text) {
            print(() -> text);
            ViolationError.unless(severity != Severity.ERROR, "ERROR", "member %s reports: %s", id, text);
        }

        @Override
        protected void reportLeaderMove(long to, @Nullable String problem) {
            print(() -> "moves the leadership to " + to + ", problem: " + problem);
        }
    }
}
