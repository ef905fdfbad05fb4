package dev.baton.recipes.atomic;

import dev.baton.recipes.atomic.DistributedRateLimiter.Rate;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Computes the data of a {@link DistributedRateLimiter}'s znode using the generic cell rate algorithm. The data
 * consists of two timestamps in microseconds: the time at which all granted permits are used up at the configured rate,
 * and the writer's estimate of the current time. The znode's mtime shows the leader's actual time. If the estimate was
 * ahead of it, as happens when the leader or its clock changes, the reader corrects the first timestamp.
 *
 * <p>A znode created by a limiter has a third number, its TTL in milliseconds. Only such znodes are deleted on expiry.
 * One that an operator created, perhaps to set its ACL, is kept.
 */
final class Gcra {
    private static final long ERROR_MICROS_MAX = TimeUnit.SECONDS.toMicros(1);
    private static final int DATA_BYTES = 2 * Long.BYTES;
    private static final Duration TTL_MARGIN = Duration.ofSeconds(5);
    private static final Duration TTL_MAX = Duration.ofMillis((1L << 40) - 1);

    private final Rate rate;
    private final LeaderClock clock;

    /**
     * The result of reserving a batch of permits.
     *
     * @param bytes the new data of the znode; null if the permits would not be available in time
     * @param fromMicros the monotonic time from which the permits are valid
     */
    record Step(byte @Nullable [] bytes, long fromMicros) {}

    Gcra(Rate rate, LeaderClock clock) {
        this.rate = rate;
        this.clock = clock;
    }

    /**
     * Computes the reservation of the next batch of permits. Nothing is reserved if they would become valid only after
     * the given monotonic time.
     */
    Step advance(NodeSnapshot snapshot, long latestMicros) {
        if (snapshot.exists()) {
            clock.atLeast(snapshot.mtimeMillis());
        }
        long now = clock.micros();
        long monotonic = clock.monotonicMicros();
        long next = Math.max(usedUntil(snapshot), now) + micros(rate.batchSize());
        long wait = Math.max(0, next - micros(rate.burst()) - now);
        long from = monotonic + wait;
        if (wait > 0 && from > latestMicros) {
            return new Step(null, from);
        }
        return new Step(encode(snapshot, next, now), from);
    }

    /** Returns the data for a write that reserves no permits. */
    byte[] unchanged(NodeSnapshot snapshot) {
        return snapshot.exists() ? snapshot.bytes() : encode(snapshot, 0, 0);
    }

    private byte[] encode(NodeSnapshot before, long usedUntil, long now) {
        Duration ttl = before.exists() ? timeToLiveOf(before) : timeToLive();
        ByteBuffer bytes = ByteBuffer.allocate(DATA_BYTES + (ttl == null ? 0 : Long.BYTES))
                .putLong(usedUntil)
                .putLong(now);
        return (ttl == null ? bytes : bytes.putLong(ttl.toMillis())).array();
    }

    /**
     * Returns the TTL for a new znode, long enough for a full burst and one more period of reserved permits to be used
     * up.
     */
    Duration timeToLive() {
        return cappedTimeToLive(rate.period().multipliedBy(2));
    }

    /** Returns a TTL that covers the given duration, with a margin for error in the estimate of the leader's clock. */
    static Duration cappedTimeToLive(Duration needed) {
        Duration ttl = needed.plus(TTL_MARGIN);
        return ttl.compareTo(TTL_MAX) > 0 ? TTL_MAX : ttl;
    }

    /** Returns the TTL that the znode's creator requested, or null if it was not created by a limiter. */
    static @Nullable Duration timeToLiveOf(NodeSnapshot snapshot) {
        return snapshot.bytes().length == DATA_BYTES + Long.BYTES
                ? Duration.ofMillis(ByteBuffer.wrap(snapshot.bytes()).getLong(DATA_BYTES))
                : null;
    }

    /**
     * Returns how long it takes until a full burst is available again. From then on, the znode can be deleted without
     * affecting the limit.
     */
    Duration timeUntilExpiry(NodeSnapshot snapshot) {
        return Duration.of(Math.max(0, usedUntil(snapshot) - clock.micros()), ChronoUnit.MICROS);
    }

    private static long usedUntil(NodeSnapshot snapshot) {
        if (snapshot.bytes().length < Long.BYTES) {
            return 0;
        }
        ByteBuffer bytes = ByteBuffer.wrap(snapshot.bytes());
        long until = bytes.getLong();
        long ahead = bytes.remaining() < Long.BYTES
                ? 0
                : bytes.getLong() - TimeUnit.MILLISECONDS.toMicros(snapshot.mtimeMillis());
        return ahead > ERROR_MICROS_MAX ? until - ahead : until;
    }

    private long micros(int permits) {
        return (long) (permits * rate.microsPerPermit());
    }
}
