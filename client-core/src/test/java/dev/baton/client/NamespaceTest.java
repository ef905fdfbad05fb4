package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.ErrorCode;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.Create2;
import dev.baton.wire.op.EmptyResponse;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.session.ReplyHeader;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks the requests that a create in a namespace sends. The test inspects the requests because a stat does not show
 * whether a znode is a container.
 */
@Timeout(120)
class NamespaceTest {
    private final List<OpCode> asked = new CopyOnWriteArrayList<>();

    /** Answers requests as if no znode existed, until the client creates a container znode. */
    private void serve(FakeServer.Connection connection) throws IOException {
        connection.handshake();
        boolean made = false;
        while (true) {
            WireReader frame = connection.readFrame();
            int xid = frame.readInt();
            int op = frame.readInt();
            if (op == OpCode.CLOSE_SESSION.code()) {
                connection.send(new ReplyHeader(xid, 1, 0), EmptyResponse.INSTANCE);
                return;
            }
            made |= op == OpCode.CREATE_CONTAINER.code();
            asked.add(op == OpCode.CREATE_CONTAINER.code() ? OpCode.CREATE_CONTAINER : OpCode.CREATE2);
            if (made) {
                connection.send(new ReplyHeader(xid, 1, 0), new Create2.Response(frame.readString(), FakeServer.STAT));
            } else {
                connection.send(new ReplyHeader(xid, 1, ErrorCode.NO_NODE.code()));
            }
        }
    }

    @Test
    void theNodeOfANamespaceIsAContainerAndMadeOnce() throws InterruptedException {
        try (FakeServer server = new FakeServer(this::serve);
                BatonClient client = BatonClient.connect(server.address())) {
            BatonClient view = client.namespace("/team");
            assertThat(view.create("/a", null).path()).isEqualTo("/a");
            assertThat(view.create("/b", null).path()).isEqualTo("/b");
        }
        assertThat(asked).containsExactly(OpCode.CREATE2, OpCode.CREATE_CONTAINER, OpCode.CREATE2, OpCode.CREATE2);
    }
}
