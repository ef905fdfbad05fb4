package dev.baton.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.wire.op.Exists;
import org.junit.jupiter.api.Test;

class HaltTest {
    private final TestServer server = new TestServer();
    private final TestClient client = server.connect();

    @Test
    void aFailedStorageStopsTheNodeForGood() {
        server.autoPersist = false;
        client.send(TestClient.createRequest("/a", 0));
        server.step(s -> s.storageFailed("disk full"));
        assertThat(server.halt).contains("disk full");
        assertThat(client.closeReason()).isEqualTo(CloseReason.HALTED);
        long last = server.lastAppended();
        server.persistUpTo(last);
        client.send(new Exists.Request("/", false));
        assertThat(client.receive()).isEmpty();
        assertThat(server.server.nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
        assertThat(server.slice()).isFalse();
        assertThat(server.lastAppended()).isEqualTo(last);
    }

    @Test
    void aBrokenInvariantThrowsWithItsEvidence() {
        assertThatThrownBy(() -> server.stepOnly(s -> s.persisted(99))).hasMessageContaining("token 99");
    }
}
