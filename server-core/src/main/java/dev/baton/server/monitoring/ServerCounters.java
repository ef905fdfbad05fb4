package dev.baton.server.monitoring;

import dev.baton.data.WatchEventType;
import dev.baton.server.stats.Counter;
import dev.baton.server.stats.Counters;
import dev.baton.server.stats.Latency;
import dev.baton.server.stats.Sizes;
import dev.baton.server.stats.Summaries;
import dev.baton.server.stats.Summary;
import dev.baton.server.stats.ZxidDigest;
import dev.baton.server.tree.DataTree;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Counters maintained by the server thread. */
public final class ServerCounters {
    /** The counters' part of {@code ServerStats}. */
    public record Traffic(long receivedCount, long sentCount, Latency latency, Sizes proposalBytes, Sizes replyBytes) {}

    private static final int DIGESTS_MAX = 1_024;
    private static final int DIGEST_INTERVAL_MASK = 127;

    private final long[] totals = new long[Counter.values().length];
    private final SizeMeter proposalSizes = new SizeMeter();

    /** The request latencies recorded since the last {@link Trends} sample. */
    final DurationSummary sampledReadMicros = new DurationSummary();

    final DurationSummary sampledWriteMicros = new DurationSummary();

    /** The number of packets received. This field and the following ones are cleared when the statistics are reset. */
    private long receivedCount;

    private long sentCount;
    private final ArrayDeque<ZxidDigest> digests = new ArrayDeque<>();
    private final LatencyMeter latency = new LatencyMeter();
    private final SizeMeter replySizes = new SizeMeter();
    private final DurationSummary readMillis = new DurationSummary();
    private final DurationSummary updateMillis = new DurationSummary();
    private final DurationSummary propagationMillis = new DurationSummary();
    private final DurationSummary commitPropagationMillis = new DurationSummary();
    private final DurationSummary quorumAckMillis = new DurationSummary();
    private final DurationSummary snapshotMillis = new DurationSummary();

    /** The number of watchers notified per event, by event type. */
    private final Map<WatchEventType, DurationSummary> watchers = new EnumMap<>(WatchEventType.class);

    public void increment(Counter counter) {
        add(counter, 1);
    }

    public void add(Counter counter, long amount) {
        totals[counter.ordinal()] += amount;
    }

    public void packetReceived() {
        receivedCount++;
    }

    public void packetSent() {
        sentCount++;
    }

    void proposed(long bytes) {
        increment(Counter.PROPOSALS);
        proposalSizes.record(bytes);
    }

    /**
     * Records the reply to a request.
     *
     * @param update whether the request needed a transaction
     */
    public void answered(boolean update, long nanos) {
        latency.record(nanos);
        (update ? updateMillis : readMillis).record(TimeUnit.NANOSECONDS.toMillis(nanos));
        (update ? sampledWriteMicros : sampledReadMicros).record(TimeUnit.NANOSECONDS.toMicros(nanos));
    }

    /** Records the number of watchers that receive an event. */
    public void fired(WatchEventType type, int watcherCount) {
        watchers.computeIfAbsent(type, key -> new DurationSummary()).record(watcherCount);
    }

    public void replied(long bytes) {
        add(Counter.REPLY_BYTES, bytes);
        replySizes.record(bytes);
    }

    public void snapshotTaken(long nanos) {
        increment(Counter.SNAPSHOTS);
        snapshotMillis.record(TimeUnit.NANOSECONDS.toMillis(nanos));
    }

    /** Counts a transaction that the tree has just applied, and records the tree's digest at every 128th zxid. */
    public void applied(DataTree tree) {
        increment(Counter.COMMITS);
        if ((tree.lastZxid() & DIGEST_INTERVAL_MASK) == 0) {
            if (digests.size() == DIGESTS_MAX) {
                digests.remove();
            }
            digests.add(new ZxidDigest(tree.lastZxid(), tree.digest()));
        }
    }

    /** Records how long ago the leader proposed an applied transaction. The clocks of the two members can differ. */
    public void propagated(long millis, boolean standalone, boolean preparedHere) {
        propagationMillis.record(millis);
        if (!standalone) {
            (preparedHere ? quorumAckMillis : commitPropagationMillis).record(millis);
        }
    }

    void resetServerStats() {
        receivedCount = 0;
        sentCount = 0;
        latency.reset();
        replySizes.reset();
        readMillis.reset();
        updateMillis.reset();
        propagationMillis.reset();
        commitPropagationMillis.reset();
        quorumAckMillis.reset();
        snapshotMillis.reset();
        watchers.clear();
    }

    public Summaries summaries() {
        Map<WatchEventType, Summary> ofWatchers = new EnumMap<>(WatchEventType.class);
        watchers.forEach((type, counts) -> ofWatchers.put(type, counts.view()));
        return new Summaries(
                readMillis.view(),
                updateMillis.view(),
                propagationMillis.view(),
                commitPropagationMillis.view(),
                quorumAckMillis.view(),
                snapshotMillis.view(),
                ofWatchers);
    }

    public Counters totals() {
        return new Counters(Arrays.stream(totals).boxed().toList());
    }

    public Traffic traffic() {
        return new Traffic(receivedCount, sentCount, latency.view(), proposalSizes.view(), replySizes.view());
    }

    public List<ZxidDigest> digests() {
        return List.copyOf(digests);
    }

    /** Tracks the latest, minimum and maximum of a series of sizes. */
    private static final class SizeMeter {
        private static final long NONE = -1;

        private long last = NONE;
        private long min = NONE;
        private long max = NONE;

        void record(long bytes) {
            last = bytes;
            min = min == NONE ? bytes : Math.min(min, bytes);
            max = Math.max(max, bytes);
        }

        void reset() {
            last = NONE;
            min = NONE;
            max = NONE;
        }

        Sizes view() {
            return new Sizes(last, min, max);
        }
    }
}
