package dev.baton.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.auth.AccessControl;
import dev.baton.server.auth.AuthPolicy;
import dev.baton.server.auth.Identities;
import dev.baton.server.auth.IpAddress;
import dev.baton.server.auth.RemoteClient;
import dev.baton.server.op.Handlers;
import dev.baton.server.tree.DataTree;
import dev.baton.server.watch.WatchManager;
import dev.baton.wire.op.Ping;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that an internal error in a read closes only the connection that sent it. */
class FailedReadTest {
    @Test
    void aFailedReadEndsItsConnectionWithoutAReply() {
        ServerContext context = new ServerContext(TestServer.config(), TestServer.emptyState());
        ServerOutbox out = context.out;
        DataTree tree = context.tree;
        AccessControl access = new AccessControl(AuthPolicy.DEFAULTS);
        WatchManager watches = new WatchManager(tree, access, (type, count) -> {});
        ReplyWriter replies =
                new ReplyWriter(context, new Handlers(tree, access, watches, 1), new ReplyMemory(context, watches));
        ClientChannel channel =
                new ClientChannel(1, new RemoteClient(IpAddress.of(new byte[] {127, 0, 0, 1}), 40_000, List.of()));
        ClientConnection connection =
                new ClientConnection(channel, context.backlog, 1, Identities.SERVER, watches, replies, 1);
        context.connections.add(connection);
        replies.read(connection, 1, new Ping.Request(), Identities.SERVER, 1, false);
        int earlier = channel.out().size();

        replies.read(connection, 2, TestClient.createRequest("/a", 0), Identities.SERVER, 1, false);

        assertThat(channel.out().size()).isEqualTo(earlier);
        assertThat(out.closes()).containsExactly(new ClientClose(channel, true, CloseReason.READ_FAILED));
        RecordedEvents events = new RecordedEvents();
        events.take(out);
        assertThat(events.startingWith("requestFailed"))
                .singleElement()
                .asString()
                .contains("CREATE");
    }
}
