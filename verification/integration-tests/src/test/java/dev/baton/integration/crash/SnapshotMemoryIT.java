package dev.baton.integration.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.integration.harness.RawConnection;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Exists;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests a server whose data tree fills almost half of its heap. */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class SnapshotMemoryIT {
    private static final int HEAP_MEGABYTES = 256;
    private static final int ZNODES = 110;
    private static final int DATA_BYTES = 900_000;

    /** The server takes a snapshot after between half this many writes and this many. */
    private static final int SNAP_COUNT = 2 * ZNODES + 10;

    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** A server that copied hundreds of large znodes into one array would run out of memory. */
    @Test
    void aSnapshotOfLargeZnodesNeedsLittleMemory() {
        ServerSettings settings = ServerSettings.forSuites()
                .withHeapMegabytes(HEAP_MEGABYTES)
                .withConfig("snapCount", String.valueOf(SNAP_COUNT));
        try (ServerUnderTest server = ServerProduct.BATON.server(settings).start()) {
            int snapshots = snapshots(server);
            try (RawConnection connection = RawConnection.session(server)) {
                create(connection, "/large", ZNODES, DATA_BYTES);
                create(connection, "/small", SNAP_COUNT, 0);
            } catch (RuntimeException e) {
                assertThat(server.log()).as("why the connection broke").doesNotContain("OutOfMemoryError");
                throw e;
            }
            await("a snapshot").atMost(LIMIT).until(() -> snapshots(server) > snapshots || !server.alive());
            assertThat(server.log()).doesNotContain("OutOfMemoryError");
            server.kill();
            server.start();
            try (RawConnection connection = RawConnection.session(server)) {
                assertThat(connection
                                .call(new Exists.Request("/large" + (ZNODES - 1), false))
                                .error())
                        .isEqualTo(ErrorCode.OK);
            }
        }
    }

    private static void create(RawConnection connection, String prefix, int count, int dataBytes) {
        for (int i = 0; i < count; i++) {
            assertThat(connection
                            .call(new Create.Request(prefix + i, new byte[dataBytes], Acl.OPEN, 0))
                            .error())
                    .isEqualTo(ErrorCode.OK);
        }
    }

    private static int snapshots(ServerUnderTest server) {
        String[] names = server.filesDir().toFile().list((dir, name) -> name.startsWith("snapshot."));
        return names == null ? 0 : names.length;
    }
}
