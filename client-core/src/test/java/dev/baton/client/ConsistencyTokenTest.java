package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.EmptyResponse;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.Sync;
import dev.baton.wire.session.ReplyHeader;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks which requests the client sends ahead of a read that must be at least as recent as a consistency token. */
@Timeout(120)
class ConsistencyTokenTest {
    private final List<Integer> asked = new CopyOnWriteArrayList<>();

    /** Serves a connection, reporting 5 as the last zxid. */
    private void serve(FakeServer.Connection connection) throws java.io.IOException {
        connection.handshake();
        long zxid = 5;
        while (true) {
            WireReader frame = connection.readFrame();
            int xid = frame.readInt();
            int op = frame.readInt();
            zxid = op == OpCode.SYNC.code() ? 6 : zxid;
            ReplyHeader header = new ReplyHeader(xid, zxid, 0);
            asked.add(op);
            if (op == OpCode.SYNC.code()) {
                connection.send(header, new Sync.Response("/"));
            } else if (op == OpCode.MULTI.code()) {
                connection.send(header, new Multi.Response(List.of()));
            } else if (op == OpCode.CLOSE_SESSION.code()) {
                connection.send(header, EmptyResponse.INSTANCE);
                return;
            } else {
                connection.send(header, new GetData.Response(new byte[] {1}, FakeServer.STAT));
            }
        }
    }

    @Test
    void onlyAReadThatNeedsASyncHasOneInFrontOfIt() throws InterruptedException {
        try (FakeServer server = new FakeServer(this::serve);
                BatonClient client = BatonClient.connect(server.address())) {
            client.getData("/x");
            ConsistencyToken seen = ConsistencyToken.of(client);
            assertThat(seen.toString()).isEqualTo("baton1-5");

            seen.readAtLeastAsync(client, () -> client.getDataAsync("/x")).join();
            assertThat(asked).containsExactly(OpCode.GET_DATA.code(), OpCode.GET_DATA.code());

            asked.clear();
            ConsistencyToken.parse("baton1-6")
                    .readAtLeastAsync(client, () -> client.getDataAsync("/x"))
                    .join();
            assertThat(asked).containsExactly(OpCode.SYNC.code(), OpCode.GET_DATA.code());

            // The server is still behind the token after the sync, as a deposed leader would be.
            asked.clear();
            ConsistencyToken.parse("baton1-7")
                    .readAtLeastAsync(client, () -> client.getDataAsync("/x"))
                    .join();
            assertThat(asked)
                    .containsExactly(
                            OpCode.SYNC.code(), OpCode.GET_DATA.code(), OpCode.MULTI.code(), OpCode.GET_DATA.code());

            asked.clear();
            ConsistencyToken.readLinearizableAsync(client, () -> client.getDataAsync("/x"))
                    .join();
            assertThat(asked).containsExactly(OpCode.SYNC.code(), OpCode.GET_DATA.code());
        }
    }

    @Test
    void aBlockingReadAsksAQuorumIfTheServerIsStillBehind() {
        try (FakeServer server = new FakeServer(this::serve);
                BatonClient client = BatonClient.connect(server.address())) {
            ConsistencyToken.parse("baton1-7").readAtLeast(client, () -> client.getData("/x"));

            assertThat(asked).containsExactly(OpCode.SYNC.code(), OpCode.MULTI.code(), OpCode.GET_DATA.code());
        }
    }
}
