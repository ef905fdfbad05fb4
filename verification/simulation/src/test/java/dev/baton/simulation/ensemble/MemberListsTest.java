package dev.baton.simulation.ensemble;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.zab.ZabConfig;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.Exists;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests changes of the member lists in the members' files. */
class MemberListsTest {
    /** The former voters must still elect a leader together, although their files list them all as observers. */
    @Test
    void votersAndObserversSwapTheirRoles() {
        List<ServerConfig> configs = new ArrayList<>();
        Ensemble ensemble = Ensemble.started(1, 3, 3, config -> {
            configs.add(config);
            return config;
        });
        ensemble.ok(ensemble.open(ensemble.leader()), ScriptedClient.create("/kept", 0));
        EnsembleConfig swapped = EnsembleConfig.of(LongStream.rangeClosed(1, 6)
                .mapToObj(id -> Ensemble.entry(id, id > 3))
                .toList());

        ensemble.servers().forEach(SimServer::crash);
        for (ServerConfig config : configs) {
            ZabConfig zab = Objects.requireNonNull(config.ensemble());
            ensemble.member(zab.self()).configure(config.withEnsemble(zab.withEnsembleConfig(swapped)));
        }
        ensemble.servers().forEach(SimServer::start);

        ensemble.await(
                "a leader among the new voters",
                () -> ensemble.servers().stream().anyMatch(server -> server.isLeader() && server.address() > 3));
        ensemble.awaitEqual();
        ensemble.ok(ensemble.open(ensemble.leader()), new Exists.Request("/kept", false));
    }
}
