package dev.baton.simulation.explorer;

import static dev.baton.server.zab.PeerConnectionType.ELECTION;
import static dev.baton.server.zab.PeerConnectionType.QUORUM;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.txn.ErrorTxn;
import dev.baton.server.txn.SetDataTxn;
import dev.baton.server.txn.Txn;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.ZabMachine;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.wire.io.WireWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The machines of a schedule and the links between them. Each step is one event, drawn from all that are possible. */
final class Cluster {
    static final int MACHINES = 5;
    private static final long TICK_NANOS = 2 * SimContext.SECOND;
    private static final int SYNC_LIMIT = 5;

    /** So large that any wait for this limit fails the check for progress. */
    private static final int INIT_LIMIT = 1_000;

    private static final long STEP_NANOS = 10_000;
    private static final long CONNECT_TIMEOUT_NANOS = 5 * SimContext.SECOND;
    private static final int STEPS_WITHOUT_PAUSE_MAX = 10_000;

    final HistoryChecker history;
    final boolean byFiles;
    final Firewall firewall = new Firewall();
    private final SimContext context;
    private final SeededRandom random;
    private final List<Member> members = new ArrayList<>();
    private final ZabConfig.WindowLimits window;

    /** The stalled links, by sender and receiver. A member's link to itself stands for its disk. */
    private final boolean[][] stalled = new boolean[MACHINES + 1][MACHINES + 1];

    /** The links on which only the votes are stalled. */
    private final boolean[][] votesStalled = new boolean[MACHINES + 1][MACHINES + 1];

    private long steps;
    private long stepsAtLastPause;

    /** @param byFiles whether the members change through their files, rather than through transactions */
    Cluster(SimContext context, EnsembleConfig first, boolean byFiles) {
        this.context = context;
        this.byFiles = byFiles;
        random = context.chance("cluster");
        history = new HistoryChecker(context, QuorumVerifier.of(first), id -> member(id).disk);
        for (int id = 1; id <= MACHINES; id++) {
            members.add(new Member(id, context, history));
        }
        // With a small window, learners are also synchronized from the log on disk and by snapshots.
        window = random.oneIn(2)
                ? ZabConfig.WindowLimits.DEFAULTS
                : new ZabConfig.WindowLimits(random.between(2, 10), 1 << 20, 500, random.between(0, 4));
    }

    Member member(long id) {
        return members.get((int) id - 1);
    }

    List<Member> members() {
        return members;
    }

    long steps() {
        return steps;
    }

    /** Returns the latest leader that accepts proposals, or null if there is none. */
    @Nullable
    Member leader() {
        return members.stream()
                .filter(member -> member.isUp() && member.zab().isServingLeader())
                .max(Comparator.comparingLong(Member::epoch))
                .orElse(null);
    }

    /** Starts a member, unless it is running or has no configuration file. */
    void start(Member member) {
        EnsembleConfig file = member.file();
        if (file == null || member.isUp()) {
            return;
        }
        member.start(
                configOf(member.id, file).withWindow(window).withNewEnsembleId(random.between(1, 1 << 30)), byFiles);
    }

    static ZabConfig configOf(long member, EnsembleConfig file) {
        return ZabConfig.of(member, file, TICK_NANOS, INIT_LIMIT, SYNC_LIMIT).withJoinsUnlisted(true);
    }

    /** Proposes an ordinary write, and returns its zxid. */
    long write(Member leader) {
        // A failed request is the one kind of transaction that needs neither a session nor a znode.
        return propose(leader, TxnType.ERROR, new ErrorTxn(-1));
    }

    void reconfigure(Member leader, EnsembleConfig list) {
        byte[] text = list.withVersion(leader.zab().nextZxid()).text().getBytes(StandardCharsets.UTF_8);
        propose(leader, TxnType.RECONFIG, new SetDataTxn("/zookeeper/config", text, -1));
    }

    private long propose(Member leader, TxnType type, Txn txn) {
        long zxid = leader.zab().nextZxid();
        WireWriter out = new WireWriter();
        new TxnEntry(new TxnHeader(0, 0, zxid, 0, type), txn, null).encode(out);
        context.print("m" + leader.id, "proposes " + type + " " + Zxid.format(zxid));
        leader.handle(core -> core.propose(new LogEntry(zxid, out.toByteArray())));
        return zxid;
    }

    /** Holds back all packets from one member to another, or stalls the disk if both are the same. */
    void stall(Member from, Member to) {
        context.print("", "stalls " + from.id + " to " + to.id);
        stalled[from.id][to.id] = true;
    }

    /** Holds back the votes from one member to another, which then hears of the sender only through third members. */
    void stallVotes(Member from, Member to) {
        context.print("", "stalls the votes of " + from.id + " to " + to.id);
        votesStalled[from.id][to.id] = true;
    }

    /** Ends all stalls and all congestion. */
    void heal() {
        context.print("", "heals");
        for (Member member : members) {
            Arrays.fill(stalled[member.id], false);
            Arrays.fill(votesStalled[member.id], false);
            members.forEach(peer -> member.setCongested(peer.id, false));
        }
    }

    /** Takes one of the steps that are possible now, or else lets time pass until the next deadline. */
    void step(long longestPauseNanos) {
        steps++;
        List<Runnable> possible = new ArrayList<>();
        long next = context.now() + longestPauseNanos;
        for (Member member : members) {
            if (member.isUp()) {
                next = Math.min(next, member.zab().nextDeadlineNanos());
                addSteps(member, possible);
            }
        }
        if (possible.isEmpty()) {
            stepsAtLastPause = steps;
            context.events().step(next);
            return;
        }
        ViolationError.unless(
                steps - stepsAtLastPause < STEPS_WITHOUT_PAUSE_MAX,
                "I18",
                "the members answer each other without a pause: %s",
                members);
        context.events().step(context.now() + STEP_NANOS);
        int chosen = random.nextInt(possible.size());
        context.trace(possible.size(), chosen);
        possible.get(chosen).run();
    }

    private void addSteps(Member member, List<Runnable> possible) {
        if (member.zab().nextDeadlineNanos() <= context.now()) {
            possible.add(() -> member.handle(ZabMachine::deadline));
        }
        if (member.hasWrites() && !stalled[member.id][member.id]) {
            possible.add(member::completeWrite);
        }
        for (Endpoint endpoint : member.endpoints) {
            boolean held = stalled[endpoint.peer()][member.id]
                    || endpoint.type == ELECTION && votesStalled[endpoint.peer()][member.id];
            if (!endpoint.input.isEmpty() && !held && firewall.delivers(endpoint.route)) {
                possible.add(() -> member.receive(endpoint));
            }
        }
        if (hasOutcome(member)) {
            Member peer = member(Objects.requireNonNull(member.dial()).peer());
            possible.add(() -> member.completeDial(peer, peer.isUp() && admits(member, peer, QUORUM)));
        }
        for (Member peer : members) {
            if (peer.isUp()
                    && peer != member
                    && !member.hasElectionConnection(peer.id)
                    && member.lists(peer.id)
                    && areLinked(member, peer)
                    && admits(member, peer, ELECTION)) {
                possible.add(() -> member.openElectionConnection(peer));
            }
        }
    }

    /** Returns whether a member's attempt to open a quorum connection succeeds or fails now. */
    private boolean hasOutcome(Member member) {
        Member.Dial dial = member.dial();
        if (dial == null) {
            return false;
        }
        Member peer = member(dial.peer());
        boolean timedOut = context.now() >= dial.sinceNanos() + CONNECT_TIMEOUT_NANOS;
        boolean hangs = peer.isPoweredOff() || !admits(member, peer, QUORUM);
        return !dial.hasAddress() || (hangs ? timedOut : areLinked(member, peer));
    }

    private boolean admits(Member dialer, Member listener, PeerConnectionType port) {
        return firewall.admits(new Firewall.Route(dialer.id, listener.id, port));
    }

    private boolean areLinked(Member one, Member other) {
        return !stalled[one.id][other.id] && !stalled[other.id][one.id];
    }
}
