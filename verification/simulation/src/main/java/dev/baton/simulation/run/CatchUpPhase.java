package dev.baton.simulation.run;

import dev.baton.client.event.ConnectionStateChange;
import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.server.monitoring.ServerEvents;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.statemachine.Server;
import dev.baton.server.statemachine.ServerLimits;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.stats.ZxidDigest;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.StorageException;
import dev.baton.server.zab.Severity;
import dev.baton.server.zab.StorageOp;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.client.Program;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.process.SimCluster;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.Create2;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetData;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Checks that a member can always catch up, and that wrong data is noticed. The faults of this phase strike an ensemble
 * that is otherwise healthy, because only then is it certain what must happen.
 *
 * <ul>
 *   <li>C2: a transfer that makes progress is never abandoned, however long it takes.
 *   <li>C3: recovery refuses a log with a gap, or still arrives at a state of the committed history.
 *   <li>C4: a member that differs from a quorum is repaired and keeps its old files. No other member's data is replaced.
 *   <li>C5: without such a quorum, no data is replaced, and the leader names the problem.
 * </ul>
 */
final class CatchUpPhase {
    private static final int SLOW_TRANSFER_TICKS = 30;
    private static final int SLOW_BYTES_PER_TICK_MIN = 150;
    private static final int SLOW_TICKS_MAX = 3_000;
    private static final int SEGMENTS_PER_TICK = 3;
    private static final int LARGE_ONE_IN = 2;
    private static final int LARGE_BYTES = 1_048_000;
    private static final int SMALL_WRITES = 40;
    private static final int OVERWRITTEN_BYTES = 30_000;
    private static final int COMPARISON_TICKS = 6;
    private static final String PATH = "/x-catch-up";

    private final SimOptions options;
    private final SimCluster cluster;
    private final SimContext context;
    private final HistoryChecker history;
    private final List<SimServer> members;
    private final SeededRandom random;

    /** Sends requests sequentially, regardless of their results. */
    private static final class Writer implements Program {
        private final SimClient client;
        private final Iterator<OpRequest> requests;

        Writer(SimClient client, List<OpRequest> requests) {
            this.client = client;
            this.requests = requests.iterator();
        }

        @Override
        public void begin() {
            if (requests.hasNext()) {
                client.submit(requests.next(), PATH, (response, zxid, error) -> begin());
            } else {
                client.leave();
            }
        }

        @Override
        public void onState(ConnectionStateChange change) {}
    }

    /** @param members the members in service, which must all serve the same state and have no clients left */
    CatchUpPhase(SimOptions options, SimCluster cluster, List<SimServer> members) {
        this.options = options;
        this.cluster = cluster;
        this.context = cluster.context();
        this.history = cluster.historyChecker();
        this.members = members;
        this.random = context.chance("catch up");
    }

    void run() {
        recoverLogWithGap(random.of(members));
        // Running out of zxids in an epoch forces an election, which aborts any transfer.
        if (members.size() == 1 || options.changes() != null || !options.hasLongEpochs()) {
            return;
        }
        SimServer victim = random.of(members);
        if (random.oneIn(2)) {
            if (reportsProgress(victim) && !victim.isLeader() && othersAreQuorum(victim)) {
                catchUpSlowly(victim);
            }
        } else if (members.stream().allMatch(this::isBaton)
                && !history.quorum().isQuorum(sid -> sid == victim.address())) {
            diverge(victim);
        }
    }

    /**
     * Returns whether both ends of a transfer to the victim support progress reports. If the victim is behind an
     * observer master, all members must, since any follower can become its master.
     */
    private boolean reportsProgress(SimServer victim) {
        return members.stream()
                .filter(member -> member == victim || member.isLeader() || victim.isBehindObserverMaster())
                .allMatch(this::isBaton);
    }

    private boolean isBaton(SimServer member) {
        return Objects.requireNonNull(options.nodes().get(member.address() - 1).ensemble())
                .isBaton();
    }

    private boolean othersAreQuorum(SimServer victim) {
        QuorumVerifier quorum = history.quorum();
        return quorum.isQuorum(sid -> sid != victim.address());
    }

    /**
     * Checks recovery from a copy of the disk in which a log file is missing or truncated, and the snapshots that would
     * cover the gap are deleted.
     */
    private void recoverLogWithGap(SimServer member) {
        Map<Path, byte[]> files = member.disk().contents();
        files.keySet().removeIf(file -> !file.endsWith(Path.of("version-2").resolve(file.getFileName())));
        List<Path> logs = numbered(files, "log.");
        List<Path> snapshots = numbered(files, "snapshot.");
        if (logs.size() < 2 || snapshots.isEmpty()) {
            return;
        }
        context.reached(CoveragePoint.FAULT_LOG_GAP);
        snapshots.subList(1, snapshots.size()).forEach(files::remove);
        recoverWithout(member, files, random.of(logs.subList(0, logs.size() - 1)), random);
        // Also damage the last log file of an epoch. That is the only place where transactions can be missing without a
        // gap in the zxids.
        for (int i = logs.size() - 1; i > 0; i--) {
            if (logs.get(i).toString().endsWith("00000001")) {
                recoverWithout(member, files, logs.get(i - 1), context.chance("end of an epoch"));
                return;
            }
        }
    }

    private void recoverWithout(SimServer member, Map<Path, byte[]> intact, Path damaged, SeededRandom chance) {
        Map<Path, byte[]> files = new TreeMap<>(intact);
        files.computeIfPresent(
                damaged, (file, bytes) -> chance.oneIn(2) ? null : Arrays.copyOf(bytes, chance.nextInt(bytes.length)));
        RecoveredState state;
        try {
            state = member.recoverFrom(files);
        } catch (StorageException refused) {
            return;
        }
        // The log can end with a proposal in flight, for example the deletion of an empty container.
        await(
                "the last log entry to be committed",
                "I15",
                Simulation.LEADER_TICKS_MAX,
                () -> history.lastZxid() >= state.lastZxid());
        ViolationError.unless(
                history.hasDigest(state.lastZxid(), state.tree().digest()),
                "C3",
                "member %s started with an incorrect tree at zxid %x after %s was truncated or removed",
                member.address(),
                state.lastZxid(),
                damaged);
    }

    /** Returns the logs or the snapshots, the oldest first. */
    private static List<Path> numbered(Map<Path, byte[]> files, String prefix) {
        return files.keySet().stream()
                .filter(file -> String.valueOf(file.getFileName()).startsWith(prefix))
                .sorted(Comparator.comparingLong(file ->
                        Long.parseLong(String.valueOf(file.getFileName()).substring(prefix.length()), 16)))
                .toList();
    }

    /** Makes a member miss writes, and then catch up over a link so slow that this takes several times initLimit. */
    private void catchUpSlowly(SimServer victim) {
        context.reached(CoveragePoint.FAULT_SLOW_CATCH_UP);
        victim.crash();
        boolean large = random.oneIn(LARGE_ONE_IN);
        SimClient writer = write(victim, large ? largeWrites() : smallWrites());
        await("the writes to complete", "I15", Simulation.LEADER_TICKS_MAX * 4, writer::isClosed);
        await("members to converge", "I15", Simulation.LEADER_TICKS_MAX, this::runningMembersAreRight);

        int bytesPerTick = large ? 2 * LARGE_BYTES / SLOW_TRANSFER_TICKS : SLOW_BYTES_PER_TICK_MIN;
        Network.Bandwidth thin =
                new Network.Bandwidth(bytesPerTick / SEGMENTS_PER_TICK, options.tickNanos() / SEGMENTS_PER_TICK);
        // Check again that both ends support progress reports. The crash may have caused an election, if another voter
        // was following as a non-voter.
        if (reportsProgress(victim)) {
            members.forEach(member -> cluster.network().limitBandwidth(member, victim, thin));
        }
        List<String> abandoned = new ArrayList<>();
        victim.listen(new ServerEvents() {
            @Override
            public void ensembleProblem(Severity severity, String text) {
                if (text.contains("abandoned")) {
                    abandoned.add(text);
                }
            }
        });
        victim.start();
        // Scale the timeout with the size of the tree: the member may need a snapshot, and the earlier phases can leave
        // a tree of any size.
        int ticks = SLOW_TICKS_MAX + Math.toIntExact(history.tree().dataSizeBytes() / bytesPerTick);
        await("the member to rejoin", "C2", ticks, () -> victim.isServing() || !abandoned.isEmpty());
        ViolationError.unless(abandoned.isEmpty(), "C2", "member %s reports %s", victim.address(), abandoned);
        cluster.network().healAll();
        await("members to converge", "C2", Simulation.LEADER_TICKS_MAX, this::runningMembersAreRight);
    }

    /** Returns writes that leave the tree small. In half of the runs, together they are much larger than the tree. */
    private List<OpRequest> smallWrites() {
        List<OpRequest> requests = new ArrayList<>(List.of(create(PATH, 0, CreateMode.PERSISTENT)));
        boolean overwrites = context.chance("overwrites").oneIn(2);
        if (overwrites) {
            requests.addAll(Collections.nCopies(3, new SetData.Request(PATH, new byte[OVERWRITTEN_BYTES], -1)));
        }
        requests.addAll(Collections.nCopies(overwrites ? 1 : SMALL_WRITES, new SetData.Request(PATH, new byte[1], -1)));
        return requests;
    }

    /**
     * Returns either requests near the request size limit, or ephemeral creates whose paths bring the transaction that
     * closes the session near the transaction size limit.
     */
    private List<OpRequest> largeWrites() {
        context.reached(CoveragePoint.FAULT_LARGE_WRITES);
        if (random.oneIn(2)) {
            return List.of(
                    create(PATH + "-1", LARGE_BYTES, CreateMode.PERSISTENT),
                    create(PATH + "-2", LARGE_BYTES, CreateMode.PERSISTENT));
        }
        int pathLength = ServerLimits.DEFAULTS.txnBytesMax() / 3 + random.between(-50, 10);
        return Stream.of("a", "b", "c")
                .map(letter -> create(PATH + letter.repeat(pathLength - PATH.length()), 0, CreateMode.EPHEMERAL))
                .toList();
    }

    private static OpRequest create(String path, int dataBytes, CreateMode mode) {
        return new Create2.Request(path, new byte[dataBytes], Acl.OPEN, mode.flag());
    }

    private SimClient write(SimServer avoided, List<OpRequest> requests) {
        List<Integer> servers = members.stream()
                .filter(member -> member != avoided)
                .map(SimServer::address)
                .toList();
        SimClient client = new SimClient(
                context,
                cluster.network(),
                host -> cluster.member(SimClient.server(host)),
                SimOptions.CLIENT_BASE + options.clients() + 2,
                own -> options.session(random, servers),
                own -> new Writer(own, requests),
                options.tickNanos() * 30,
                SimClient.NEVER);
        client.start();
        return client;
    }

    /**
     * Restarts a member with a corrupt tree: either alone while a client writes, or with all others so that it may
     * lead.
     */
    private void diverge(SimServer victim) {
        context.reached(CoveragePoint.FAULT_DIVERGED_DATA);
        // Wait until every disk has the last transaction. Otherwise a lagging member might need a snapshot, and could
        // receive the corrupt tree.
        runTicks(2);
        boolean decidable = othersAreQuorum(victim);
        boolean alone = decidable && !victim.isLeader() && !hasObserverMasters() && random.oneIn(2);
        List<SimServer> restarted = alone ? List.of(victim) : members;
        members.forEach(member -> member.expectDivergence(true));
        restarted.forEach(SimServer::crash);
        victim.damageTreeAtNextStart();
        boolean[] led = {false};
        victim.listen(new ServerEvents() {
            @Override
            public void serving(ServerMode mode, long leader, long zxid) {
                led[0] |= mode == ServerMode.LEADER;
            }
        });
        restarted.forEach(SimServer::start);
        if (alone) {
            SimClient writer = write(victim, smallWrites());
            await("the writes to complete", "I15", Simulation.LEADER_TICKS_MAX * 4, writer::isClosed);
        }
        if (decidable) {
            await("the member to be repaired", "C4", 2 * Simulation.LEADER_TICKS_MAX, this::runningMembersAreRight);
            members.forEach(member -> member.expectDivergence(false));
            // Expect a repair only if no client was writing. Otherwise the member may have received a snapshot simply
            // because it was behind.
            if (!alone) {
                context.reached(
                        led[0] ? CoveragePoint.DIVERGED_LEADER_REPAIRED : CoveragePoint.DIVERGED_FOLLOWER_REPAIRED);
                purge(victim);
                ViolationError.unless(hasDivergedFiles(victim), "C4", "%s did not keep its old files", victim);
            }
        } else {
            await("all members to follow one leader", "C5", Simulation.LEADER_TICKS_MAX, this::allServe);
            runTicks(COMPARISON_TICKS);
            context.reached(CoveragePoint.DIVERGENCE_UNDECIDED);
            ViolationError.unless(
                    allServe()
                            && members.stream()
                                    .anyMatch(m -> m.isLeader() && m.view().dataProblem() != null),
                    "C5",
                    "a digest mismatch without a quorum was not reported, or stopped a member: %s",
                    members);
        }
        for (SimServer member : members) {
            ViolationError.unless(
                    decidable && member == victim || !hasDivergedFiles(member),
                    decidable ? "C4" : "C5",
                    "the data of %s was replaced, although no quorum disagreed with it",
                    member);
        }
    }

    private boolean hasObserverMasters() {
        return Objects.requireNonNull(options.nodes().get(0).ensemble()).observerMasterPort() != 0;
    }

    /** Takes enough new snapshots that all files from before the repair become obsolete, and then purges them. */
    private void purge(SimServer member) {
        for (int i = 0; i <= StorageOp.Purge.SNAPSHOTS_KEPT_MIN; i++) {
            SimClient writer = write(member, List.of(create(PATH, 0, CreateMode.EPHEMERAL)));
            await("a write to complete", "I15", Simulation.LEADER_TICKS_MAX, writer::isClosed);
            member.step(Server::takeSnapshot);
            runTicks(1);
        }
        member.purge();
        runTicks(1);
    }

    private static boolean hasDivergedFiles(SimServer member) {
        return member.disk().contents().keySet().stream()
                .anyMatch(file -> file.toString().contains("baton-diverged."));
    }

    private boolean allServe() {
        return members.stream().allMatch(SimServer::isServing);
    }

    private boolean runningMembersAreRight() {
        ZxidDigest right = new ZxidDigest(history.lastZxid(), history.tree().digest());
        return members.stream()
                .filter(SimServer::isUp)
                .allMatch(member -> member.isServing() && member.view().digest().equals(right));
    }

    private void await(String what, String rule, int ticks, BooleanSupplier condition) {
        for (int tick = 0; !condition.getAsBoolean(); tick++) {
            ViolationError.unless(tick < ticks, rule, "timed out waiting for '%s': %s", what, members);
            runTicks(1);
        }
    }

    private void runTicks(int ticks) {
        long until = context.now() + ticks * options.tickNanos();
        boolean more = true;
        while (more) {
            more = context.events().step(until);
        }
    }
}
