package dev.baton.benchmarks.load;

import java.io.IOException;

/** Creates the znodes that scripts use. */
public final class BenchNodes {
    /** The number of znodes with the same parent in a large data tree. */
    public static final int GROUP_SIZE = 1000;

    private static final int ANSWER_WITHIN_MILLIS = 60_000;
    private static final int ZNODE_BYTES = 100;
    private static final int FILL_LANES = 16;
    private static final int FILL_DEPTH = 64;

    private BenchNodes() {}

    /** Returns the parent of a znode of a large data tree. */
    public static String group(int znode) {
        return Scripts.ROOT + "/group-" + znode / GROUP_SIZE;
    }

    /**
     * Returns the path of a znode in a large data tree. Its name is 19 bytes long, which is typical of group members.
     */
    public static String member(int znode) {
        return group(znode) + "/member-" + (100_000_000_000L + znode);
    }

    /** Creates the parents of a large data tree. The benchmark's root znode must exist. */
    public static void createGroups(int port, int znodes) throws IOException {
        try (var connection = RawConnection.open(port, ANSWER_WITHIN_MILLIS)) {
            for (int i = 0; i < znodes; i += GROUP_SIZE) {
                connection.call(Frames.create(group(i), null, 0));
            }
        }
    }

    /** Creates the znodes of a large data tree, with 100 B each. Their parents must exist. */
    public static LoadResult fill(int port, int znodes, ProcessProbe probe) throws Exception {
        return LoadRun.fill(
                port,
                FILL_LANES,
                FILL_DEPTH,
                lane -> Scripts.creates(lane, FILL_LANES, znodes, ZNODE_BYTES, BenchNodes::member),
                probe);
    }

    /** Creates the benchmark's root znode and one child for each connection. None of them may exist yet. */
    public static void create(int port, int connections) throws IOException {
        try (var connection = RawConnection.open(port, ANSWER_WITHIN_MILLIS)) {
            connection.call(Frames.create(Scripts.ROOT, null, 0));
            for (int lane = 0; lane < connections; lane++) {
                connection.call(Frames.create(Scripts.laneNode(lane), null, 0));
            }
        }
    }
}
