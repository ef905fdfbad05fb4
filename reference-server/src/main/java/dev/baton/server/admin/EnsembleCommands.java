package dev.baton.server.admin;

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
import java.util.ArrayList;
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
                        .map(other -> member(ensemble, other))
                        .toList();
        return new JsonObject().with("synced_observers", observers.size()).with("observers", observers);
    }

    static JsonObject votingView(Ensemble ensemble) {
        JsonObject voters = new JsonObject();
        for (EnsembleMember member : ensemble.config().members().values()) {
            if (member.voter()) {
                voters.with(
                        Long.toString(member.serverId()),
                        new JsonObject()
                                .with("server_addresses", texts(member, Address::quorumPort))
                                .with("election_addresses", texts(member, Address::electionPort))
                                .with("client_address", clientAddress(ensemble, member))
                                .with("learner_type", "participant"));
            }
        }
        return new JsonObject().with("current_config", voters);
    }

    private static String clientAddress(Ensemble ensemble, EnsembleMember member) {
        return member.serverId() == ensemble.self()
                ? ensemble.clientAddress()
                : member.client().text();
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

    private static List<String> texts(EnsembleMember member, ToIntFunction<Address> port) {
        return member.addresses().stream()
                .map(one -> address(one.host(), port.applyAsInt(one)))
                .toList();
    }

    /** Describes the addresses of this member as Apache ZooKeeper does. All of them are reported as reachable. */
    private static JsonObject addresses(EnsembleMember self, ToIntFunction<Address> port) {
        List<String> all = texts(self, port);
        List<Integer> ports =
                self.addresses().stream().map(port::applyAsInt).distinct().toList();
        return new JsonObject()
                .with("empty", false)
                .with("all_addresses", all)
                .with(
                        "wildcard_addresses",
                        ports.stream().map(one -> address("0.0.0.0", one)).toList())
                .with("all_ports", ports)
                .with("all_host_strings", self.hosts())
                .with("reachable_address", all.get(0))
                .with("all_reachable_addresses", all)
                .with("all_reachable_addresses_or_all", all)
                .with("reachable_or_one", all.get(0))
                .with("one", all.get(0));
    }

    /** Lists all other members, with their problems and, on the leader, their lag. */
    static JsonObject members(Ensemble ensemble) {
        List<JsonObject> members = new ArrayList<>();
        ensemble.others().forEach(other -> members.add(member(ensemble, other)));
        EnsembleMember self = ensemble.config().members().get(ensemble.self());
        return new JsonObject()
                .with("self", ensemble.self())
                .with("self_address", self == null ? null : address(self.host(), self.quorumPort()))
                .with("self_voter", self != null && self.voter())
                .with("self_conditions", HealthCommands.labels(ensemble.conditions()))
                .with("leader", ensemble.stats().leader())
                .with("ready", ensemble.stats().isReady())
                .with("members", members);
    }

    private static JsonObject member(Ensemble ensemble, MemberStatus other) {
        JsonObject json = new JsonObject()
                .with("id", other.id())
                .with("address", other.address())
                .with("voter", other.voter())
                .with("leader", other.id() == ensemble.stats().leader())
                .with("state", other.presence().label())
                .with("reachable", other.reachable())
                .with("conditions", HealthCommands.labels(other.conditions()))
                .with("problem", other.problem())
                .with("last_problem", other.lastProblem())
                .with("since_millis", other.sinceMillis());
        return ensemble.stats().mode() == ServerMode.LEADER && other.lagCount() != MemberStatus.NO_LAG
                ? json.with("lag_transactions", other.lagCount()).with("lag_millis", other.lagMillis())
                : json;
    }

    private static String address(String host, int port) {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
