package dev.baton.server.tree;

import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireWriter;
import java.util.SplittableRandom;

/** Writes and reads snapshot bodies in memory. */
final class Bodies {
    private static final int LENGTH_MAX = 1 << 20;

    private Bodies() {}

    /** Parses the body that begins at an offset, and returns where it ends. */
    static int parse(byte[] bytes, int offset, SnapshotParser.Visitor visitor) {
        SnapshotParser parser = new SnapshotParser(visitor, LENGTH_MAX);
        int length = parser.parse(bytes, offset, bytes.length - offset);
        if (!parser.isEnded()) {
            throw new MalformedRecordException("the body ends within a record");
        }
        return offset + length;
    }

    /** Loads a body whose bytes arrive in parts of random size. */
    static DataTree read(byte[] body, long zxid, SplittableRandom random) {
        TreeLoader loader = new TreeLoader(random.nextLong());
        SnapshotParser parser = new SnapshotParser(loader, LENGTH_MAX);
        for (int at = 0; !parser.isEnded(); ) {
            at += parser.parse(body, at, random.nextInt(1, Math.min(300, body.length - at) + 1));
        }
        return loader.finish(zxid);
    }

    /** Returns the body of a snapshot of an unchanged tree. */
    static byte[] write(DataTree tree) {
        WireWriter out = new WireWriter();
        TreeSnapshotter snapshotter = tree.beginSnapshot();
        while (snapshotter.emitSlice(100, out)) {
            // The loop body is empty, because each call in the condition writes one slice of the snapshot.
        }
        return out.toByteArray();
    }

    static DataTree read(byte[] body, long zxid) {
        TreeLoader loader = new TreeLoader(DataTree.DEFAULT_HASH_SEED);
        parse(body, 0, loader);
        return loader.finish(zxid);
    }
}
