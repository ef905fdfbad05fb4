package dev.baton.client.session;

import dev.baton.client.session.WatchRegistry.Table;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetWatches;
import dev.baton.wire.op.SetWatches2;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Splits the re-registration of watches into requests of bounded size, so that any number of watches fits the server's
 * frame limit. All requests carry the same zxid, and the server immediately reports what has changed since then.
 *
 * @protocol client-wire.md#9-watches
 */
final class WatchBatches {
    /** The maximum size of one request, unless a single path is longer. */
    static final int BATCH_BYTES_MAX = ServerFeatures.ACCEPTED_BYTES_MIN;

    /** The size of a request without paths: the xid, the opcode, the zxid and the lengths of five lists. */
    private static final int EMPTY_REQUEST_BYTES = 4 + 4 + 8 + 5 * 4;

    private final long relativeZxid;
    private final int pathBytesMax;
    private final List<OpRequest> requests = new ArrayList<>();
    private Map<Table, List<String>> batch = emptyBatch();
    private int batchBytes;

    private WatchBatches(long relativeZxid, int maxFrameBytes) {
        this.relativeZxid = relativeZxid;
        this.pathBytesMax = Math.min(BATCH_BYTES_MAX, maxFrameBytes) - EMPTY_REQUEST_BYTES;
    }

    static List<OpRequest> of(WatchRegistry registry, long relativeZxid, int maxFrameBytes) {
        WatchBatches batches = new WatchBatches(relativeZxid, maxFrameBytes);
        for (Table table : Table.values()) {
            for (String path : registry.paths(table)) {
                batches.add(table, path);
            }
        }
        batches.cut();
        return batches.requests;
    }

    private void add(Table table, String path) {
        int bytes = WatchRegistry.wireBytes(path);
        if (batchBytes > 0 && batchBytes + bytes > pathBytesMax) {
            cut();
        }
        list(table).add(path);
        batchBytes += bytes;
    }

    private void cut() {
        if (batchBytes == 0) {
            return;
        }
        boolean lasting =
                !list(Table.PERSISTENT).isEmpty() || !list(Table.RECURSIVE).isEmpty();
        requests.add(
                lasting
                        ? new SetWatches2.Request(
                                relativeZxid,
                                list(Table.DATA),
                                list(Table.EXIST),
                                list(Table.CHILD),
                                list(Table.PERSISTENT),
                                list(Table.RECURSIVE))
                        : new SetWatches.Request(relativeZxid, list(Table.DATA), list(Table.EXIST), list(Table.CHILD)));
        batch = emptyBatch();
        batchBytes = 0;
    }

    private List<String> list(Table table) {
        return Objects.requireNonNull(batch.get(table));
    }

    private static Map<Table, List<String>> emptyBatch() {
        Map<Table, List<String>> empty = new EnumMap<>(Table.class);
        for (Table table : Table.values()) {
            empty.put(table, new ArrayList<>());
        }
        return empty;
    }
}
