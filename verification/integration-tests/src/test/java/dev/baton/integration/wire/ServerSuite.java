package dev.baton.integration.wire;

import dev.baton.data.Acl;
import dev.baton.integration.harness.RawConnection;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerUnderTest;
import dev.baton.testing.harness.SharedServers;
import dev.baton.wire.op.Create;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A suite that runs once for each kind of server. Each test has a raw connection with a session and a separate znode.
 */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.baton.testing.harness.ServerProduct#tested")
@ExtendWith(ServerLogs.class)
abstract class ServerSuite {
    @Parameter
    ServerProduct kind;

    RawConnection connection;
    String root;
    private final List<RawConnection> connections = new ArrayList<>();

    @BeforeEach
    final void openConnection() {
        connection = session();
        root = "/" + getClass().getSimpleName() + "-" + UUID.randomUUID();
        connection.call(new Create.Request(root, new byte[0], Acl.OPEN, 0));
    }

    @AfterEach
    final void closeConnections() {
        connections.forEach(RawConnection::close);
    }

    final ServerUnderTest server() {
        return SharedServers.of(kind);
    }

    /** Returns a connection with a new session, which is closed after the test. */
    final RawConnection session() {
        return closedAfterTest(RawConnection.session(server()));
    }

    /** Returns a connection that has not sent a handshake. It is closed after the test. */
    final RawConnection open() {
        return closedAfterTest(RawConnection.open(server().port()));
    }

    private RawConnection closedAfterTest(RawConnection opened) {
        connections.add(opened);
        return opened;
    }
}
