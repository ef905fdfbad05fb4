package dev.baton.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.wire.op.OpCode;
import dev.baton.wire.session.ConnectResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a new session relates to what the client has seen in earlier sessions. */
class SessionMachineCatchUpTest {
    private static final long SEEN = 50;

    /**
     * Returns a client that has seen {@link #SEEN}, has given up its session after the timeout, and is reconnecting.
     */
    private static MachineRig afterLostSession(boolean readOnlyAllowed) {
        MachineRig rig = new MachineRig(
                MachineRig.config(List.of(new HostPort("a", 2181)), readOnlyAllowed, false, Long.MAX_VALUE, 42));
        rig.open();
        rig.get("/x");
        rig.reply(rig.nextSent(), SEEN, MachineRig.data());
        while (rig.machine.sessionId() != 0) {
            rig.toNextDeadline();
        }
        rig.log.clear();
        return rig;
    }

    @Test
    void aSyncPrecedesTheReadsOfALaterSessionUntilAServerHasAnsweredIt() {
        MachineRig rig = afterLostSession(false);
        rig.get("/x");
        rig.up();
        rig.accept();
        assertThat(rig.sent).extracting(MachineRig.Sent::op).containsExactly(OpCode.MULTI, OpCode.GET_DATA);

        rig.sent.clear();
        rig.reconnect();
        assertThat(rig.sent).extracting(MachineRig.Sent::op).containsExactly(OpCode.MULTI, OpCode.GET_DATA);
        rig.reply(rig.nextSent(), SEEN, MachineRig.CHECKED);
        rig.reply(rig.nextSent(), SEEN, MachineRig.data());

        rig.reconnect();
        assertThat(rig.sent).isEmpty();
        assertThat(rig.log).doesNotContain("warn");
    }

    @Test
    void warnsOnceIfZxidsWentBackwards() {
        MachineRig rig = afterLostSession(false);
        rig.up();
        rig.accept();
        rig.answerQuorumCheck(SEEN - 1);
        rig.reconnect();
        assertThat(rig.sent).isEmpty();
        assertThat(rig.log).containsOnlyOnce("warn");
    }

    @Test
    void aReadOnlyServerMustHaveWhatEarlierSessionsSawButAWritableOneNeedNot() {
        MachineRig rig = afterLostSession(true);
        for (int attempt = 0; attempt < 4; attempt++) {
            rig.up();
            boolean readOnly = Boolean.TRUE.equals(rig.handshake.readOnly());
            assertThat(rig.handshake.lastZxidSeen()).isEqualTo(readOnly ? SEEN : 0);
            rig.log.add(readOnly ? "any server" : "writable server");
            rig.down("rejected");
            rig.awaitDial();
        }
        assertThat(rig.log).contains("any server", "writable server");
    }

    @Test
    void warnsIfAServerDoesNotKnowASessionThatCannotHaveTimedOut() {
        MachineRig rig = MachineRig.connected("a");
        rig.down("cut");
        rig.awaitDial();
        rig.up();
        rig.answerHandshake(ConnectResponse.expired(false));
        assertThat(rig.log).containsOnlyOnce("warn");
    }
}
