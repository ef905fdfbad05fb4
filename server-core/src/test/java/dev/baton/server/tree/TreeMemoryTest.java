package dev.baton.server.tree;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.server.txn.CreateTxn;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import java.lang.ref.Reference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the memory budget: 250 bytes in total per znode with a name of 19 bytes and 64 bytes of data, and nothing for a
 * deleted one.
 */
@Tag("extended")
@Isolated("It measures the heap of the process.")
class TreeMemoryTest {
    private static final int ZNODES = 200_000;
    private static final int BYTES_MAX = 250;
    private static final long NOISE_BYTES = 750_000;

    @Test
    void aSmallZnodeFitsTheBudget() {
        long before = LiveHeap.bytes();
        DataTree tree = filled();
        double perZnode = (LiveHeap.bytes() - before) / (double) tree.nodeCount();
        Reference.reachabilityFence(tree);
        assertThat(tree.nodeCount()).isEqualTo(ZNODES + 200 + 4);
        assertThat(perZnode).isBetween(150.0, (double) BYTES_MAX);
    }

    @Test
    void aDeletedTtlNodeDoesNotKeepItsData() {
        Applied applied = new Applied();
        IntStream.range(0, 100).forEach(i -> applied.container("/live" + i));
        String data = "x".repeat(100_000);
        long before = LiveHeap.bytes();

        for (int i = 0; i < 200; i++) {
            applied.ttl("/t", 3_600_000);
            applied.set("/t", data);
            applied.delete("/t");
        }

        assertThat(LiveHeap.bytes() - before).isLessThan(NOISE_BYTES);
        Reference.reachabilityFence(applied);
    }

    @ParameterizedTest
    @EnumSource(names = {"CONTAINER", "TTL", "EPHEMERAL"})
    @Tag("extended")
    void theHeapReturnsToItsLevelAfterABurst(ZnodeLifetime lifetime) {
        Applied applied = new Applied();
        long before = LiveHeap.bytes();

        for (int i = 0; i < ZNODES; i++) {
            switch (lifetime) {
                case CONTAINER -> applied.container("/n" + i);
                case TTL -> applied.ttl("/n" + i, 3_600_000);
                default -> applied.ephemeral("/n" + i);
            }
        }
        // Leave one znode, so that the test fails if an index frees its memory only when it is completely empty.
        IntStream.range(1, ZNODES).forEach(i -> applied.delete("/n" + i));

        assertThat(LiveHeap.bytes() - before).isLessThan(NOISE_BYTES);
        Reference.reachabilityFence(applied);
    }

    private static DataTree filled() {
        DataTree tree = new DataTree();
        byte[] data = new byte[64];
        for (int parent = 0; parent < 200; parent++) {
            String path = "/parent" + parent;
            create(tree, path, data);
            for (int i = 0; i < ZNODES / 200; i++) {
                create(tree, path + String.format("/node-%014d", i), data);
            }
        }
        return tree;
    }

    private static void create(DataTree tree, String path, byte[] data) {
        long zxid = tree.lastZxid() + 1;
        CreateTxn txn = new CreateTxn(path, data, Acl.OPEN, false, CreateTxn.CVERSION_UNKNOWN);
        tree.apply(new TxnHeader(1, 1, zxid, 1, TxnType.CREATE), txn, TreeListener.NONE);
    }
}
