package dev.baton.server.admin;

import dev.baton.server.admin.contract.Members;
import dev.baton.server.admin.contract.TextFormat;
import dev.baton.server.admin.contract.VotingView;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.ensemble.EnsembleMember.Address;
import dev.baton.server.health.Condition;
import dev.baton.server.health.Presence;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.stats.EnsembleStats;
import dev.baton.server.stats.MemberStatus;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.zab.log.Zxid;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * Describes the ensemble as this member sees it: {@code leader}, {@code observers}, {@code voting_view},
 * {@code zabstate} and {@code members}.
 */
final class EnsembleCommands {
    private EnsembleCommands() {}

    /**
     * The ensemble and this member's place in it.
     *
     * @param config the active configuration
     * @param self this member's server ID
     * @param clientAddress the address where this member accepts clients
     * @param lastZxid the last transaction that this member has applied
     * @param conditions what this member reports about itself
     */
    record Ensemble(
            EnsembleConfig config,
            long self,
            String clientAddress,
            EnsembleStats stats,
            List<MemberStatus> others,
            long lastZxid,
            Set<Condition> conditions) {}

    /** @throws AdminException for a standalone server */
    static Ensemble ensemble(AdminContext context) {
        ServerView view = context.view();
        EnsembleConfig config = view.ensembleConfig();
        if (config == null) {
            throw AdminException.unavailable("This is a standalone server, not a member of an ensemble.");
        }
        return new Ensemble(
                config,
                context.info().serverId(),
                context.info().clientAddress(),
                view.ensemble(),
                view.members(),
                view.serverStats().lastZxid(),
                view.conditions());
    }

    static JsonObject leader(Ensemble ensemble) {
        EnsembleMember leader = ensemble.config().members().get(ensemble.stats().leader());
        return new JsonObject()
                .with("is_leader", ensemble.stats().mode() == ServerMode.LEADER)
                .with("leader_id", ensemble.stats().leader())
                .with("leader_ip", leader == null ? "" : leader.host());
    }

    /** Lists the observers that follow this leader. */
    static JsonObject observers(Ensemble ensemble) {
        List<JsonObject> observers = ensemble.stats().mode() != ServerMode.LEADER
                ? List.of()
                : ensemble.others().stream()
                        .filter(other -> !other.voter() && other.presence() == Presence.SERVING)
                        .map(other -> JsonObject.of(member(ensemble, other)))
                        .toList();
        return new JsonObject().with("synced_observers", observers.size()).with("observers", observers);
    }

    static VotingView votingView(Ensemble ensemble) {
        return VotingView.of(
                ensemble.config().members().values(),
                member -> member.serverId() == ensemble.self()
                        ? ensemble.clientAddress()
                        : member.client().text());
    }

    static JsonObject zabState(Ensemble ensemble) {
        EnsembleMember self = ensemble.config().members().get(ensemble.self());
        return new JsonObject()
                .with("myid", ensemble.self())
                .with("is_leader", ensemble.stats().mode() == ServerMode.LEADER)
                .with("quorum_address", self == null ? null : addresses(self, Address::quorumPort))
                .with("election_address", self == null ? null : addresses(self, Address::electionPort))
                .with("client_address", ensemble.clientAddress())
                .with("voting", self != null && self.voter())
                .with("last_zxid", TextFormat.hex(ensemble.lastZxid()))
                .with("zab_epoch", Zxid.epoch(ensemble.lastZxid()))
                .with("zab_counter", Zxid.counter(ensemble.lastZxid()))
                .with("zabstate", ensemble.stats().phase().name().toLowerCase(Locale.ROOT));
    }

    /** Describes the addresses of this member as Apache ZooKeeper does. All of them are reported as reachable. */
    private static JsonObject addresses(EnsembleMember self, ToIntFunction<Address> port) {
        List<String> all = VotingView.addresses(self, port);
        List<Integer> ports =
                self.addresses().stream().map(port::applyAsInt).distinct().toList();
        return new JsonObject()
                .with("empty", false)
                .with("all_addresses", all)
                .with(
                        "wildcard_addresses",
                        ports.stream()
                                .map(one -> TextFormat.address("0.0.0.0", one))
                                .toList())
                .with("all_ports", ports)
                .with("all_host_strings", self.hosts())
                .with("reachable_address", all.get(0))
                .with("all_reachable_addresses", all)
                .with("all_reachable_addresses_or_all", all)
                .with("reachable_or_one", all.get(0))
                .with("one", all.get(0));
    }

    /** Lists all other members, with their problems and, on the leader, their lag. */
    static Members members(Ensemble ensemble) {
        EnsembleMember self = ensemble.config().members().get(ensemble.self());
        return new Members(
                ensemble.self(),
                self == null ? null : TextFormat.address(self.host(), self.quorumPort()),
                self != null && self.voter(),
                ensemble.conditions(),
                ensemble.stats().leader(),
                ensemble.stats().isReady(),
                ensemble.others().stream().map(other -> member(ensemble, other)).toList());
    }

    private static Members.Row member(Ensemble ensemble, MemberStatus other) {
        boolean hasLag = ensemble.stats().mode() == ServerMode.LEADER && other.lagCount() != MemberStatus.NO_LAG;
        return new Members.Row(
                other.id(),
                other.address(),
                other.voter(),
                other.id() == ensemble.stats().leader(),
                other.presence(),
                other.reachable(),
                other.conditions(),
                other.problem(),
                other.lastProblem(),
                other.sinceMillis(),
                hasLag ? other.lagCount() : null,
                hasLag ? other.lagMillis() : null,
                null);
    }
}
