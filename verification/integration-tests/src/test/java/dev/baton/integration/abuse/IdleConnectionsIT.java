package dev.baton.integration.abuse;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.integration.harness.RawConnection;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import dev.baton.wire.op.Create;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Opens more connections than the server has file descriptors. */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class IdleConnectionsIT {
    /**
     * The file descriptor limit for the server. It leaves room for the more than a hundred jars that the server may
     * open from its class path.
     */
    private static final int DESCRIPTORS = 200;

    private static final int CONNECTIONS = 300;

    /** The server rolls its log after at most this many writes. */
    private static final int SNAP_COUNT = 50;

    private final List<RawConnection> silent = new ArrayList<>();

    @AfterEach
    void closeConnections() {
        silent.forEach(RawConnection::close);
    }

    /** Regression: the server once had no file descriptor left for its next log file, and stopped. */
    @Test
    void silentConnectionsLeaveDescriptorsForTheLog() {
        ServerSettings settings = ServerSettings.forSuites()
                .withConfig("snapCount", String.valueOf(SNAP_COUNT))
                .inOwnProcess();
        try (ServerUnderTest server = ServerProduct.BATON.server(settings).startWithDescriptors(DESCRIPTORS);
                RawConnection writer = RawConnection.session(server)) {
            int logBefore = server.log().length();
            for (int i = 0; i < CONNECTIONS; i++) {
                silent.add(RawConnection.open(server.port()));
            }
            long logFiles = logFiles(server);
            for (int i = 0; i < 4 * SNAP_COUNT; i++) {
                assertThat(writer.call(new Create.Request("/n" + i, new byte[0], Acl.OPEN, 0))
                                .error())
                        .isEqualTo(ErrorCode.OK);
            }
            assertThat(logFiles(server)).as("log files").isGreaterThan(logFiles);
            assertThat(server.log()
                            .substring(logBefore)
                            .lines()
                            .filter(line -> line.contains(" WARN "))
                            // Ignore the warnings that a busy machine causes: handshake timeouts of the idle
                            // connections, and slow disk writes.
                            .filter(line -> !line.matches(".*(HANDSHAKE_TIMEOUT|slow write|slow sync).*")))
                    .as("warnings")
                    .singleElement()
                    .asString()
                    .contains("out of file descriptors");
        }
    }

    private static long logFiles(ServerUnderTest server) {
        String[] names = server.filesDir().toFile().list((dir, name) -> name.startsWith("log."));
        return names == null ? 0 : names.length;
    }
}
