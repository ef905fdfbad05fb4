package dev.baton.server.net;

import static dev.baton.server.net.HandshakeProgress.ACTIVE;
import static dev.baton.server.net.HandshakeProgress.SILENT;
import static dev.baton.server.net.HandshakeProgress.STALLED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that eviction keeps neither slow clients nor, with idle sockets, fast ones out. */
class HandshakeProgressTest {
    private static final long HANDSHAKE_MILLIS = 3_000;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 20, 100})
    void aCrowdThatIsSlowToAnswerGetsIn(int limit) {
        assertThat(leftOutside(limit, HANDSHAKE_MILLIS, HandshakeProgress::afterWaiting))
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 64, 100})
    void aCrowdThatSeemsToBeGoneStillGetsInAFewAtATime(int limit) {
        assertThat(leftOutside(limit, 9_000, HandshakeProgress::afterWaiting)).isLessThan(2 * limit);
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 100})
    void aCrowdThatIsSlowToSendItsFirstMessageGetsIn(int limit) {
        assertThat(leftOutside(limit, HANDSHAKE_MILLIS, millis -> SILENT)).isZero();
    }

    @Test
    void aSilentConnectionIsEvictedBeforeAllOthers() {
        assertThat(evictedOf(SILENT, ACTIVE, STALLED, STALLED)).isEqualTo(SILENT);
        assertThat(evictedOf(STALLED, ACTIVE, STALLED, SILENT)).isEqualTo(SILENT);
    }

    @Test
    void stalledHandshakesMakeRoomButActiveOnesDoNot() {
        assertThat(evictedOf(STALLED, STALLED, STALLED, ACTIVE)).isEqualTo(STALLED);
        assertThat(evictedOf(ACTIVE, ACTIVE, ACTIVE, ACTIVE)).isNull();
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "1, 1", "2, 2", "500, 500"})
    void oldHandshakesWhosePeersAreGoneKeepNoNewcomerOut(int gone, int active) {
        List<Long> waits = new ArrayList<>(Collections.nCopies(gone, 5_000L));
        waits.addAll(Collections.nCopies(active, 10L));

        assertThat(HandshakeProgress.leastAdvanced(waits, HandshakeProgress::afterWaiting))
                .isEqualTo(5_000L);
    }

    private static @Nullable HandshakeProgress evictedOf(HandshakeProgress... oldestFirst) {
        return HandshakeProgress.leastAdvanced(List.of(oldestFirst), Function.identity());
    }

    /**
     * Lets three times as many clients as the limit connect, in virtual time. Each retries twice a second. Returns how
     * many have not finished their handshakes after a minute.
     */
    private static int leftOutside(
            int limit, long handshakeMillis, LongFunction<HandshakeProgress> progressAfterMillis) {
        int outside = 3 * limit;
        List<Long> startTimes = new ArrayList<>();
        for (long millis = 0; millis < 60_000; millis += 500) {
            long now = millis;
            while (!startTimes.isEmpty() && now - startTimes.get(0) >= handshakeMillis) {
                startTimes.remove(0);
                outside--;
            }
            for (int retrying = outside - startTimes.size(); retrying > 0; retrying--) {
                if (startTimes.size() == limit) {
                    startTimes.remove(HandshakeProgress.leastAdvanced(
                            startTimes, start -> progressAfterMillis.apply(now - start)));
                }
                if (startTimes.size() < limit) {
                    startTimes.add(now);
                }
            }
        }
        return outside;
    }
}
