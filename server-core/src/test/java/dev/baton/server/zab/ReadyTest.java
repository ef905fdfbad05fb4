package dev.baton.server.zab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.statemachine.ServerOutbox;
import org.junit.jupiter.api.Test;

/** Tests messages that are held back until a disk write completes. */
class ReadyTest {
    private final Ready ready = new ServerOutbox();

    private static PeerCommand.Send ack(long peer, long zxid) {
        return new PeerCommand.Send(peer, new PeerMessage.Ack(zxid));
    }

    @Test
    void aWaitingMessageDelaysNoOtherOneAndOutlivesItsTurn() {
        ready.addAfter(2, ack(1, 7));
        ready.add(ack(1, 8));
        assertThat(ready.peerCommands()).containsExactly(ack(1, 8));
        ready.clear();
        ready.persisted(1);
        assertThat(ready.isEmpty()).isTrue();
        ready.persisted(2);
        ready.addAfter(2, ack(1, 9));
        assertThat(ready.peerCommands()).containsExactly(ack(1, 7), ack(1, 9));
    }

    @Test
    void releasedMessagesKeepTheirOrder() {
        ready.addAfter(5, ack(1, 1));
        ready.addAfter(4, ack(2, 2));
        ready.addAfter(5, ack(1, 3));
        ready.persisted(9);
        assertThat(ready.peerCommands()).containsExactly(ack(1, 1), ack(2, 2), ack(1, 3));
    }

    @Test
    void anAcknowledgmentForAClosedConnectionDoesNotReachTheNextOne() {
        ready.addAfter(5, ack(1, 1));
        ready.addAfter(5, ack(2, 1));
        ready.forget(1);
        ready.persisted(5);
        assertThat(ready.peerCommands()).containsExactly(ack(2, 1));
    }
}
