package dev.baton.client.session;

import static dev.baton.client.session.MachineRig.MILLI;
import static dev.baton.client.session.MachineRig.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.error.Applied;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.SessionExpiredException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateReason;
import dev.baton.data.ErrorCode;
import dev.baton.wire.op.GetAcl;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.SetData;
import dev.baton.wire.session.ConnectResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class SessionMachineTimeTest {
    @Test
    void pingsWithinAThirdOfTheTimeoutAndStaysConnected() {
        MachineRig rig = MachineRig.connected("a");
        for (int i = 1; i <= 20; i++) {
            rig.pass(TIMEOUT_MILLIS / 3);
            assertThat(rig.pings).isEqualTo(i);
            rig.pong(0);
        }
        assertThat(rig.machine.state()).isEqualTo(ConnectionState.CONNECTED);
    }

    @Test
    void pingsAlthoughItSendsWhenNothingComesBack() {
        MachineRig rig = MachineRig.connected("a");
        rig.pass(2_000);
        rig.get("/slow");
        rig.pass(1_000);
        assertThat(rig.pings).isEqualTo(1);
    }

    @Test
    void leavesItsOnlyServerAfterTwoThirds() {
        MachineRig rig = MachineRig.connected("a");
        rig.pass(TIMEOUT_MILLIS / 3 * 2 - 1);
        assertThat(rig.machine.state()).isEqualTo(ConnectionState.CONNECTED);
        rig.pass(2);
        assertThat(rig.machine.state()).isEqualTo(ConnectionState.SUSPENDED);
        assertThat(rig.changes.get(1).reason()).isEqualTo(ConnectionStateReason.SERVER_SILENT);
        assertThat(rig.log).endsWith("disconnect", "state SUSPENDED");
    }

    @Test
    void isLostAtTheTimeoutSinceTheLastAnsweredSendingNotSinceTheAnswer() {
        MachineRig rig = MachineRig.connected("a");
        long sentAt = rig.now;
        rig.get("/x");
        rig.pass(2_000);
        rig.reply(rig.nextSent(), 1, MachineRig.data());
        rig.down("cut");
        rig.now = sentAt + TIMEOUT_MILLIS * MILLI - 1;
        rig.step(new SessionInput.Deadline());
        assertThat(rig.machine.state()).isEqualTo(ConnectionState.SUSPENDED);
        rig.now++;
        rig.step(new SessionInput.Deadline());
        assertThat(rig.changes)
                .extracting(c -> c.reason())
                .endsWith(ConnectionStateReason.EXPIRED_LOCALLY, ConnectionStateReason.NEW_SESSION_SOUGHT);
        assertThat(rig.machine.sessionId()).isZero();
    }

    @Test
    void doesNotResumeASessionThatIsLostByItsOwnClock() {
        MachineRig rig = MachineRig.connected("a", "b");
        rig.down("cut");
        rig.pass(TIMEOUT_MILLIS / 2);
        rig.step(new SessionInput.TransportDown(rig.attempt, "refused"));
        rig.awaitDial();
        rig.up();
        rig.now += TIMEOUT_MILLIS * MILLI * 3 / 4;
        rig.accept();
        assertThat(rig.changes)
                .extracting(c -> c.state())
                .containsExactly(
                        ConnectionState.CONNECTED,
                        ConnectionState.SUSPENDED,
                        ConnectionState.LOST,
                        ConnectionState.CONNECTING);
        rig.up();
        assertThat(rig.handshake.sessionId()).isZero();
    }

    @Test
    void losingTheSessionEndsItsOperationsAndItsLease() {
        MachineRig rig = MachineRig.connected("a");
        MachineRig.Probe inFlight = rig.set("/x");
        MachineRig.Probe read = rig.get("/y");
        rig.refuse(rig.nextSent(), 3, ErrorCode.SESSION_EXPIRED);
        assertThat(inFlight.error(SessionExpiredException.class).applied()).isEqualTo(Applied.NO);
        assertThat(read.error(SessionExpiredException.class).applied()).isEqualTo(Applied.NO);
        assertThat(rig.machine.leaseExpiryNanos()).isZero();
        assertThat(rig.log).containsSubsequence("disconnect", "state LOST", "fail get /y SessionExpiredException");
    }

    @Test
    void plainReadsFollowTheQuorumCheckOfTheNextSessionInOrderUntilTheirDeadline() {
        MachineRig rig = MachineRig.connected("a");
        rig.get("/seen");
        rig.reply(rig.nextSent(), 3, MachineRig.data());
        MachineRig.Probe rejected = rig.submit("rejected", new GetAcl.Request("/x"), "/x");
        MachineRig.Probe behind = rig.get("/y");
        MachineRig.Probe brief = rig.submit("brief", new GetAcl.Request("/z"), "/z", 100);
        List.of(rejected, behind, brief).forEach(read -> read.plain = true);
        rig.refuse(rig.nextSent(), 3, ErrorCode.SESSION_EXPIRED);
        rig.sent.clear();
        rig.pass(200);
        brief.error(DeadlineExceededException.class);

        rig.up();
        rig.answerHandshake(new ConnectResponse(0, MachineRig.TIMEOUT_MILLIS, 2, MachineRig.PASSWORD, false));
        assertThat(rig.sent)
                .extracting(sent -> sent.request().op())
                .containsExactly(OpCode.MULTI, OpCode.GET_ACL, OpCode.GET_DATA);
        assertThat(List.of(rejected, behind)).allMatch(MachineRig.Probe::isOpen);
    }

    @Test
    void anUnsentOperationFailsAtItsDeadlineAndSaysSo() {
        MachineRig rig = new MachineRig("a");
        rig.start();
        MachineRig.Probe probe = rig.submit("set", new SetData.Request("/x", null, -1), "/x", 500);
        rig.pass(499);
        assertThat(probe.isOpen()).isTrue();
        rig.pass(1);
        DeadlineExceededException error = probe.error(DeadlineExceededException.class);
        assertThat(error.sent()).isFalse();
        assertThat(error.applied()).isEqualTo(Applied.NO);
        assertThat(error).hasMessageContaining("CONNECTING");
        rig.up();
        rig.accept();
        assertThat(rig.sent).isEmpty();
    }

    @Test
    void aSentOperationFailsAtItsDeadlineAndItsLateAnswerIsDropped() {
        MachineRig rig = MachineRig.connected("a");
        MachineRig.Probe write = rig.submit("set", new SetData.Request("/x", null, -1), "/x", 500);
        MachineRig.Probe read = rig.submit("get", new GetData.Request("/x", false), "/x", 500);
        MachineRig.Probe patient = rig.get("/z");
        rig.pass(600);
        assertThat(write.error(DeadlineExceededException.class).applied()).isEqualTo(Applied.UNKNOWN);
        assertThat(read.error(DeadlineExceededException.class).applied()).isEqualTo(Applied.NO);
        rig.reply(rig.nextSent(), 2, new SetData.Response(MachineRig.stat(2)));
        rig.reply(rig.nextSent(), 2, MachineRig.data());
        rig.reply(rig.nextSent(), 2, MachineRig.data());
        assertThat(write.results).hasSize(1);
        assertThat(patient.result()).isEqualTo(MachineRig.data());
    }

    @Test
    void deadlinesOfDifferentLengthAreEachKept() {
        MachineRig rig = new MachineRig("a");
        rig.start();
        MachineRig.Probe[] probes = new MachineRig.Probe[20];
        for (int i = 0; i < probes.length; i++) {
            probes[i] = rig.submit("get " + i, new GetData.Request("/x", false), "/x", 100L * (probes.length - i));
        }
        for (int i = probes.length - 1; i >= 0; i--) {
            assertThat(probes[i].isOpen()).isTrue();
            rig.pass(100);
            assertThat(probes[i].isOpen()).as("operation %s", i).isFalse();
        }
    }
}
