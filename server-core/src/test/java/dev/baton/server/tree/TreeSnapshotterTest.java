package dev.baton.server.tree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.baton.data.Acl;
import dev.baton.server.txn.CreateSessionTxn;
import dev.baton.server.txn.CreateTxn;
import dev.baton.server.txn.DeleteTxn;
import dev.baton.server.txn.MultiTxn;
import dev.baton.server.txn.SetDataTxn;
import dev.baton.server.txn.SubTxn;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import dev.baton.wire.io.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a snapshot taken while the tree changes equals a copy made when the snapshot began. */
class TreeSnapshotterTest {
    /** The number of random cases. {@code -Dbaton.full=true} raises it to 400. */
    private static final int CASES = Boolean.getBoolean("baton.extended") ? 400 : 25;

    private static final int SNAPSHOTS_PER_CASE = 6;

    static LongStream seeds() {
        Long replay = Long.getLong("baton.seed");
        return replay != null ? LongStream.of(replay) : LongStream.rangeClosed(1, CASES);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void equalsACopyMadeAtTheBeginning(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        RandomHistory history = new RandomHistory(random, random.nextBoolean());
        DataTree tree = new DataTree(random.nextLong());
        apply(tree, history, random.nextInt(150));
        for (int i = 0; i < SNAPSHOTS_PER_CASE; i++) {
            apply(tree, history, random.nextInt(20));
            check(tree, history, random);
        }
        TreeImage.audit(tree).assertSameAs(history.model.image());
    }

    private static void check(DataTree tree, RandomHistory history, SplittableRandom random) {
        TreeImage expected = history.model.image();
        long digest = tree.digest();
        long zxid = tree.lastZxid();
        WireWriter out = new WireWriter();
        TreeSnapshotter snapshotter = tree.beginSnapshot();
        int changesMax = random.nextInt(1, 20);
        int sliceMax = random.nextInt(1, 30);
        do {
            apply(tree, history, random.nextInt(changesMax));
        } while (snapshotter.emitSlice(random.nextInt(1, sliceMax + 1), out));
        assertThat(snapshotter.zxid()).isEqualTo(zxid);
        assertThat(snapshotter.digest()).isEqualTo(digest);
        byte[] body = out.toByteArray();
        BodyReader.read(body).assertSameAs(expected);

        DataTree loaded = Bodies.read(body, zxid, random);
        if (expected.nodes().containsKey("/zookeeper")) {
            assertThat(loaded.digest()).isEqualTo(digest);
        }
        TreeImage audited = TreeImage.audit(loaded);
        assertThat(withoutStatistics(audited.nodes())).isEqualTo(withReserved(expected));
    }

    /** Adds any reserved znodes that the random transactions have deleted, as the loader does. */
    private static Map<String, NodeImage> withReserved(TreeImage expected) {
        Map<String, NodeImage> nodes =
                new TreeMap<>(TreeImage.audit(new DataTree()).nodes());
        nodes.putAll(expected.nodes());
        return withoutStatistics(nodes);
    }

    /** Removes the quota statistics, since the loader recomputes them. */
    private static Map<String, NodeImage> withoutStatistics(Map<String, NodeImage> nodes) {
        Map<String, NodeImage> kept = new TreeMap<>(nodes);
        kept.keySet().removeIf(path -> path.startsWith("/zookeeper/quota/") && path.endsWith("/zookeeper_stats"));
        return kept;
    }

    private static void apply(DataTree tree, RandomHistory history, int count) {
        for (int i = 0; i < count; i++) {
            TxnEntry entry = history.next();
            tree.apply(entry.header(), entry.txn(), TreeListener.NONE);
        }
    }

    /** If only the number of znodes limited a slice, large znodes would make it hundreds of megabytes long. */
    @Test
    void aSliceOfLargeZnodesIsCutByBytes() {
        DataTree tree = new DataTree();
        int dataBytes = 900_000;
        for (int i = 1; i <= 100; i++) {
            create(tree, i, new byte[dataBytes]);
        }
        TreeSnapshotter snapshotter = tree.beginSnapshot();
        WireWriter slice = new WireWriter();
        int slices = 0;
        boolean more = true;
        while (more) {
            slice.clear();
            more = snapshotter.emitSlice(512, slice);
            assertThat(slice.size()).isLessThan(TreeSnapshotter.SLICE_BYTES + dataBytes + 1_000);
            slices++;
        }
        assertThat(slices).isGreaterThanOrEqualTo(100);
    }

    private static void create(DataTree tree, long zxid, byte[] data) {
        TxnHeader header = new TxnHeader(0, 0, zxid, 0, TxnType.CREATE);
        tree.apply(header, new CreateTxn("/n" + zxid, data, Acl.OPEN, false, (int) zxid), TreeListener.NONE);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void severalAtATimeEachShowTheStateOfTheirBeginning(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        RandomHistory history = new RandomHistory(random, random.nextBoolean());
        DataTree tree = new DataTree(random.nextLong());
        List<TreeSnapshotter> running = new ArrayList<>();
        List<WireWriter> bodies = new ArrayList<>();
        List<TreeImage> expected = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            apply(tree, history, random.nextInt(100));
            running.add(tree.beginSnapshot());
            bodies.add(new WireWriter());
            expected.add(history.model.image());
        }
        List<Integer> open = new ArrayList<>(List.of(0, 1, 2));
        while (!open.isEmpty()) {
            Integer next = open.get(random.nextInt(open.size()));
            if (!running.get(next).emitSlice(random.nextInt(1, 30), bodies.get(next))) {
                open.remove(next);
            }
            apply(tree, history, random.nextInt(10));
        }
        for (int i = 0; i < 3; i++) {
            BodyReader.read(bodies.get(i).toByteArray()).assertSameAs(expected.get(i));
        }
    }

    /** One transaction replaces more data than running snapshots may keep copies of. */
    @Test
    void aMultiOfAllOperationsKeepsNoMoreOldStateThanTheLimit() {
        int count = 65_536;
        int max = 3_000_000;
        DataTree tree = new DataTree();
        for (int i = 1; i <= count; i++) {
            create(tree, i, new byte[100]);
        }
        TreeSnapshotter first = tree.beginSnapshot(() -> max);
        TreeSnapshotter second = tree.beginSnapshot(() -> max);
        List<SubTxn> changes = IntStream.rangeClosed(1, count)
                .mapToObj(i -> new SubTxn(TxnType.SET_DATA, new SetDataTxn("/n" + i, new byte[0], 1)))
                .toList();
        List<Integer> ends = new ArrayList<>();
        TreeListener checks = new ChangeCounter(() -> {
            assertThat(tree.oldStateBytes()).isLessThanOrEqualTo(max);
            ends.add((first.hasEnded() ? 1 : 0) + (second.hasEnded() ? 1 : 0));
        });
        TxnHeader header = new TxnHeader(0, 0, count + 1, 0, TxnType.MULTI);
        tree.apply(header, new MultiTxn(changes), checks);

        assertThat(ends).hasSize(count).isSorted().startsWith(0).contains(1).endsWith(2);
        assertThat(tree.oldStateBytes()).isZero();
        assertThat(Bodies.read(Bodies.write(tree), tree.lastZxid()).digest()).isEqualTo(tree.digest());
    }

    /**
     * Between two snapshot slices, clients replace more data than one slice holds. In total they replace far more than
     * the snapshot may keep in memory.
     */
    @Test
    void aReceiverThatIsFasterThanTheChangesGetsTheWholeTree() {
        int count = 2_000;
        int max = 6_000_000;
        DataTree tree = new DataTree();
        for (int i = 1; i <= count; i++) {
            create(tree, i, new byte[10_000]);
        }
        long digest = tree.digest();
        TreeSnapshotter snapshotter = tree.beginSnapshot(() -> max);
        WireWriter body = new WireWriter();
        int changed = 0;
        do {
            for (int i = 0; i < 100 && changed < count; i++) {
                delete(tree, count - changed++);
            }
        } while (snapshotter.emitTurn(slice -> body.writeBytes(slice, 0, slice.length)));
        assertThat(changed).isGreaterThan(1_200);
        assertThat(Bodies.read(body.toByteArray(), count).digest()).isEqualTo(digest);
    }

    private static void delete(DataTree tree, int number) {
        TxnHeader header = new TxnHeader(0, 0, tree.lastZxid() + 1, 0, TxnType.DELETE);
        tree.apply(header, new DeleteTxn("/n" + number), TreeListener.NONE);
    }

    /** Runs a check after each change of data. */
    private record ChangeCounter(Runnable check) implements TreeListener {
        @Override
        public void created(String path, List<Acl> acl, List<Acl> parentAcl, long zxid) {}

        @Override
        public void dataChanged(String path, List<Acl> acl, long zxid) {
            check.run();
        }

        @Override
        public void deleted(String path, List<Acl> acl, List<Acl> parentAcl, long zxid) {}
    }

    @Test
    void nothingComesBehindTheEnd() {
        TreeSnapshotter snapshotter = new DataTree().beginSnapshot();
        assertThat(snapshotter.emitSlice(100, new WireWriter())).isFalse();
        assertThatIllegalStateException().isThrownBy(() -> snapshotter.emitSlice(100, new WireWriter()));
    }

    @Test
    void aTreeWhoseSessionsExceedTheLimitStillGetsOneSnapshotAtATime() {
        DataTree tree = new DataTree();
        for (long id = 1; id <= 100; id++) {
            tree.apply(
                    new TxnHeader(id, 0, id, 0, TxnType.CREATE_SESSION),
                    new CreateSessionTxn(1_000),
                    TreeListener.NONE);
        }
        TreeSnapshotter first = tree.beginSnapshot(() -> 500);
        assertThat(tree.beginSnapshot(() -> 500).hasEnded()).isTrue();
        assertThat(first.hasEnded()).isFalse();
        WireWriter body = new WireWriter();
        assertThat(first.emitSlice(100, body)).isFalse();
        assertThat(body.size()).isGreaterThan(1_200);
        assertThat(tree.oldStateBytes()).isZero();
    }
}
