package dev.baton.simulation.recipe;

import dev.baton.server.tree.Znode;
import dev.baton.simulation.context.ViolationError;
import dev.baton.wire.path.ZnodePath;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records the shared limit of a semaphore at each zxid. A process may learn of a change late, but never uses a limit
 * that was replaced before the process began.
 */
final class SharedLimitHistory {
    private static final int SEQUENCE_DIGITS = 10;

    private final RecipeWorkloads recipeWorkloads;
    private final String path;
    private final int missing;
    private final TreeMap<Long, Integer> values = new TreeMap<>();

    SharedLimitHistory(RecipeWorkloads recipeWorkloads, String path, int missing) {
        this.recipeWorkloads = recipeWorkloads;
        this.path = path;
        this.missing = missing;
        values.put(0L, missing);
        recipeWorkloads.historyChecker.watch(this::onDecided);
    }

    private void onDecided(long zxid) {
        Znode node = recipeWorkloads.historyChecker.tree().find(path);
        byte[] data = node == null ? null : node.data();
        int now = data == null ? missing : ByteBuffer.wrap(data).getInt();
        if (values.lastEntry().getValue() != now) {
            values.put(zxid, now);
        }
    }

    /**
     * Checks that a permit was granted within a limit that its process may have known. The permits ahead of it in the
     * queue are counted at the time of this call, which gives a lower bound, since some may have been released after
     * the grant.
     */
    void granted(String permit, long begunZxid) {
        Znode leases = recipeWorkloads.historyChecker.tree().find(ZnodePath.parent(permit));
        if (leases == null || recipeWorkloads.historyChecker.tree().find(permit) == null) {
            return;
        }
        long own = numberOf(permit);
        int[] ahead = new int[1];
        leases.forEachChildName(name -> ahead[0] += numberOf(name) < own ? 1 : 0);
        int most = most(begunZxid);
        ViolationError.unless(
                ahead[0] < most,
                "G16",
                "%s was granted with %s permits ahead of it, but the limit has not exceeded %s since zxid %x",
                permit,
                ahead[0],
                most,
                begunZxid);
    }

    private int most(long sinceZxid) {
        Map.Entry<Long, Integer> first = values.floorEntry(sinceZxid);
        int most = first == null ? missing : first.getValue();
        for (int later : values.tailMap(sinceZxid, false).values()) {
            most = Math.max(most, later);
        }
        return most;
    }

    private static long numberOf(String name) {
        return Long.parseLong(name.substring(name.length() - SEQUENCE_DIGITS));
    }
}
