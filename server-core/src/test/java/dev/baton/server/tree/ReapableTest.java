package dev.baton.server.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ReapableTest {
    private final Applied applied = new Applied();

    private List<String> due(long now) {
        return applied.tree.reapable(now, 0, 100).paths();
    }

    @Test
    void containersAreDueAfterTheirLastChild() {
        applied.container("/c");
        assertThat(due(10_000)).isEmpty();
        applied.create("/c/1", null);
        applied.create("/c/2", null);
        applied.delete("/c/1");
        assertThat(due(10_000)).isEmpty();
        applied.delete("/c/2");
        assertThat(due(10_000)).containsExactly("/c");
        assertThat(due(10_000)).as("until deleted").containsExactly("/c");
        applied.create("/c/3", null);
        assertThat(due(10_000)).isEmpty();
        applied.delete("/c/3");
        applied.delete("/c");
        assertThat(due(10_000)).isEmpty();
    }

    @Test
    void containersNeverUsedAreDueIfAskedFor() {
        applied.container("/c");
        assertThat(applied.tree.reapable(1500, 500, 10).paths()).isEmpty();
        assertThat(applied.tree.reapable(1501, 500, 10).paths()).containsExactly("/c");
        assertThat(applied.tree.reapable(1_000_000, 0, 10).paths()).isEmpty();
    }

    @Test
    void ttlNodesAreDueWhenChildlessAndUnchangedForTheirTime() {
        applied.ttl("/t", 100);
        assertThat(due(1100)).isEmpty();
        assertThat(due(1101)).containsExactly("/t");
        assertThat(due(1101)).as("until deleted").containsExactly("/t");
        applied.clock = 1050;
        applied.set("/t", "later");
        assertThat(due(1101)).isEmpty();
        assertThat(due(1151)).containsExactly("/t");
        applied.create("/t/child", null);
        assertThat(due(2000)).isEmpty();
        applied.delete("/t/child");
        assertThat(due(2000)).containsExactly("/t");
        applied.delete("/t");
        assertThat(due(2000)).isEmpty();
        applied.clock = 5000;
        applied.ttl("/t", 100);
        assertThat(due(5000)).isEmpty();
        assertThat(due(5101)).containsExactly("/t");
    }

    @Test
    void theNumberIsLimited() {
        for (int i = 0; i < 10; i++) {
            applied.ttl("/t" + i, 1 + i);
            applied.container("/c" + i);
            applied.create("/c" + i + "/x", null);
            applied.delete("/c" + i + "/x");
        }
        assertThat(applied.tree.reapable(9999, 0, 3).paths()).containsExactly("/c0", "/t0", "/c1");
        assertThat(applied.tree.reapable(9999, 0, 12).paths()).hasSize(12).endsWith("/c5", "/t5");
        assertThat(due(9999)).hasSize(20);
    }

    @Test
    void znodesThatAreNotDueDoNotDelayASearch() {
        for (int i = 0; i < 5_000; i++) {
            applied.ttl("/parent" + i, 1);
            applied.create("/parent" + i + "/child", null);
        }
        applied.ttl("/t", 2);

        assertThat(applied.tree.reapable(9999, 0, 10)).isEqualTo(new DataTree.Reapable(List.of("/t"), true));
    }

    @Test
    void aContainerThatIsUsedAfterASearchIsNoLongerDueByItsAge() {
        applied.container("/c");
        assertThat(applied.tree.reapable(1000, 500, 10).paths()).isEmpty();
        applied.create("/c/1", null);
        assertThat(applied.tree.reapable(9999, 500, 10).paths()).isEmpty();
        applied.delete("/c/1");
        assertThat(applied.tree.reapable(9999, 500, 10).paths()).containsExactly("/c");
    }

    @Test
    void manyShortLivedTtlNodesLeaveNothingBehind() {
        for (int i = 0; i < 10_000; i++) {
            applied.ttl("/t", ZnodeLifetime.TTL_MILLIS_MAX);
            applied.delete("/t");
        }
        assertThat(applied.tree.reapCandidateBytes()).isZero();
        assertThat(due(Long.MAX_VALUE)).isEmpty();
    }

    @Test
    void loadedTreesKnowThem() {
        applied.container("/c");
        applied.create("/c/1", null);
        applied.delete("/c/1");
        applied.container("/unused");
        applied.ttl("/t", 100);
        DataTree loaded = Bodies.read(Bodies.write(applied.tree), 9);
        assertThat(loaded.reapable(1101, 0, 10).paths()).containsExactly("/c", "/t");
        assertThat(loaded.reapable(1101, 50, 10).paths()).containsExactly("/c", "/unused", "/t");
    }

    @Test
    void ownersTellTheKind() {
        assertThat(ZnodeLifetime.of(0)).isEqualTo(ZnodeLifetime.PERSISTENT);
        assertThat(ZnodeLifetime.of(Long.MIN_VALUE)).isEqualTo(ZnodeLifetime.CONTAINER);
        assertThat(ZnodeLifetime.of(0xFF0000000036EE80L)).isEqualTo(ZnodeLifetime.TTL);
        assertThat(ZnodeLifetime.ttlMillis(0xFF0000000036EE80L)).isEqualTo(3_600_000);
        assertThat(ZnodeLifetime.ttlOwner(3_600_000)).isEqualTo(0xFF0000000036EE80L);
        assertThat(ZnodeLifetime.of(0xFF01000000000001L)).isEqualTo(ZnodeLifetime.EPHEMERAL);
        assertThat(ZnodeLifetime.of(0x01000020B3170000L)).isEqualTo(ZnodeLifetime.EPHEMERAL);
        assertThat(ZnodeLifetime.of(0xFE00000000000001L)).isEqualTo(ZnodeLifetime.EPHEMERAL);
    }
}
