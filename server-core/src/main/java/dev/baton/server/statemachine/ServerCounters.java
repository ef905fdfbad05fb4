package dev.baton.server.statemachine;

import dev.baton.data.WatchEventType;
import dev.baton.server.tree.DataTree;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Counters maintained by the server thread. */
final class ServerCounters {
    private static final int DIGESTS_MAX = 1_024;
    private static final int DIGEST_INTERVAL_MASK = 127;

    long readCount;
    long writeCount;
    long failedWriteCount;
    long proposalCount;
    long commitCount;
    long watchEventCount;
    long authFailedCount;
    long expiredSessionCount;
    long reapedCount;
    long listHitCount;
    long listMissCount;
    long snapshotCount;
    long connectionCount;
    long outboundOverflowCount;
    long digestMismatchCount;
    long sessionRequestCount;
    long resumeRequestCount;
    long revalidationCount;
    long notServedCount;
    long replyBytes;
    long watchEventBytes;
    long ensembleNamedCount;
    long ensembleRefusedCount;
    long ensembleUncheckedCount;
    final SizeMeter proposalSizes = new SizeMeter();

    /** The request latencies recorded since the last {@link Trends} sample. */
    final DurationSummary sampledReadMicros = new DurationSummary();

    final DurationSummary sampledWriteMicros = new DurationSummary();

    /** The number of packets received. This field and the following ones are cleared when the statistics are reset. */
    long receivedCount;

    long sentCount;
    final ArrayDeque<ServerView.ZxidDigest> digests = new ArrayDeque<>();
    final LatencyMeter latency = new LatencyMeter();
    final SizeMeter replySizes = new SizeMeter();
    final DurationSummary readMillis = new DurationSummary();
    final DurationSummary updateMillis = new DurationSummary();
    final DurationSummary propagationMillis = new DurationSummary();
    final DurationSummary commitPropagationMillis = new DurationSummary();
    final DurationSummary quorumAckMillis = new DurationSummary();
    final DurationSummary snapshotMillis = new DurationSummary();

    /** The number of watchers notified per event, by event type. */
    private final Map<WatchEventType, DurationSummary> watchers = new EnumMap<>(WatchEventType.class);

    void proposed(long bytes) {
        proposalCount++;
        proposalSizes.record(bytes);
    }

    /**
     * Records the reply to a request.
     *
     * @param update whether the request needed a transaction
     */
    void answered(boolean update, long nanos) {
        latency.record(nanos);
        (update ? updateMillis : readMillis).record(TimeUnit.NANOSECONDS.toMillis(nanos));
        (update ? sampledWriteMicros : sampledReadMicros).record(TimeUnit.NANOSECONDS.toMicros(nanos));
    }

    /** Records the number of watchers that receive an event. */
    void fired(WatchEventType type, int watcherCount) {
        watchers.computeIfAbsent(type, key -> new DurationSummary()).record(watcherCount);
    }

    void replied(long bytes) {
        replyBytes += bytes;
        replySizes.record(bytes);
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

    ServerView.Summaries summaries() {
        Map<WatchEventType, ServerView.Summary> ofWatchers = new EnumMap<>(WatchEventType.class);
        watchers.forEach((type, counts) -> ofWatchers.put(type, counts.view()));
        return new ServerView.Summaries(
                readMillis.view(),
                updateMillis.view(),
                propagationMillis.view(),
                commitPropagationMillis.view(),
                quorumAckMillis.view(),
                snapshotMillis.view(),
                ofWatchers);
    }

    ServerView.Counters view() {
        return new ServerView.Counters(
                readCount,
                writeCount,
                failedWriteCount,
                proposalCount,
                commitCount,
                watchEventCount,
                authFailedCount,
                expiredSessionCount,
                reapedCount,
                listHitCount,
                listMissCount,
                snapshotCount,
                connectionCount,
                outboundOverflowCount,
                digestMismatchCount,
                sessionRequestCount,
                resumeRequestCount,
                revalidationCount,
                notServedCount,
                replyBytes,
                watchEventBytes,
                ensembleNamedCount,
                ensembleRefusedCount,
                ensembleUncheckedCount);
    }

    /** Tracks the latest, minimum and maximum of a series of sizes. */
    static final class SizeMeter {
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

        ServerView.Sizes view() {
            return new ServerView.Sizes(last, min, max);
        }
    }

    /** Tracks the minimum, mean and maximum of a series of durations. */
    static final class LatencyMeter {
        private long count;
        private long sumNanos;
        private long minNanos;
        private long maxNanos;

        void record(long nanos) {
            minNanos = count == 0 ? nanos : Math.min(minNanos, nanos);
            maxNanos = Math.max(maxNanos, nanos);
            sumNanos += nanos;
            count++;
        }

        void reset() {
            count = 0;
            sumNanos = 0;
            minNanos = 0;
            maxNanos = 0;
        }

        ServerView.Latency view() {
            double avgMillis = count == 0 ? 0 : (double) sumNanos / count / TimeUnit.MILLISECONDS.toNanos(1);
            return new ServerView.Latency(
                    TimeUnit.NANOSECONDS.toMillis(minNanos), avgMillis, TimeUnit.NANOSECONDS.toMillis(maxNanos));
        }
    }

    /** Records the tree's digest at every 128th zxid. */
    void applied(long zxid, DataTree tree) {
        if ((zxid & DIGEST_INTERVAL_MASK) == 0) {
            if (digests.size() == DIGESTS_MAX) {
                digests.remove();
            }
            digests.add(new ServerView.ZxidDigest(zxid, tree.digest()));
        }
    }
}
