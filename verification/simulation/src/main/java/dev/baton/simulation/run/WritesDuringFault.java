package dev.baton.simulation.run;

import dev.baton.client.event.ConnectionState;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.client.WriteProbe;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.fault.Fault;
import dev.baton.simulation.fault.FaultInjector;
import dev.baton.simulation.fault.FaultKind;
import dev.baton.simulation.process.SimCluster;
import dev.baton.simulation.process.SimServer;
import java.util.List;

/**
 * Checks that writes complete while a majority is healthy and connected (rule I17). One member, usually the leader,
 * suffers a single long fault, while a client that can reach the other members writes continuously.
 */
final class WritesDuringFault {
    /**
     * A fault that affects one member.
     *
     * @param ticks how long the fault lasts
     * @param gapTicksMax the longest allowed time without a successful write
     */
    private record Trouble(FaultKind kind, int ticks, int gapTicksMax) {}

    /**
     * Faults that may require a new leader. The gap covers syncLimit, an election, and the client's failover to another
     * member.
     */
    private static final List<Trouble> LONG = List.of(
            new Trouble(FaultKind.DISK_STALL, 40, 20),
            new Trouble(FaultKind.ISOLATE, 40, 20),
            new Trouble(FaultKind.CRASH, 40, 20));

    /** A fault that is shorter than syncLimit, so that no other member notices it. */
    private static final Trouble SHORT_STALL = new Trouble(FaultKind.DISK_STALL, 4, 2);

    private final SimOptions options;
    private final SimContext context;
    private final SimCluster cluster;
    private final List<SimServer> members;
    private final FaultInjector injector;
    private final SeededRandom random;

    /** @param members the members in service */
    WritesDuringFault(SimOptions options, SimCluster cluster, List<SimServer> members, FaultInjector injector) {
        this.options = options;
        this.context = cluster.context();
        this.cluster = cluster;
        this.members = members;
        this.injector = injector;
        this.random = context.chance("writes during a fault");
    }

    /** Causes the fault in a healthy ensemble, and returns when it is over. The caller heals what remains. */
    void run() {
        int victim = victim();
        QuorumVerifier quorum = cluster.historyChecker().quorum();
        if (options.members() == 1 || !quorum.isQuorum(sid -> sid != victim)) {
            return;
        }
        // Use the short disk stall only if it cannot coincide with an election, which would exceed the allowed gap
        // between writes. An election can happen if an epoch runs out of zxids. It can also happen if a voter is
        // following as a non-voter: that voter's disk then counts toward no quorum, so a stall at the leader forces an
        // election.
        boolean mayStallBriefly = options.hasLongEpochs() && allVote(quorum);
        Trouble trouble = mayStallBriefly && random.oneIn(3) ? SHORT_STALL : random.of(LONG);
        // The probe avoids the faulty member, unless the fault is a disk stall: a member with a stalled disk must still
        // serve its clients.
        List<Integer> reachable = members.stream()
                .map(SimServer::address)
                .filter(member -> member != victim || trouble.kind() == FaultKind.DISK_STALL)
                .toList();
        WriteProbe[] probe = new WriteProbe[1];
        SimClient client = new SimClient(
                context,
                cluster.network(),
                host -> cluster.member(SimClient.server(host)),
                SimOptions.CLIENT_BASE + options.clients(),
                own -> options.session(random, reachable),
                own -> probe[0] = new WriteProbe(own, options.tickNanos() / 2),
                options.tickNanos() * 30,
                SimClient.NEVER);
        long committedBefore = members.stream()
                .filter(SimServer::isServing)
                .mapToLong(member -> member.stats().committedZxid())
                .max()
                .orElse(0);
        client.start();
        awaitWrites(
                probe,
                reachable,
                context.now() + options.tickNanos(),
                LONG.get(0).gapTicksMax());
        // Inject the fault only if all members still serve. The delayed follow-up of an earlier fault may have stopped
        // another member, and a second fault would then be too many.
        if (members.stream().allMatch(SimServer::isServing)
                && (!trouble.equals(SHORT_STALL) || allAnswer(committedBefore))) {
            strike(trouble, victim);
            awaitWrites(probe, reachable, context.now() + trouble.ticks() * options.tickNanos(), trouble.gapTicksMax());
        }
        client.leave();
        while (client.state() != ConnectionState.CLOSED) {
            runFor(options.tickNanos());
        }
    }

    private void strike(Trouble trouble, int victim) {
        context.reached(CoveragePoint.WROTE_DURING_FAULT);
        injector.strike(new Fault(
                context.now() / SimContext.MILLI,
                trouble.kind(),
                victim,
                victim,
                trouble.ticks() * options.tickMillis(),
                0));
    }

    /** Returns whether each voter acknowledges the proposals of the leader. */
    private boolean allVote(QuorumVerifier quorum) {
        return members.stream()
                .filter(SimServer::isLeader)
                .anyMatch(leader ->
                        leader.stats().syncedFollowerCount() == quorum.voters().size() - 1);
    }

    /**
     * Returns whether the leader hears from all voters. A connection may have broken silently just before the faults
     * were healed, too recently for the leader to notice, so each member must also have applied a write since then.
     */
    private boolean allAnswer(long committedBefore) {
        return members.stream().allMatch(member -> member.stats().committedZxid() > committedBefore)
                && members.stream()
                        .filter(SimServer::isLeader)
                        .flatMap(leader -> leader.view().members().stream())
                        .noneMatch(member -> member.voter() && member.problem() != null);
    }

    private int victim() {
        int leader = members.stream()
                .filter(SimServer::isLeader)
                .findFirst()
                .map(SimServer::address)
                .orElse(1);
        return random.oneIn(4) ? random.of(members).address() : leader;
    }

    /**
     * Waits, and checks that writes keep succeeding. Stops checking if a healthy member dies, since some faults from
     * the earlier phase of the run trigger further ones after a delay.
     */
    private void awaitWrites(WriteProbe[] probe, List<Integer> healthy, long until, int gapTicksMax) {
        long begun = context.now();
        int deaths = deaths(healthy);
        long applied = appliedByAll();
        long appliedAt = begun;
        while ((context.now() < until || probe[0].succeededAt() < begun) && deaths(healthy) == deaths) {
            runFor(options.tickNanos() / 4);
            if (appliedByAll() > applied) {
                applied = appliedByAll();
                appliedAt = context.now();
            }
            // With few proposals in flight, the probe's write can queue for several ticks behind those of other
            // clients. That is not an outage as long as every member, including the faulty one, keeps applying the
            // other clients' writes.
            boolean queued = options.limitsProposals() && context.now() - appliedAt <= options.tickNanos() / 2;
            int allowedTicks = queued ? LONG.get(0).gapTicksMax() : gapTicksMax;
            long gap = context.now() - Math.max(begun, probe[0].succeededAt());
            ViolationError.unless(
                    gap <= allowedTicks * options.tickNanos(),
                    "I17",
                    "no write succeeded for %s ms although a majority is healthy: %s",
                    gap / SimContext.MILLI,
                    members);
        }
    }

    private long appliedByAll() {
        return members.stream()
                .mapToLong(member -> member.isUp() ? member.view().digest().zxid() : 0)
                .min()
                .orElse(0);
    }

    private int deaths(List<Integer> numbers) {
        return numbers.stream()
                .mapToInt(number -> cluster.member(number).incarnation())
                .sum();
    }

    private void runFor(long nanos) {
        long until = context.now() + nanos;
        boolean more = true;
        while (more) {
            more = context.events().step(until);
        }
    }
}
