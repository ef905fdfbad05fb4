package dev.baton.client.session;

import static dev.baton.client.session.MachineRig.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.session.MachineRig.Probe;
import dev.baton.client.session.MachineRig.Sent;
import dev.baton.data.Acl;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.SetData;
import dev.baton.wire.op.Sync;
import dev.baton.wire.session.ConnectResponse;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a client soon leaves a server that has fallen silent, but stays with one that is only slow. */
class SilentServerTest {
    private static final int STEP_MILLIS = 50;

    private MachineRig rig = new MachineRig("a", "b", "c");
    private int sessionMillis = 20_000;
    private boolean holding;

    @ParameterizedTest
    @CsvSource({"1500, 1000", "4000, 1500", "10000, 1500", "20000, 3000", "600000, 3000"})
    void anIdleClientLeavesWithinSeconds(int timeoutMillis, long leavesAfterMillis) {
        sessionMillis = timeoutMillis;
        open();
        assertThat(millisUntilItLeaves()).isEqualTo(leavesAfterMillis);
        assertThat(candidates()).containsExactly("b", "c", "a");
    }

    @ParameterizedTest
    @CsvSource({"true, 3000", "false, 13350"})
    void aSingleNameIsLeftEarlyOnlyIfItHasOtherAddresses(boolean otherAddresses, long leavesAfterMillis) {
        rig = new MachineRig("a");
        rig.start();
        rig.expectHandshake = true;
        rig.step(new SessionInput.TransportUp(rig.attempt, new HostPort("a", 2181), otherAddresses));
        accept();
        assertThat(millisUntilItLeaves()).isEqualTo(leavesAfterMillis);
    }

    @Test
    void requestsThatSurviveAMoveDoNotDelayIt() {
        open();
        Probe write = new Probe("put");
        Operation put = Operation.of(new SetData.Request("/x", null, -1), "/x", "/x", Long.MAX_VALUE, write);
        put.requireReceipt(Acl.OPEN);
        List<Probe> calls = List.of(rig.get("/x"), rig.protectedCreate("/lock", "id-"), write);
        rig.submit(put);
        assertThat(millisUntilItLeaves()).isLessThan(3_100);
        assertThat(calls).allMatch(Probe::isOpen);
    }

    /** Otherwise the client's locks would block the others until its session expired. */
    @Test
    void theDefaultCloseTimeoutIsEnoughToCloseTheSessionOnAnotherServer() {
        open();
        rig.close();
        millisUntilItLeaves();
        rig.sent.clear();
        rig.pass(1_000);
        rig.up();
        accept();
        assertThat(rig.nextSent().op()).isEqualTo(OpCode.CLOSE_SESSION);
    }

    @Test
    void aPlainWriteIsWaitedForLonger() {
        open();
        Probe write = rig.set("/x");
        assertThat(millisUntilItLeaves()).isBetween(7_000L, 7_100L);
        write.error(OutcomeUnknownException.class);
    }

    @Test
    void aHolderWithAPlainWriteOutlastsAStallButLeavesInTimeForItsLease() {
        holding = true;
        for (int phaseMillis = 0; phaseMillis < 30_000; phaseMillis += 350) {
            rig = new MachineRig("a", "b", "c");
            open();
            serve(phaseMillis);
            rig.set("/x");
            assertThat(millisUntilItLeaves()).isGreaterThanOrEqualTo(3_500);
            assertThat(rig.machine.leaseExpiryNanos() - rig.now).isGreaterThanOrEqualTo(1_500 * MILLI);
        }
    }

    @Test
    void stopsMovingWhileAllServersAreSlowAndIsQuickAgainAfterwards() {
        open();
        for (int i = 0; i < 20; i++) {
            for (int waited = 0; waited < 6_000 && isConnected(); waited += STEP_MILLIS) {
                tick();
            }
            if (isConnected()) {
                rig.pong(1);
            } else {
                rig.up();
                accept();
            }
        }
        assertThat(rig.dials).hasSize(3);
        serve(12_000);
        assertThat(millisUntilItLeaves()).isLessThanOrEqualTo(3_000);
    }

    @Test
    void aFrozenServerComesLastDuringAnElectionButNotForever() {
        open();
        millisUntilItLeaves();
        long leftAt = rig.now;
        while (!candidates().get(0).equals("a")) {
            assertThat(candidates()).containsExactlyInAnyOrder("a", "b", "c");
            assertThat(rig.now - leftAt).isLessThan(5_000 * MILLI);
            rig.up();
            rig.down("not serving");
            rig.awaitDial();
        }
        assertThat(rig.now - leftAt).isGreaterThan(2_000 * MILLI);
    }

    @Test
    void aClientThatWasPausedReadsBeforeItJudges() {
        rig.start();
        rig.up();
        pause(2_000);
        accept();
        rig.pass(1_000);
        pause(4_000); // with the ping's reply waiting in the socket
        rig.pong(1);
        pause(5_000); // before the next ping
        rig.pass(1_000);
        rig.pong(1);
        assertThat(rig.log).containsExactly("connect a", "state CONNECTED");
    }

    @Test
    void aClientThatIsAlwaysLateStillLeaves() {
        open();
        for (int i = 0; i < 6; i++) {
            pause(700);
        }
        assertThat(isConnected()).isFalse();
    }

    @Test
    void aSlowUploadIsNotSilence() {
        open();
        rig.submit("set", new SetData.Request("/x", new byte[500_000], -1), "/x");
        assertThat(millisUntilItLeaves()).isGreaterThan(13_000);
    }

    @Test
    void aSlowLoginIsNotDisturbedByEarlyPings() {
        rig = new MachineRig(MachineRig.config(MachineRig.config("a", "b").hosts(), false, true, Long.MAX_VALUE, 1));
        open();
        rig.pass(4_000);
        assertThat(rig.pings).isZero();
        assertThat(isConnected()).isTrue();
    }

    private void open() {
        rig.start();
        rig.up();
        accept();
    }

    private void accept() {
        rig.answerHandshake(new ConnectResponse(0, sessionMillis, MachineRig.SESSION, MachineRig.PASSWORD, false));
    }

    /** Answers pings and lease renewals for the given time. */
    private void serve(int millis) {
        for (int elapsed = 0; elapsed < millis; elapsed += STEP_MILLIS) {
            tick();
            if (rig.machine.isPingOutstanding()) {
                rig.pong(1);
            }
            while (!rig.sent.isEmpty()) {
                Sent sent = rig.nextSent();
                rig.reply(
                        sent, 1, sent.request() instanceof Sync.Request ? new Sync.Response("/") : MachineRig.CHECKED);
            }
        }
    }

    private long millisUntilItLeaves() {
        long begun = rig.now;
        while (isConnected()) {
            tick();
        }
        return (rig.now - begun) / MILLI;
    }

    private void tick() {
        if (holding) {
            rig.step(new SessionInput.RenewLease());
        }
        rig.pass(STEP_MILLIS);
    }

    /** Stops the client's process, after which its timer fires before it reads the socket. */
    private void pause(long millis) {
        rig.now += millis * MILLI;
        rig.step(new SessionInput.Deadline());
    }

    private boolean isConnected() {
        return rig.machine.state() == ConnectionState.CONNECTED;
    }

    private List<String> candidates() {
        return rig.dials.get(rig.dials.size() - 1).hosts().stream()
                .map(HostPort::host)
                .toList();
    }
}
