package dev.baton.integration.abuse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.integration.harness.RawConnection;
import dev.baton.server.PortReservation;
import dev.baton.server.net.DescriptorBudget;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import dev.baton.wire.op.Create;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
    private static final int DESCRIPTORS = 300;

    private static final int CONNECTIONS = 400;

    /** The server rolls its log after at most this many writes. */
    private static final int SNAP_COUNT = 50;

    private final List<RawConnection> silent = new ArrayList<>();

    @AfterEach
    void closeConnections() {
        silent.forEach(RawConnection::close);
    }

    private static ServerSettings settings() {
        return ServerSettings.forSuites()
                .withConfig("snapCount", String.valueOf(SNAP_COUNT))
                .withConfig("handshakeTimeout", "120000")
                .inOwnProcess();
    }

    private void flood(int port) {
        for (int i = 0; i < CONNECTIONS; i++) {
            silent.add(RawConnection.open(port));
        }
    }

    private static void assertRollsItsLog(ServerUnderTest server, RawConnection writer) {
        long logFiles = logFiles(server);
        for (int i = 0; i < 4 * SNAP_COUNT; i++) {
            assertThat(writer.call(new Create.Request("/n" + i, new byte[0], Acl.OPEN, 0))
                            .error())
                    .isEqualTo(ErrorCode.OK);
        }
        assertThat(logFiles(server)).as("log files").isGreaterThan(logFiles);
    }

    /** The server would stop if it had no file descriptor left for its next log file. */
    @Test
    void silentConnectionsLeaveDescriptorsForTheLogAndMakeRoomForClients() {
        try (ServerUnderTest server = ServerProduct.BATON.server(settings()).startWithDescriptors(DESCRIPTORS);
                RawConnection writer = RawConnection.session(server)) {
            int logBefore = server.log().length();
            flood(server.port());

            RawConnection.session(server).close();

            assertRollsItsLog(server, writer);
            assertThat(server.log()
                            .substring(logBefore)
                            .lines()
                            .filter(line -> line.contains(" WARN "))
                            // A busy machine causes slow disk writes.
                            .filter(line -> !line.matches(".*(slow write|slow sync).*")))
                    .as("warnings")
                    .satisfiesExactly(
                            line -> assertThat(line).contains("out of file descriptors"),
                            line -> assertThat(line).contains("reason=DESCRIPTORS client=/127.0.0.1:"));
        }
    }

    @Test
    void silentConnectionsOnAllPortsLeaveDescriptorsForTheLog() throws IOException {
        try (PortReservation quorum = PortReservation.open();
                PortReservation election = PortReservation.open();
                PortReservation admin = PortReservation.open()) {
            ServerSettings member = settings()
                    .withConfig("standaloneEnabled", "false")
                    .withConfig("admin.enableServer", "true")
                    .withConfig("admin.serverPort", String.valueOf(admin.port()))
                    .withConfig("server.1", "127.0.0.1:" + quorum.port() + ":" + election.port());
            Files.writeString(Files.createDirectories(member.dataDir()).resolve("myid"), "1");
            try (ServerUnderTest server = ServerProduct.BATON.server(member).startWithDescriptors(DESCRIPTORS);
                    RawConnection writer = RawConnection.session(server)) {
                // The server now counts its descriptors, at a time when many are free.
                silent.add(RawConnection.open(quorum.port()));
                silent.add(RawConnection.open(election.port()));
                flood(server.port());
                await().atMost(Duration.ofSeconds(60)).until(() -> server.log().contains("out of file descriptors"));
                flood(quorum.port());
                flood(election.port());
                flood(admin.port());
                // The server closes this one when it has accepted all the others.
                try (RawConnection last = RawConnection.open(election.port())) {
                    last.connect(RawConnection.newSession(30_000));
                }
                await().atMost(Duration.ofSeconds(60)).until(() -> server.log().contains("too many HTTP connections"));

                assertRollsItsLog(server, writer);
                assertThat(server.log()).doesNotContain("cannot accept connections");
            }
        }
    }

    @Test
    void aServerThatCouldAdmitNobodyRefusesToStartAndNamesALimitThatWorks() {
        Pattern advice = Pattern.compile("open file limit is \\d+.* at least (\\d+).*ulimit -n");
        int tooFew = descriptorsInUse() + DescriptorBudget.RESERVED_FROM_CLIENTS / 2;
        int needed;
        try (ServerUnderTest server = ServerProduct.BATON.server(settings())) {
            assertThatThrownBy(() -> server.startWithDescriptors(tooFew)).hasMessageContaining("died at start");
            Matcher named = advice.matcher(server.log());
            assertThat(named.find()).as(server.log()).isTrue();
            needed = Integer.parseInt(named.group(1));
        }
        try (ServerUnderTest server = ServerProduct.BATON.server(settings()).startWithDescriptors(needed);
                RawConnection writer = RawConnection.session(server)) {
            assertRollsItsLog(server, writer);
        }
    }

    /** Counts the descriptors of an idle server, which depend on whether it runs from one jar or from the class path. */
    private static int descriptorsInUse() {
        try (ServerUnderTest server = ServerProduct.BATON.server(settings()).startWithDescriptors(DESCRIPTORS)) {
            return new File("/proc/" + server.pid() + "/fd").list().length;
        }
    }

    private static long logFiles(ServerUnderTest server) {
        String[] names = server.filesDir().toFile().list((dir, name) -> name.startsWith("log."));
        return names == null ? 0 : names.length;
    }
}
