package dev.baton.recipes.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    /** After a server failure, all participants fail at the same moment, so their retries need jitter. */
    @Test
    void participantsTryAgainAtDifferentTimes() {
        var pauses = LongStream.range(0, 100).map(i -> Requests.backoffNanos(6)).summaryStatistics();
        assertThat(pauses.getMax() - pauses.getMin()).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(50));
    }
}
