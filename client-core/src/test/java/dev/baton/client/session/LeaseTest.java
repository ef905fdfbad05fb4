package dev.baton.client.session;

import static dev.baton.client.session.MachineRig.MILLI;
import static dev.baton.client.session.MachineRig.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.event.ConnectionState;
import dev.baton.client.session.MachineRig.Probe;
import dev.baton.client.session.MachineRig.Sent;
import dev.baton.data.ErrorCode;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.MultiResult;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.SetData;
import dev.baton.wire.op.Sync;
import dev.baton.wire.session.ConnectResponse;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which replies extend the session lease, and when the client renews it. */
class LeaseTest {
    private static final long TIMEOUT = TIMEOUT_MILLIS * MILLI;

    private final MachineRig rig = MachineRig.connected("a");
    private final long initialExpiry = expiry();

    private int renewals;
    private long shortestLease = Long.MAX_VALUE;

    @Test
    void openingTheSessionStartsTheLease() {
        assertThat(initialExpiry).isEqualTo(rig.now + TIMEOUT);
    }

    @Test
    void aSyncAndThenAWriteProveWhatWasAnsweredAReportingPeriodEarlier() {
        long readAt = readAndWaitForTheReport();
        sync();
        assertThat(expiry()).isEqualTo(initialExpiry);
        write();
        assertThat(expiry()).isEqualTo(readAt + TIMEOUT);
    }

    @Test
    void twoWritesDoTheSame() {
        long readAt = readAndWaitForTheReport();
        write();
        assertThat(expiry()).isEqualTo(initialExpiry);
        write();
        assertThat(expiry()).isEqualTo(readAt + TIMEOUT);
    }

    /**
     * A sync must never extend the lease, because a deposed Apache ZooKeeper leader answers syncs without checking for
     * a quorum.
     */
    @Test
    void syncsNeverExtendTheLease() {
        readAndWaitForTheReport();
        write();
        sync();
        sync();
        assertThat(expiry()).isEqualTo(initialExpiry);
    }

    @Test
    void aRequestThatTheServerMayNotHaveReportedYetDoesNotCount() {
        rig.pass(1_000);
        read();
        rig.pass(TIMEOUT_MILLIS / 3 - 1);
        rig.pong(5);
        write();
        write();
        assertThat(expiry()).isEqualTo(initialExpiry);
    }

    /**
     * A write may reach the leader before the follower has reported the session as active: a follower that receives no
     * pings sends no reports, but still forwards requests. Such a write must not extend the lease.
     */
    @Test
    void aWriteThatMayHaveOvertakenTheReportDoesNotCount() {
        long readAt = readAndWaitForTheReport();
        rig.set("/x");
        rig.set("/x");
        rig.pass(500);
        answer(rig.nextSent());
        answer(rig.nextSent());
        assertThat(expiry()).isEqualTo(initialExpiry);
        write();
        assertThat(expiry()).isEqualTo(readAt + TIMEOUT);
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_AUTH", "NO_NODE", "THROTTLED_OP", "NOT_READ_ONLY", "BAD_ARGUMENTS"})
    void anErrorProvesNothing(ErrorCode error) {
        readAndWaitForTheReport();
        sync();
        rig.set("/x");
        rig.refuse(rig.nextSent(), 6, error);
        assertThat(expiry()).isEqualTo(initialExpiry);
    }

    /**
     * A failed transaction extends the lease only if the leader still knew the session. The reply header says OK either
     * way, so the client must inspect the results.
     */
    @ParameterizedTest
    @CsvSource({"NO_AUTH, true", "NO_NODE, true", "OK, true", "SESSION_EXPIRED, false", "BAD_ARGUMENTS, false"})
    void aFailedTransactionCountsOnlyIfTheLeaderFoundTheSession(ErrorCode firstResult, boolean counts) {
        long readAt = readAndWaitForTheReport();
        sync();
        rig.submit("multi", QuorumCheck.REQUEST, "/");
        rig.reply(rig.nextSent(), 6, new Multi.Response(List.of(MultiResult.error(firstResult.code()))));
        assertThat(expiry()).isEqualTo(counts ? readAt + TIMEOUT : initialExpiry);
    }

    @Test
    void anEmptyTransactionProvesNothing() {
        readAndWaitForTheReport();
        sync();
        rig.submit("multi", new Multi.Request(List.of()), "/");
        rig.reply(rig.nextSent(), 6, new Multi.Response(List.of()));
        assertThat(expiry()).isEqualTo(initialExpiry);
    }

    /**
     * After a reconnection, the lease is extended only once a write has been committed, because a deposed leader also
     * resumes sessions. Earlier requests no longer count, since the previous server may never report them to the
     * leader.
     */
    @Test
    void onANewConnectionOnlyTheResumptionCountsAndOnlyAfterAWrite() {
        readAndWaitForTheReport();
        sync();
        rig.reconnect();
        long resumedAt = rig.now;
        read();
        sync();
        assertThat(expiry()).isEqualTo(initialExpiry);
        write();
        assertThat(expiry()).isEqualTo(resumedAt + TIMEOUT);
    }

    /**
     * The lease must be based on the shortest timeout that any server granted. A new leader uses the timeout with which
     * the session was opened, while the current leader uses the most recently negotiated one.
     */
    @ParameterizedTest
    @ValueSource(ints = {TIMEOUT_MILLIS / 2, TIMEOUT_MILLIS * 2})
    void theShortestTimeoutThatAnyServerGrantedCounts(int grantedMillis) {
        rig.down("cut");
        rig.awaitDial();
        rig.up();
        rig.answerHandshake(new ConnectResponse(0, grantedMillis, MachineRig.SESSION, MachineRig.PASSWORD, false));
        write();
        assertThat(expiry()).isEqualTo(rig.now + Math.min(TIMEOUT_MILLIS, grantedMillis) * MILLI);
    }

    /**
     * Closing ends the lease immediately, since the server may close the session and admit another client long before
     * its reply arrives.
     */
    @Test
    void closingEndsTheLease() {
        rig.close();
        assertThat(rig.machine.state()).isEqualTo(ConnectionState.CONNECTED);
        assertThat(expiry()).isZero();
    }

    @Test
    void aQuorumCheckIsRetriedLikeARead() {
        Probe check = rig.submit("check", QuorumCheck.REQUEST, "/");
        rig.nextSent();
        rig.reconnect();
        answer(rig.nextSent());
        assertThat(check.result()).isInstanceOf(Multi.Response.class);
    }

    @Test
    void aSessionThatNeitherHoldsNorWaitsSendsOnlyPings() {
        run(3 * TIMEOUT_MILLIS, false, 0);
        assertThat(renewals).isZero();

        run(TIMEOUT_MILLIS, true, 0);
        run(TIMEOUT_MILLIS / 2, false, 0);
        renewals = 0;
        run(3 * TIMEOUT_MILLIS, false, 0);
        assertThat(renewals).isZero();
    }

    @Test
    void threeWritesPerTimeoutKeepAlmostAThirdOfItWheneverTheHoldingStarts() {
        for (int idleMillis = 0; idleMillis < 2 * TIMEOUT_MILLIS; idleMillis += TIMEOUT_MILLIS / 21) {
            LeaseTest session = new LeaseTest();
            session.run(idleMillis, false, 0);
            session.run(100, true, 0);
            session.shortestLease = Long.MAX_VALUE;
            session.run(2 * TIMEOUT_MILLIS, true, 0);
            session.renewals = 0;
            session.run(10 * TIMEOUT_MILLIS, true, 0);

            assertThat(session.renewals).as("after %d ms", idleMillis).isBetween(29, 30);
            assertThat(session.shortestLease).as("after %d ms", idleMillis).isGreaterThan(TIMEOUT * 29 / 100);
        }
    }

    @Test
    void frequentWritesOfTheApplicationReplaceRenewals() {
        run(10 * TIMEOUT_MILLIS, true, TIMEOUT_MILLIS / 20);
        assertThat(renewals).isZero();
        assertThat(shortestLease).isGreaterThan(TIMEOUT / 3);
    }

    @Test
    void aRenewalThatLostItsConnectionStartsAgain() {
        run(TIMEOUT_MILLIS, false, 0);
        rig.step(new SessionInput.RenewLease());
        answer(rig.nextSent());
        assertThat(rig.nextSent().op()).isEqualTo(OpCode.MULTI);

        rig.reconnect();
        run(100, true, 0);

        assertThat(expiry() - rig.now).isGreaterThan(TIMEOUT / 2);
    }

    @Test
    void aHolderRestoresItsFullLeaseAsSoonAsItHasReconnected() {
        run(TIMEOUT_MILLIS / 4, true, 0);
        rig.reconnect();
        run(50, true, 0);
        assertThat(expiry() - rig.now).isGreaterThan(TIMEOUT * 9 / 10);
    }

    @Test
    void rejectedRenewalsAreReportedOnceAndRetriedAfterAPause() {
        run(TIMEOUT_MILLIS, false, 0);
        for (int attempt = 0; attempt < 3; attempt++) {
            rig.step(new SessionInput.RenewLease());
            answer(rig.nextSent());
            rig.refuse(rig.nextSent(), 6, ErrorCode.THROTTLED_OP);
            assertThat(rig.sent).isEmpty();
            rig.pass(TIMEOUT_MILLIS / 20);
        }
        assertThat(rig.log).containsOnlyOnce("warn");
        assertThat(rig.machine.state()).isEqualTo(ConnectionState.CONNECTED);
    }

    @Test
    void aSmallStepOfTheWallClockOnlyShortensTheLease() {
        run(2 * TIMEOUT_MILLIS, true, 0);
        long before = expiry();
        gain(TIMEOUT / 7);
        assertThat(expiry()).isEqualTo(before - TIMEOUT / 7);

        run(2 * TIMEOUT_MILLIS, true, 0);
        assertThat(shortestLease).isGreaterThan(TIMEOUT / 12);
        assertThat(expiry() - rig.now).isGreaterThan(TIMEOUT / 4);
        assertThat(rig.dials).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 40})
    void aRequestThatWasSentBeforeASleepProvesThatMuchLess(int sleeps) {
        rig.pass(1_000);
        long readAt = rig.now;
        rig.get("/x");
        for (int i = 0; i < sleeps; i++) {
            rig.pass(1);
            gain(20 * MILLI);
        }
        rig.reply(rig.nextSent(), 5, MachineRig.data());
        rig.pass(TIMEOUT_MILLIS / 3 + 1);
        rig.pong(5);
        sync();
        write();
        assertThat(expiry()).isEqualTo(readAt + TIMEOUT - sleeps * 20 * MILLI);
    }

    @Test
    void aHandshakeThatWasSentBeforeASleepProvesNothingAndIsRepeated() {
        MachineRig fresh = new MachineRig("a");
        fresh.start();
        fresh.up();
        fresh.step(new SessionInput.ClockGained(2 * TIMEOUT));
        fresh.accept();
        assertThat(fresh.machine.leaseExpiryNanos()).isZero();
        assertThat(fresh.dials).hasSize(2);
    }

    @Test
    void afterALargeStepTheClientAwaitsItsRepliesAndRestoresTheLeaseOnANewConnection() {
        Probe write = rig.set("/x");
        gain(100 * TIMEOUT);
        assertThat(rig.dials).hasSize(1);
        run(20, false, 0);
        assertThat(write.result()).isInstanceOf(SetData.Response.class);
        assertThat(expiry()).isZero();

        rig.up();
        rig.accept();
        run(30, false, 0);
        assertThat(expiry() - rig.now).isGreaterThan(TIMEOUT * 9 / 10);
        assertThat(rig.dials).hasSize(2);
        assertThat(rig.log).doesNotContain("state LOST");
    }

    @Test
    void afterALargeStepTheClientReturnsToItsServer() {
        MachineRig three = MachineRig.connected("a", "b", "c");
        three.step(new SessionInput.ClockGained(TIMEOUT));
        assertThat(three.dials.get(1).hosts().get(0))
                .isEqualTo(three.dials.get(0).hosts().get(0));
    }

    private void gain(long nanos) {
        rig.step(new SessionInput.ClockGained(nanos));
    }

    /**
     * Simulates a server that answers within a few milliseconds.
     *
     * @param holding whether to request lease renewals periodically, as a lock holder does
     * @param writeMillis the time between the application's writes; 0 for none
     */
    private void run(int millis, boolean holding, int writeMillis) {
        int stepMillis = 10;
        for (int elapsed = 0; elapsed < millis; elapsed += stepMillis) {
            if (holding && elapsed % (TIMEOUT_MILLIS / 6) < stepMillis) {
                rig.step(new SessionInput.RenewLease());
            }
            if (writeMillis > 0 && elapsed % writeMillis < stepMillis) {
                rig.set("/x");
            }
            rig.pass(stepMillis);
            shortestLease = Math.min(shortestLease, expiry() - rig.now);
            if (rig.machine.isPingOutstanding()) {
                rig.pong(5);
            }
            for (int due = rig.sent.size(); due > 0; due--) {
                Sent request = rig.nextSent();
                renewals += request.op() == OpCode.MULTI ? 1 : 0;
                answer(request);
            }
        }
    }

    private long expiry() {
        return rig.machine.leaseExpiryNanos();
    }

    /**
     * Sends a read, waits until the server must have reported it to the leader, and returns the time at which it was
     * sent.
     */
    private long readAndWaitForTheReport() {
        rig.pass(1_000);
        long readAt = rig.now;
        read();
        rig.pass(TIMEOUT_MILLIS / 3 + 1);
        rig.pong(5);
        return readAt;
    }

    private void read() {
        rig.get("/x");
        rig.reply(rig.nextSent(), 5, MachineRig.data());
    }

    private void sync() {
        rig.submit("sync", new Sync.Request("/"), "/");
        answer(rig.nextSent());
    }

    private void write() {
        rig.set("/x");
        answer(rig.nextSent());
    }

    private void answer(Sent request) {
        rig.reply(
                request,
                6,
                switch (request.op()) {
                    case SYNC -> new Sync.Response("/");
                    case MULTI -> MachineRig.CHECKED;
                    default -> new SetData.Response(MachineRig.stat(6));
                });
    }
}
