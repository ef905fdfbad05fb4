package dev.baton.simulation.disk;

import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.SnapshotParser;
import dev.baton.server.tree.TreeLoader;
import dev.baton.server.tree.TreeSnapshotter;
import dev.baton.wire.io.WireWriter;

/** Converts data trees to the bytes of a snapshot and back, with the production code. */
public final class SnapshotBodies {
    private static final int SLICE = 1_000;
    private static final int LENGTH_MAX = 1 << 24;

    private SnapshotBodies() {}

    /** Returns the whole tree as bytes. */
    public static byte[] of(DataTree tree) {
        WireWriter out = new WireWriter();
        TreeSnapshotter cursor = tree.beginSnapshot();
        boolean more = true;
        while (more) {
            more = cursor.emitSlice(SLICE, out);
        }
        return out.toByteArray();
    }

    /** Returns the tree that was written at this zxid. */
    public static DataTree load(byte[] body, long zxid) {
        TreeLoader loader = new TreeLoader(DataTree.DEFAULT_HASH_SEED);
        new SnapshotParser(loader, LENGTH_MAX).parse(body, 0, body.length);
        return loader.finish(zxid);
    }
}
