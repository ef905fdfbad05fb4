package dev.baton.integration.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.data.Acl;
import dev.baton.integration.harness.RawConnection;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import dev.baton.wire.op.Create;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests a server whose data tree becomes larger than its heap. */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class OutOfMemoryIT {
    private static final int HEAP_MEGABYTES = 40;
    private static final int DATA_BYTES = 20_000;

    /** A process that stayed alive would keep its port open, answer no requests and ignore SIGTERM. */
    @Test
    void theProcessEndsByItselfAndSaysWhy() {
        // With the default limit, the server would refuse the writes before its heap is full.
        ServerSettings settings =
                ServerSettings.forSuites().withHeapMegabytes(HEAP_MEGABYTES).withConfig("treeHeapPercent", "100");
        try (ServerUnderTest server = ServerProduct.BATON.server(settings).start()) {
            try (RawConnection connection = RawConnection.session(server)) {
                // Do not wait for the replies: the server may exit before it sends any.
                for (int i = 0; i < 3 * HEAP_MEGABYTES * 1_000_000 / DATA_BYTES && server.alive(); i++) {
                    connection.send(new Create.Request("/n" + i, new byte[DATA_BYTES], Acl.OPEN, 0));
                }
            } catch (RuntimeException e) {
                assertThat(server.log()).as("why the connection broke: %s", e).contains("OutOfMemoryError");
            }
            await().atMost(Duration.ofSeconds(30)).until(() -> !server.alive());
            // The server may not have enough memory left to log a second line.
            assertThat(server.log()).contains("server stops reason=defect", "java.lang.OutOfMemoryError");
        }
    }
}
