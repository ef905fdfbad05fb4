package dev.baton.server.zab.broadcast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.quorum.MajorityQuorum;
import dev.baton.server.quorum.QuorumVerifier;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class AckTrackerTest {
    private final AtomicReference<QuorumVerifier> quorum =
            new AtomicReference<>(new MajorityQuorum(new TreeSet<>(List.of(1L, 2L, 3L))));
    private final AckTracker acks = new AckTracker(quorum::get);

    @Test
    void whatAMajorityHasIsDecided() {
        assertThat(acks.committed()).isEqualTo(QuorumVerifier.NOTHING);
        acks.onAck(1, 7);
        assertThat(acks.committed()).isEqualTo(QuorumVerifier.NOTHING);
        acks.onAck(2, 5);
        assertThat(acks.committed()).isEqualTo(5);
        acks.onAck(2, 4);
        assertThat(acks.committed()).isEqualTo(5);
        acks.onAck(3, 6);
        assertThat(acks.committed()).isEqualTo(6);
    }

    @Test
    void whoLeavesIsNotCounted() {
        acks.onAck(1, 7);
        acks.onAck(2, 7);
        assertThat(acks.committed()).isEqualTo(7);
        acks.onGone(2);
        assertThat(acks.committed()).isEqualTo(QuorumVerifier.NOTHING);
    }

    /** A result cached for one configuration must not be returned for the next. */
    @Test
    void theConfigurationInForceDecides() {
        acks.onAck(1, 7);
        acks.onAck(2, 7);
        assertThat(acks.committed()).isEqualTo(7);
        quorum.set(new MajorityQuorum(new TreeSet<>(List.of(1L, 2L, 3L, 4L, 5L))));
        assertThat(acks.committed()).isEqualTo(QuorumVerifier.NOTHING);
        acks.onAck(4, 3);
        assertThat(acks.committed()).isEqualTo(3);
    }
}
