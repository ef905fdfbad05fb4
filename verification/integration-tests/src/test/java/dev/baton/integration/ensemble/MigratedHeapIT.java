package dev.baton.integration.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.integration.harness.RawConnection;
import dev.baton.integration.harness.Terminal;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest.Part;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.CreateContainer;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetData;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Replaces Apache ZooKeeper servers whose data fills much of their heap, and keeps the size of the heap. */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class MigratedHeapIT {
    private static final int HEAP_MEGABYTES = 128;
    private static final int DATA_BYTES = 5_000;

    @Test
    void aRollingMigrationWarnsBeforeItsLastStepAndKeepsServing() {
        List<Part> parts = List.of(Part.APACHE, Part.APACHE, Part.APACHE);
        try (EnsembleUnderTest ensemble =
                EnsembleUnderTest.of(parts, MigratedHeapIT::withSmallHeap).start()) {
            int leader = ensemble.leader().orElseThrow();
            int first = leader % 3 + 1;
            fill(ensemble.member(leader), 47);
            assertThat(new Terminal(Map.of("CONNECT", ensemble.connectString())).run("doctor"))
                    .containsPattern("WARN +heap +The data needs a heap of at least 192 MiB");

            for (int id : List.of(first, first % 3 + 1, leader)) {
                ensemble.kill(id);
                if (id == first) {
                    // This member starts empty, and gets the data from the Apache ZooKeeper leader.
                    ensemble.wipe(id);
                }
                ensemble.replace(id, ServerProduct.BATON);
                ensemble.restart(id);
                assertServesRecipes(ensemble.member(id), "/through" + id);
                assertThat(ensemble.member(id).log()).contains("heap too small", "at least 192 MiB");
            }

            try (RawConnection connection = RawConnection.session(ensemble.member(first))) {
                assertAccepts(connection, create("/large", DATA_BYTES, CreateMode.PERSISTENT));
                assertAccepts(connection, new SetData.Request("/n0", new byte[2 * DATA_BYTES], -1));
            }
        }
    }

    @Test
    void dataBeyondTheLimitIsAnErrorBeforehandAndStillServesRecipes() {
        ServerSettings settings = withSmallHeap(ServerSettings.forSuites());
        try (ServerUnderTest apache = ServerProduct.APACHE.server(settings).start();
                ServerUnderTest baton = ServerProduct.BATON.server(settings)) {
            fill(apache, 68);
            assertThat(new Terminal(Map.of()).run("doctor", apache.configFile().toString()))
                    .containsPattern("(ERROR|WARN) +heap +The data needs a heap of at least 256 MiB");
            apache.kill();

            baton.start();

            assertServesRecipes(baton, "/recipes");
            assertThat(baton.log()).contains("heap too small", "at least 256 MiB");
        }
    }

    private static ServerSettings withSmallHeap(ServerSettings settings) {
        return settings.withHeapMegabytes(HEAP_MEGABYTES)
                .inOwnProcess()
                .withConfig("tickTime", "2000")
                .withConfig("forceSync", "no");
    }

    private static void fill(ServerUnderTest server, int heapPercent) {
        try (RawConnection connection = RawConnection.session(server)) {
            for (int i = 0; i < (HEAP_MEGABYTES << 20) / 100 * heapPercent / DATA_BYTES; i++) {
                assertAccepts(connection, create("/n" + i, DATA_BYTES, CreateMode.PERSISTENT));
            }
        }
    }

    private static void assertServesRecipes(ServerUnderTest server, String parent) {
        try (RawConnection connection = RawConnection.session(server)) {
            List.of(
                            create(parent, 0, CreateMode.PERSISTENT),
                            new CreateContainer.Request(parent + "/lock", null, Acl.OPEN, CreateMode.CONTAINER.flag()),
                            create(parent + "/lock/c-", 20, CreateMode.EPHEMERAL_SEQUENTIAL),
                            create(parent + "/item-", 200, CreateMode.PERSISTENT_SEQUENTIAL),
                            new SetData.Request(parent, new byte[8], -1),
                            new SetData.Request("/n0", new byte[DATA_BYTES + 100], -1))
                    .forEach(write -> assertAccepts(connection, write));
        }
    }

    private static OpRequest create(String path, int dataBytes, CreateMode mode) {
        return new Create.Request(path, new byte[dataBytes], Acl.OPEN, mode.flag());
    }

    private static void assertAccepts(RawConnection connection, OpRequest write) {
        assertThat(connection.call(write).error()).as("%s", write.op()).isEqualTo(ErrorCode.OK);
    }
}
