package dev.baton.simulation.run;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.session.SessionPasswords;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.statemachine.SessionPolicy;
import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.log.Zxid;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.client.RestoreWorkload;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.disk.ChainedLog;
import dev.baton.simulation.disk.DiskCopy;
import dev.baton.simulation.instrument.InstrumentingClassLoader;
import dev.baton.simulation.instrument.SimulatedJdk;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.operator.MemberPlan;
import dev.baton.simulation.process.SimCluster;
import dev.baton.simulation.process.SimServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Replaces the history of an ensemble under running clients. An operator restores a backup of all disks, or rebuilds the
 * ensemble from empty ones, so zxids go back and are used again for other data. Or the operator uses the code of
 * {@code baton restore} or {@code baton init}; then zxids must keep growing, and no old session may survive.
 *
 * <p>This breaks nearly every rule that the other phases check, by design. So the phase has its own ensemble and
 * clients, and the checks of the servers continue from the history of the backup.
 */
final class RestorePhase implements SimCluster {
    private static final int CLIENTS = 2;
    private static final int ROUNDS = 2;
    private static final int CONVERGENCE_TICKS_MAX = 120;

    private final SimContext context;
    private final SimOptions options;
    private final SeededRandom random;
    private final Network network;
    private final EnsembleConfig ensemble;
    private final List<SimServer> servers = new ArrayList<>();
    private final List<SimClient> clients = new ArrayList<>();
    private final RestoreWorkload workload;
    private HistoryChecker history;

    /** The sessions that the ensemble had before a tool replaced its data. */
    private final Set<Long> oldSessions = new TreeSet<>();

    /** The disks of all members, and the history that they contain. */
    private record Backup(List<DiskCopy> disks, HistoryChecker history) {}

    RestorePhase(SimContext context, SimOptions options) {
        this.context = context;
        this.options = options;
        random = context.chance("restore");
        network = new Network(context, options.networkDelayMax());
        int members = random.oneIn(2) ? 1 : 3;
        ensemble = MemberPlan.ensembleConfig(members, 0);
        history = emptyHistory();
        SessionPolicy sessions = options.nodes().get(0).sessions();
        for (int id = 1; id <= members; id++) {
            ServerConfig config = ServerConfig.standalone(SessionPasswords.apacheCompatible())
                    .withSessions(sessions)
                    .withSeed(random.nextLong())
                    .withEnsemble(ZabConfig.of(id, ensemble, options.tickNanos(), 10, 5));
            servers.add(new SimServer(this, config, id, options.diskLatencyMax()));
        }
        workload = InstrumentingClassLoader.restoreWorkload(context, options.tickNanos() / 2);
        List<Integer> addresses = servers.stream().map(SimServer::address).toList();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new SimClient(
                    context,
                    network,
                    host -> member(SimClient.server(host)),
                    SimOptions.CLIENT_BASE + i,
                    client -> options.session(random, addresses),
                    client -> workload.join(client, random),
                    options.tickNanos() * 30,
                    SimClient.NEVER));
        }
    }

    private HistoryChecker emptyHistory() {
        HistoryChecker empty = new HistoryChecker(
                context, QuorumVerifier.of(ensemble), id -> member(id).stored());
        if (options.hasLocalSessions()) {
            empty.allowLocalSessions();
        }
        return empty;
    }

    void run() {
        SimulatedJdk.enter(context, workload::check);
        workload.follow(history);
        servers.forEach(SimServer::start);
        clients.forEach(SimClient::start);
        for (int round = 0; round < ROUNDS; round++) {
            write();
            boolean rebuilds = random.oneIn(3);
            boolean usesTool = random.oneIn(2);
            Backup backup = rebuilds ? nothing() : backUp();
            DataTree saved = rebuilds || !usesTool ? new DataTree() : savedTree();
            write();
            if (random.oneIn(2)) {
                // In half of the runs, let the clients finish their requests first. In the others, requests are still
                // in flight during the restore.
                converge();
            }
            servers.forEach(SimServer::checkLossOfLogDir);
            oldSessions.clear();
            if (usesTool) {
                context.reached(rebuilds ? CoveragePoint.FAULT_INIT_TOOL : CoveragePoint.FAULT_RESTORE_TOOL);
                restore(writtenByTool(saved, backup.history()));
            } else {
                context.reached(rebuilds ? CoveragePoint.FAULT_REBUILD : CoveragePoint.FAULT_RESTORE);
                restore(backup);
            }
            if (random.oneIn(2)) {
                write();
            }
            converge();
        }
    }

    private Backup nothing() {
        return new Backup(servers.stream().map(server -> DiskCopy.empty()).toList(), emptyHistory());
    }

    private Backup backUp() {
        // Restart first, because the checker knows the exact content of each disk after a recovery.
        restart();
        return new Backup(
                servers.stream()
                        .map(server -> server.stored().copy(server.disk()))
                        .toList(),
                history.copyInto(emptyHistory()));
    }

    /** Reads the last committed state from the files of a member that has it. */
    private DataTree savedTree() {
        long zxid = history.lastZxid();
        SimServer source = servers.stream()
                .filter(server ->
                        history.isDecided(zxid, server.stored().ordered().chainAt(zxid)))
                .findFirst()
                .orElseThrow();
        try {
            return source.storedTreeAt(zxid);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the disks that the tool writes for a tree, and checks that fencing tokens will grow. */
    private Backup writtenByTool(DataTree tree, HistoryChecker saved) {
        // With a backup, the tool knows only the backup's last zxid. Without one, the operator supplies the highest
        // fencing token.
        long known = saved.lastZxid() == 0 ? history.lastZxid() : saved.lastZxid();
        long epoch = SimServer.epochAfterRestore(known);
        long zxid = Zxid.start(epoch);
        // Let the simulator choose the ensemble identity, because the restore tool's random choice is not reproducible.
        long ensembleId = random.nextLong() | 1;
        ViolationError.unless(
                zxid > history.lastZxid(),
                "RESTORE",
                "zxids continue at %x after the restore, but %x was already committed",
                zxid,
                history.lastZxid());
        saved.tree().sessions().forEach((id, timeoutMillis) -> oldSessions.add(id));
        history.tree().sessions().forEach((id, timeoutMillis) -> oldSessions.add(id));
        ChainedLog log = saved.restoreAt(zxid);
        List<DiskCopy> disks = new ArrayList<>();
        try {
            for (SimServer server : servers) {
                disks.add(new DiskCopy(server.restoredFiles(tree, epoch, ensembleId), log, epoch, epoch));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Backup(disks, saved);
    }

    private void checkOldSessions() {
        for (SimServer server : servers) {
            if (server.isServing()) {
                server.view().sessions().stream()
                        .flatMap(bucket -> bucket.sessionIds().stream())
                        .forEach(id -> ViolationError.unless(
                                !oldSessions.contains(id), "RESTORE", "session %x survived a restore", id));
            }
        }
    }

    private void restore(Backup backup) {
        context.print("!", "restore to 0x" + Long.toHexString(backup.history().lastZxid()));
        servers.forEach(SimServer::crash);
        for (int i = 0; i < servers.size(); i++) {
            servers.get(i).replaceDisk(backup.disks().get(i));
        }
        history = backup.history();
        workload.follow(history);
        servers.forEach(SimServer::start);
        // Force up to two more elections. Each one raises the zxids, so a server may then accept a client that has seen
        // newer data than the backup contains, and resume that client's session.
        for (int elections = random.nextInt(3); elections > 0; elections--) {
            runTicks(1);
            restart();
        }
    }

    private void restart() {
        servers.forEach(SimServer::crash);
        servers.forEach(SimServer::start);
    }

    private void write() {
        workload.setWriting(true);
        for (int ticks = random.between(4, 16); ticks > 0; ticks--) {
            runTicks(1);
            if (random.oneIn(8)) {
                random.of(clients).disconnect();
            }
        }
    }

    /** Checks that all client-side caches and views converge on the committed data after the writes have stopped. */
    private void converge() {
        workload.setWriting(false);
        int ticks = 0;
        while (true) {
            runTicks(1);
            boolean idle = clients.stream().allMatch(SimClient::isIdle);
            List<String> stale = workload.staleCopies();
            if (idle && stale.isEmpty()) {
                return;
            }
            ViolationError.unless(++ticks < CONVERGENCE_TICKS_MAX, "FRESH", "%s %s", stale, clients);
        }
    }

    private void runTicks(int ticks) {
        long until = context.now() + ticks * options.tickNanos();
        boolean more = true;
        while (more) {
            more = context.events().step(until);
        }
        checkOldSessions();
    }

    @Override
    public SimContext context() {
        return context;
    }

    @Override
    public Network network() {
        return network;
    }

    @Override
    public HistoryChecker historyChecker() {
        return history;
    }

    @Override
    public SimServer member(long id) {
        return servers.get((int) id - 1);
    }
}
