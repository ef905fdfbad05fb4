package dev.baton.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.server.statemachine.MemoryBudget.Share;
import dev.baton.wire.op.AddWatch;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.MultiRead;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetData;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the limit on the memory of all replies together. */
class ReplyMemoryTest {
    private static final int SOFT = 50_000;
    private static final int HARD = 200_000;
    private static final int LARGE_POOL = 1_000_000;
    private static final int ORDINARY_POOL = LARGE_POOL / 4;
    private static final int DATA = 40_000;
    private static final int TICK_MILLIS = 2_000;
    private static final GetData.Request GET = new GetData.Request("/data", false);

    private final TestServer server = new TestServer(TestServer.config()
            .withLimits(new ServerLimits(100, SOFT, HARD, 100, 1 << 20, 8, 100)
                    .withMemory(ServerLimits.DEFAULTS.memory().with(Share.REPLIES, LARGE_POOL * 3 / 2))));
    private final TestClient client = server.connect(40_000);

    @BeforeEach
    void createData() {
        client.ok(new Create.Request("/data", new byte[DATA], Acl.OPEN, 0));
    }

    private static OpRequest reads(int count) {
        return new MultiRead.Request(Collections.nCopies(count, GET));
    }

    private List<TestClient> clientsThatSend(int count, OpRequest request) {
        List<TestClient> clients =
                Stream.generate(() -> server.connect(40_000)).limit(count).toList();
        clients.forEach(each -> each.send(request));
        return clients;
    }

    private static long held(List<TestClient> clients) {
        return clients.stream().mapToLong(each -> each.channel.outboundBytes()).sum();
    }

    private void createChildren(int count) {
        for (int i = 0; i < count; i++) {
            client.create("/data/" + i + "x".repeat(10_000));
        }
    }

    @Test
    void aListAboveTheLimitOfOneConnectionArrivesAndEventsFollowIt() {
        createChildren(50);
        client.send(new GetChildren.Request("/data", true));
        server.connect().create("/data/more");

        List<TestClient.Frame> frames = client.receive();
        assertThat(client.closeReason()).isNull();
        assertThat(frames.get(0).<GetChildren.Response>as().children()).hasSize(50);
        assertThat(frames.get(1).text()).isEqualTo("NODE_CHILDREN_CHANGED /data");
    }

    @Test
    void aReplyThatTheHeapDoesNotAllowIsRefusedBeforeItIsBuilt() {
        createChildren(101);
        assertThat(client.errorOf(new GetChildren.Request("/data", true))).isEqualTo(ErrorCode.MARSHALLING_ERROR);
        assertThat(client.errorOf(reads(2_000))).isEqualTo(ErrorCode.MARSHALLING_ERROR);

        assertThat(client.channel.out().array().length).isLessThan(SOFT);
        assertThat(client.closed()).isFalse();
        assertThat(server.server.view().serverStats().watchCount()).isZero();
        assertThat(server.events.startingWith("limitReached"))
                .satisfiesExactly(
                        list -> assertThat(list).contains("refusing to list /data", "Increase the heap"),
                        multi -> assertThat(multi).contains("refusing a multiRead"));
    }

    @Test
    void largeRepliesWaitForEachOtherAndAllArrive() {
        List<TestClient> readers = clientsThatSend(20, reads(4));
        assertThat(held(readers)).isLessThanOrEqualTo(LARGE_POOL);
        assertThat(client.errorOf(GET)).as("an ordinary reply does not wait").isEqualTo(ErrorCode.OK);

        for (TestClient reader : readers) {
            assertThat(reader.receiveTexts()).containsExactly("1 OK");
            server.run(10);
            assertThat(held(readers)).isLessThanOrEqualTo(LARGE_POOL);
        }
        assertThat(server.closes).isEmpty();
    }

    @Test
    void clientsThatDoNotReadAreDisconnectedOnlyWhenOthersNeedTheMemory() {
        List<TestClient> stalled = clientsThatSend(6, GET);
        server.run(3 * TICK_MILLIS);
        assertThat(server.closes).isEmpty();
        assertThat(client.errorOf(new Exists.Request("/", false))).isEqualTo(ErrorCode.OK);

        client.send(GET);
        assertThat(held(stalled) + client.channel.outboundBytes()).isLessThanOrEqualTo(ORDINARY_POOL);
        server.run(10);

        assertThat(client.receive()).hasSize(1);
        assertThat(server.closes).extracting(ClientClose::reason).containsExactly(CloseReason.OUTBOUND_OVERFLOW);
        assertThat(server.events.startingWith("limitReached")).hasSize(1);
    }

    @Test
    void aSlowReaderIsNotDisconnectedInTheMiddleOfABuffer() {
        clientsThatSend(6, GET);
        client.send(GET);

        for (int i = 0; i < 10; i++) {
            server.partlySentBytes += DATA / 20;
            server.run(TICK_MILLIS / 4);
        }
        assertThat(server.closes).isEmpty();

        server.run(TICK_MILLIS);
        assertThat(server.closes).extracting(ClientClose::reason).containsExactly(CloseReason.OUTBOUND_OVERFLOW);
    }

    @Test
    void aConnectionThatIsClosingStillCounts() {
        TestClient closing = clientsThatSend(1, reads(20)).get(0);
        server.step(s -> s.expire(closing.id()));

        client.send(reads(20));
        assertThat(client.receive()).isEmpty();
        server.run(TICK_MILLIS);

        assertThat(client.receive()).hasSize(1);
        assertThat(closing.channel.outboundBytes()).isZero();
    }

    @Test
    void eventsForManyClientsThatDoNotReadAreLimitedTogether() {
        List<TestClient> watchers = clientsThatSend(30, new AddWatch.Request("/", 1));
        for (int i = 0; i < 15; i++) {
            client.create("/" + i + "x".repeat(10_000));
            assertThat(held(watchers)).isLessThanOrEqualTo(2 * ORDINARY_POOL + 30 * ReplyMemory.FREE_BYTES);
        }
        assertThat(client.closed()).isFalse();
    }

    /**
     * The reads are queued before the large value that they return is written, so the server underestimates their
     * replies. It must still send those replies before it applies the next write.
     */
    @Test
    void aClientCanPipelineReadsOfWhatItHasJustWritten() {
        client.ok(new SetData.Request("/data", null, -1));
        server.autoPersist = false;
        client.send(new SetData.Request("/data", new byte[DATA], -1));
        for (int i = 0; i < 20; i++) {
            client.send(GET);
        }
        client.send(new SetData.Request("/data", null, -1));

        int replies = 0;
        for (int i = 0; i < 22; i++) {
            server.persist();
            replies += client.receive().size();
            server.step(s -> s.drained(client.channel));
        }
        assertThat(replies).isEqualTo(22);
    }

    @Test
    void readsThatGrewWhileTheyWaitedCannotExceedTheLimit() {
        client.ok(new SetData.Request("/data", null, -1));
        TestClient other = server.connect();
        server.autoPersist = false;
        other.send(new SetData.Request("/data", new byte[DATA], -1));
        client.send(new SetData.Request("/", null, -1));
        for (int i = 0; i < 5; i++) {
            client.send(reads(20));
        }
        client.send(new SetData.Request("/data", null, -1));
        server.persist();

        assertThat(client.closeReason()).isEqualTo(CloseReason.OUTBOUND_OVERFLOW);
        assertThat(client.channel.outboundBytes()).isZero();
    }
}
