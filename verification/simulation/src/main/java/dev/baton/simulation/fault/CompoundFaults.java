package dev.baton.simulation.fault;

import dev.baton.server.statemachine.Server;
import dev.baton.server.zab.StorageOp;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.disk.DiskCopy;
import dev.baton.simulation.net.Host;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.SetData;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sequences of faults that are harmful only in combination, and that random schedules would rarely produce. Each of
 * them has driven an ensemble into an invalid state, or could have.
 */
final class CompoundFaults {
    private static final int LOOKS_PER_TICK = 200;
    private static final int DESERTED_BELOW = 5;

    private final SimContext context;
    private final Network network;
    private final List<SimServer> servers;
    private final long tickNanos;

    CompoundFaults(SimContext context, Network network, List<SimServer> servers, long tickNanos) {
        this.context = context;
        this.network = network;
        this.servers = servers;
        this.tickNanos = tickNanos;
    }

    /**
     * Stalls all disks except the target's, and breaks the target's connection to the leader. The target reconnects
     * with uncommitted entries, which may stay uncommitted for a long time.
     */
    void stallOthers(SimServer target, long nanos) {
        context.reached(CoveragePoint.FAULT_STALLED_OTHERS);
        SimServer quick = target.isLeader() ? servers.get(target.address() % servers.size()) : target;
        for (SimServer server : servers) {
            if (server != quick) {
                server.disk().stallUntil(context.now() + nanos);
            }
        }
        context.events()
                .after(
                        nanos / 8,
                        () -> servers.stream()
                                .filter(SimServer::isLeader)
                                .forEach(leader -> network.resetBetween(quick, leader)));
    }

    /**
     * Isolates the leader without its noticing. The other members lose power and so forget the leader. They elect a new
     * one, which crashes at about the time it chooses an epoch. The remaining members then reconnect to the old leader.
     */
    void coup(SimServer leader, long nanos, int orders) {
        context.reached(CoveragePoint.FAULT_COUP);
        for (SimServer server : servers) {
            if (server != leader && server.isUp()) {
                cut(leader, server, nanos);
                cut(server, leader, nanos);
                server.losePower();
                context.events().after(tickNanos / 20, () -> start(server));
            }
        }
        watchForPretender(leader, context.now() + nanos, orders);
    }

    private void watchForPretender(SimServer leader, long until, int orders) {
        for (SimServer server : servers) {
            if (server != leader && server.isPretender()) {
                server.crashAfter(orders);
                context.events().after(tickNanos / 4, () -> {
                    server.crash();
                    context.events().after(tickNanos * 2, () -> start(server));
                });
                return;
            }
        }
        if (context.now() < until) {
            context.events().after(tickNanos / LOOKS_PER_TICK, () -> watchForPretender(leader, until, orders));
        }
    }

    private static void start(SimServer server) {
        if (!server.isUp()) {
            server.start();
        }
    }

    /**
     * Stops a member while the ensemble commits transactions, and restarts it when a new epoch begins. The member loses
     * power while it is writing the missing transactions and the epoch to disk.
     */
    void laggard(SimServer server, long awayNanos, long behindNanos) {
        context.reached(CoveragePoint.FAULT_LAGGARD);
        server.crash();
        unlessHealed(awayNanos, () -> {
            for (SimServer leader : servers) {
                if (leader.isLeader()) {
                    leader.crash();
                    context.events().after(tickNanos, () -> start(leader));
                }
            }
            start(server);
            server.onEpochs(epochs -> {
                int life = server.incarnation();
                if (epochs.current() > server.stored().durableCurrentEpoch()) {
                    unlessHealed(behindNanos, () -> {
                        if (server.incarnation() == life) {
                            server.losePower();
                        }
                    });
                }
            });
        });
        context.events().after(awayNanos + tickNanos * 8, () -> start(server));
    }

    /**
     * Makes each new leader write an epoch to disk and lose power before any other member has received it,
     * {@code rounds} times. The others then choose an epoch without it, and it comes back with a later one.
     */
    void falseStarts(SimServer leader, int rounds) {
        context.reached(CoveragePoint.FAULT_FALSE_STARTS);
        leader.crash();
        awaitChoice(leader, rounds);
        context.events().after(tickNanos * 14, () -> servers.forEach(CompoundFaults::start));
    }

    private void awaitChoice(SimServer away, int rounds) {
        for (SimServer server : servers) {
            if (server != away) {
                server.onEpochs(epochs -> {
                    if (server.isPretender()
                            && epochs.accepted() > server.stored().durableAcceptedEpoch()) {
                        servers.forEach(each -> each.onEpochs(ordered -> {}));
                        muteUntilDurable(server, epochs.accepted(), () -> fall(away, server, rounds));
                    }
                });
            }
        }
    }

    /** Blocks all messages of the member until this epoch is durable on its disk. */
    private void muteUntilDurable(SimServer server, long epoch, Runnable then) {
        int healing = network.healings();
        List<SimServer> others =
                servers.stream().filter(other -> other != server).toList();
        others.forEach(other -> network.cut(server, other));
        int life = server.incarnation();
        look(() -> server.incarnation() != life || server.stored().durableAcceptedEpoch() >= epoch, () -> {
            if (server.incarnation() == life) {
                then.run();
            }
            others.forEach(other -> network.mend(server, other, healing));
        });
    }

    private void look(BooleanSupplier condition, Runnable then) {
        if (condition.getAsBoolean()) {
            then.run();
        } else {
            unlessHealed(tickNanos / LOOKS_PER_TICK, () -> look(condition, then));
        }
    }

    /**
     * Cuts the power of all members that took part in the election, so that they forget its result. Then restarts all
     * members but one.
     */
    private void fall(SimServer away, SimServer chosen, int rounds) {
        boolean again = rounds > 1;
        for (SimServer server : servers) {
            if (server != away && server.isUp()) {
                server.losePower();
            }
            if (server != (again ? away : chosen)) {
                context.events().after(tickNanos / 20, () -> start(server));
            }
        }
        if (again) {
            unlessHealed(tickNanos / 20, () -> awaitChoice(away, rounds - 1));
        } else {
            context.events().after(tickNanos * 6, () -> start(chosen));
        }
    }

    /** Takes several snapshots and then purges the older files, so that members that were offline need a snapshot. */
    void purge(SimServer server) {
        int count = StorageOp.Purge.SNAPSHOTS_KEPT_MIN + 1;
        for (int i = 0; i < count; i++) {
            unlessHealed(i * tickNanos / 2, () -> server.whenAwake(() -> server.step(Server::takeSnapshot)));
        }
        unlessHealed(
                count * tickNanos / 2,
                () -> server.whenAwake(() -> {
                    context.reached(CoveragePoint.FAULT_PURGE);
                    server.purge();
                }));
    }

    /**
     * Stops some members, so that they miss transactions. Then all processes stop, and the target member comes back
     * with a different disk. The target forms a quorum with the members that were stopped first, but that quorum must
     * wait for the remaining members.
     *
     * @param source the member whose disk image from an earlier epoch is given to the target, possibly the target
     *     itself; null for an empty disk
     */
    void replaceDisk(SimServer target, long awayNanos, @Nullable SimServer source) {
        DiskCopy content = DiskCopy.empty();
        boolean old = source != null;
        if (source != null) {
            servers.forEach(SimServer::crash);
            servers.forEach(CompoundFaults::start);
            content = source.stored().copy(source.disk());
        }
        DiskCopy next = content;
        List<SimServer> first = smallestQuorumWith(target);
        unlessHealed(
                old ? tickNanos * 8 : 0,
                () -> first.stream().filter(server -> server != target).forEach(SimServer::crash));
        unlessHealed(awayNanos + tickNanos * 8, () -> {
            servers.forEach(SimServer::crash);
            if (target.historyChecker().survives(target.address(), next)) {
                CoveragePoint copy = source == target ? CoveragePoint.FAULT_OLD_DISK : CoveragePoint.FAULT_COPIED_DISK;
                context.reached(old ? copy : CoveragePoint.FAULT_NEW_DISK);
                target.replaceDisk(next);
            }
            first.forEach(CompoundFaults::start);
        });
        context.events().after(awayNanos + tickNanos * 28, () -> servers.forEach(CompoundFaults::start));
    }

    private List<SimServer> smallestQuorumWith(SimServer target) {
        List<SimServer> members = new ArrayList<>(List.of(target));
        for (SimServer server : servers) {
            boolean complete =
                    target.historyChecker().quorum().isQuorum(sid -> members.contains(servers.get((int) sid - 1)));
            if (!complete && server != target) {
                members.add(server);
            }
        }
        return members;
    }

    /**
     * Lets a client reach only the old leader, while the other members elect a new one without the old leader noticing.
     * The old leader's replies then do not prove that the client's session is alive.
     *
     * @param ticks how long the old leader is paused and isolated; with a small value it is not paused, and its
     *     connections to the other members are broken instead
     */
    void lonely(SimClient client, SimServer leader, long aloneNanos, int ticks) {
        for (SimServer other : servers) {
            if (other != leader) {
                cut(client, other, aloneNanos);
                cut(other, client, aloneNanos);
            }
        }
        network.resetAll(client);
        if (ticks < DESERTED_BELOW) {
            context.reached(CoveragePoint.FAULT_CLIENT_DESERTED);
            unlessHealed(tickNanos * 3, () -> desert(client, leader, aloneNanos - tickNanos * 3));
        } else {
            context.reached(CoveragePoint.FAULT_CLIENT_LONELY);
            unlessHealed(tickNanos * 3, () -> freeze(client, leader, tickNanos * ticks));
        }
    }

    /**
     * Delays a paused client's write, first on the way to the client's member and then on the way to the leader. The
     * leader receives no ACKs in the meantime, so the write arrives after the leader has proposed closing the expired
     * session, but before that proposal is committed.
     */
    void late(SimClient client, SimServer leader) {
        context.reached(CoveragePoint.FAULT_CLIENT_LATE);
        long heldNanos = client.timeoutNanos() - tickNanos;
        servers.forEach(server -> cut(client, server, heldNanos));
        client.submit(new SetData.Request("/", new byte[0], -1), "/", (response, zxid, error) -> {});
        client.pause(heldNanos + tickNanos * 3);
        unlessHealed(
                heldNanos - 1,
                () -> servers.stream()
                        .filter(other -> other != leader)
                        .forEach(other -> cut(other, leader, tickNanos * 3)));
    }

    private void freeze(SimClient client, SimServer leader, long nanos) {
        leader.pause(nanos);
        for (SimServer other : servers) {
            if (other != leader) {
                cut(leader, other, nanos + tickNanos * 2);
                cut(other, leader, nanos + tickNanos * 2);
            }
        }
        context.events().after(nanos - tickNanos, () -> network.resetAll(client));
    }

    /**
     * Breaks the connections between the leader and the other members so that only those members notice. They
     * immediately elect a new leader, while the old leader remains unaware for the given time.
     */
    private void desert(SimClient client, SimServer leader, long nanos) {
        if (!leader.isLeader()) {
            return;
        }
        for (SimServer other : servers) {
            if (other != leader) {
                cut(other, leader, nanos);
                network.resetBetween(leader, other);
            }
        }
        context.events().after(tickNanos * 2, () -> network.resetAll(client));
    }

    /** Runs an action after a delay, unless all faults have been healed by then. */
    void unlessHealed(long nanos, Runnable action) {
        int healing = network.healings();
        context.events().after(nanos, () -> {
            if (network.healings() == healing) {
                action.run();
            }
        });
    }

    private void cut(Host from, Host to, long nanos) {
        int healing = network.healings();
        network.cut(from, to);
        context.events().after(nanos, () -> network.mend(from, to, healing));
    }
}
