package dev.baton.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.server.statemachine.MemoryBudget.Demand;
import dev.baton.server.statemachine.MemoryBudget.Share;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.MultiRead;
import dev.baton.wire.op.OpRequest;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the tree, watches and replies fit into the heap together, in whichever order they grow. */
class SharedMemoryTest {
    private static final int HEAP_BYTES = 40_000_000;
    private static final byte[] DATA = new byte[50_000];

    private final TestServer server =
            new TestServer(TestServer.config().withLimits(ServerLimits.of(MemoryBudget.of(HEAP_BYTES), 1 << 20, 100)));
    private final TestClient writer = server.connect();
    private final TestClient client = server.connect();

    @BeforeEach
    void createData() {
        writer.ok(new Create.Request("/data", DATA, Acl.OPEN, 0));
    }

    /** Returns the number of znodes that were accepted. */
    private int fillTree(byte[] data) {
        int count = 0;
        while (writer.errorOf(new Create.Request("/" + count, data, Acl.OPEN, 0)) == ErrorCode.OK) {
            count++;
        }
        return count;
    }

    private static OpRequest readOf(int bytes) {
        return new MultiRead.Request(Collections.nCopies(bytes / DATA.length, new GetData.Request("/data", false)));
    }

    @ParameterizedTest
    @ValueSource(longs = {256, 1_024, 65_536})
    void theSharesFitInTheHeapAtEverySizeOfTheTree(long heapMebibytes) {
        long heap = heapMebibytes << 20;
        MemoryBudget budget = MemoryBudget.of(heap);
        long fixed = Arrays.stream(Share.values())
                .filter(share -> share.compareTo(Share.TREE) < 0)
                .mapToLong(budget::max)
                .sum();
        for (long tree = 0; tree <= budget.max(Share.TREE) + budget.max(Share.RESERVE); tree += heap / 100) {
            long pool = tree;
            for (Share share : List.of(Share.WATCHES, Share.SNAPSHOTS, Share.REPLIES)) {
                pool += budget.allowed(share, pool);
            }
            assertThat(fixed + pool).isLessThanOrEqualTo(heap);
        }
    }

    @Test
    void theAdvisedHeapIsTheSmallestThatCausesNoWarning() {
        for (Demand demand : List.of(
                new Demand(123 << 20, 0, 0, 0),
                new Demand(0, 301 << 20, 0, 0),
                new Demand(0, 0, 100_000, 0),
                new Demand(0, 0, 0, 91 << 20),
                new Demand(3L << 30, 1L << 30, 0, 0))) {
            long advised =
                    Long.parseLong(MemoryBudget.of(256 << 20).advice(demand).split("\\D+", -1)[1]);

            assertThat(MemoryBudget.of(advised << 20).isTight(demand)).isFalse();
            assertThat(MemoryBudget.of(advised - 64 << 20).isTight(demand)).isTrue();
        }
    }

    @Test
    void aFullTreeLeavesLessForAReplyUntilZnodesAreDeleted() {
        int count = fillTree(DATA);
        assertThat(client.errorOf(readOf(HEAP_BYTES / 5))).isEqualTo(ErrorCode.MARSHALLING_ERROR);
        assertThat(client.errorOf(readOf(HEAP_BYTES / 20))).isEqualTo(ErrorCode.OK);

        for (int i = 0; i < count * 3 / 4; i++) {
            writer.delete("/" + i);
        }
        server.step(s -> s.drained(client.channel));
        assertThat(client.errorOf(readOf(HEAP_BYTES / 5))).isEqualTo(ErrorCode.OK);
    }

    @Test
    void aGrowingTreeReclaimsTheMemoryOfAnUnreadReply() {
        client.send(readOf(HEAP_BYTES / 5));
        fillTree(DATA);
        assertThat(client.closeReason()).isEqualTo(CloseReason.OUTBOUND_OVERFLOW);
    }

    @Test
    void aGrowingTreeReclaimsMemoryFromTheConnectionWithTheMostWatches() {
        writer.call(new Exists.Request("/data", true));
        for (int i = 0; server.server.view().watchBytes() < HEAP_BYTES / 5; i++) {
            client.call(new Exists.Request("/" + i + "x".repeat(50_000), true));
        }
        fillTree(DATA);
        assertThat(client.closeReason()).isEqualTo(CloseReason.TOO_MANY_WATCHES);
        assertThat(writer.closed()).isFalse();
    }

    @Test
    void znodesCountWithThePartOfAHeapRegionThatTheyWaste() {
        assertThat(fillTree(new byte[350_000])).isEqualTo(42);
    }
}
