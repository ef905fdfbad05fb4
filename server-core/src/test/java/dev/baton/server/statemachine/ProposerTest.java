package dev.baton.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.auth.Identities;
import dev.baton.server.auth.IpAddress;
import dev.baton.server.auth.RemoteClient;
import dev.baton.server.ensemble.TestConfigs;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import dev.baton.server.zab.ZabConfig;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a learner's queue of forwarded requests, using session creation requests. */
class ProposerTest {
    private static final int SELF = 2;
    private static final int REQUEST_BYTES = 260;
    private static final int ROOM = 10;
    private static final int TICK_MILLIS = 100;
    private static final long FIRST = (long) SELF << 56;

    private final ServerContext context = learner();
    private final ServerOutbox out = context.out;

    /** There is no preparer, since only a leader prepares transactions. */
    private final Proposer proposer = new Proposer(context, null, new LocalSessions(context));

    private static ServerContext learner() {
        ServerConfig config = TestServer.config()
                .withLimits(new ServerLimits(8, 1_000, 2_000, 1, ROOM * REQUEST_BYTES, 8, 100))
                .withEnsemble(ZabConfig.of(SELF, TestConfigs.of(3, 0), TICK_MILLIS * TestServer.MILLI, 10, 5));
        return new ServerContext(config, TestServer.emptyState());
    }

    private ClientConnection begin(long session) {
        ClientChannel channel =
                new ClientChannel(session, new RemoteClient(IpAddress.of(new byte[] {127, 0, 0, 1}), 1, List.of()));
        ClientConnection connection =
                new ClientConnection(channel, context.backlog, session, Identities.SERVER, null, null, 0);
        context.connections.add(connection);
        proposer.beginSession(session, 1_000, connection);
        return connection;
    }

    private ClientConnection commit(long session, int cxid) {
        PendingWrite write = proposer.pollForwarded(new TxnHeader(session, cxid, 1, 0, TxnType.CREATE_SESSION));
        return write == null ? null : write.connection();
    }

    @Test
    void itIsFullByBytes() {
        for (int i = 0; i < ROOM; i++) {
            assertThat(proposer.isFull()).isFalse();
            begin(FIRST + i);
        }
        assertThat(proposer.isFull()).isTrue();
        commit(FIRST, 0);
        assertThat(proposer.isFull()).isFalse();
    }

    @Test
    void transactionsOfOthersChangeNothing() {
        ClientConnection connection = begin(FIRST);
        assertThat(commit(FIRST + 1, 0)).isNull();
        assertThat(commit(FIRST, 1)).isNull();
        assertThat(commit(FIRST, Integer.MIN_VALUE)).isNull();
        assertThat(commit(FIRST, 0)).isSameAs(connection);
        assertThat(commit(FIRST, 0)).isNull();
    }

    @Test
    void aConnectionEndsIfTheLeaderSkipsItsWrite() {
        ClientConnection skipped = begin(FIRST);
        ClientConnection next = begin(FIRST + 1);
        assertThat(commit(FIRST + 1, 0)).isSameAs(next);
        assertThat(next.ended()).isFalse();
        assertThat(skipped.ended()).isTrue();
        assertThat(out.closes()).extracting(ClientClose::reason).containsExactly(CloseReason.WRITE_SKIPPED);
        assertThat(commit(FIRST, 0)).isNull();
    }

    @Test
    void nothingIsLeftWithoutALeader() {
        for (int i = 0; i < ROOM; i++) {
            begin(FIRST + i);
        }
        proposer.clear();
        assertThat(proposer.isFull()).isFalse();
        assertThat(commit(FIRST, 0)).isNull();
    }
}
