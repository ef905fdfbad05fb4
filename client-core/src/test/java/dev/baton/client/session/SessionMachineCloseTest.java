package dev.baton.client.session;

import static dev.baton.client.session.MachineRig.MILLI;
import static dev.baton.client.session.MachineRig.PASSWORD;
import static dev.baton.client.session.MachineRig.SESSION;
import static dev.baton.client.session.MachineRig.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateReason;
import dev.baton.client.event.WatchedEvent;
import dev.baton.data.ErrorCode;
import dev.baton.data.WatchEventType;
import dev.baton.wire.op.EmptyResponse;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.Sasl;
import dev.baton.wire.op.SetData;
import dev.baton.wire.session.ConnectResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that closing a client closes its session, provided that it reaches a server within the close timeout. */
class SessionMachineCloseTest {
    private static final long CLOSE_TIMEOUT = MachineRig.config().closeTimeoutNanos();

    private static List<ConnectionState> states(MachineRig rig) {
        return rig.changes.stream().map(change -> change.state()).toList();
    }

    private static SessionConfig config(boolean readOnly, boolean sasl, List<HostPort> hosts) {
        return MachineRig.config(hosts, readOnly, sasl, Long.MAX_VALUE, 42);
    }

    // ---- connected ----

    @Test
    void closeSendsCloseSessionAfterWhatWasSentAndEndsWithItsAnswer() {
        MachineRig rig = MachineRig.connected("a");
        MachineRig.Probe sent = rig.set("/sent");
        rig.step(new SessionInput.Writable(false));
        MachineRig.Probe unsent = rig.set("/unsent");
        rig.close();
        assertThat(unsent.error(ClientClosedException.class).applied()).isEqualTo(Applied.NO);
        rig.step(new SessionInput.Writable(true));
        rig.reply(rig.nextSent(), 4, new SetData.Response(MachineRig.stat(4)));
        assertThat(sent.result()).isInstanceOf(SetData.Response.class);
        rig.reply(rig.nextSent(), 5, EmptyResponse.INSTANCE);
        assertThat(rig.log).endsWith("complete set /sent", "disconnect", "state CLOSED");
        MachineRig.Probe late = rig.get("/late");
        late.error(ClientClosedException.class);
        rig.close();
        assertThat(rig.machine.nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void watchersReceiveNoEventsOfTheEndOfTheSession() {
        MachineRig.Seen seen = new MachineRig.Seen();
        MachineRig rig = MachineRig.connected("a");
        rig.watchData("/changed", seen);
        rig.reply(rig.nextSent(), 3, MachineRig.data());
        rig.watchData("/ephemeral", seen);
        rig.close();
        rig.event(WatchEventType.NODE_DATA_CHANGED, "/changed", 4);
        rig.reply(rig.nextSent(), 4, MachineRig.data());
        rig.event(WatchEventType.NODE_DELETED, "/ephemeral", 5);
        rig.reply(rig.nextSent(), 5, EmptyResponse.INSTANCE);
        assertThat(seen.events).containsExactly(new WatchedEvent(WatchEventType.NODE_DATA_CHANGED, "/changed", 4));
        assertThat(rig.machine.state()).isEqualTo(ConnectionState.CLOSED);
    }

    @Test
    void closeIsBoundedWhenTheServerSaysNothing() {
        MachineRig rig = MachineRig.connected("a");
        MachineRig.Probe write = rig.set("/w");
        MachineRig.Probe read = rig.get("/r");
        rig.close();
        rig.pass(CLOSE_TIMEOUT / MILLI);
        assertThat(rig.machine.state()).isEqualTo(ConnectionState.CLOSED);
        assertThat(write.error(ClientClosedException.class).applied()).isEqualTo(Applied.UNKNOWN);
        assertThat(read.error(ClientClosedException.class).applied()).isEqualTo(Applied.NO);
    }

    @Test
    void aClientThatIsAboutToLeaveForAnotherServerIsClosedWhereItIs() {
        MachineRig rig = MachineRig.connected("a", "b");
        rig.set("/w");
        rig.step(new SessionInput.Hosts(List.of(new HostPort("c", 2181))));
        rig.pass(2_000);
        rig.close();
        rig.reply(rig.nextSent(), 4, new SetData.Response(MachineRig.stat(4)));
        assertThat(rig.nextSent().op()).isEqualTo(OpCode.CLOSE_SESSION);
        assertThat(rig.dials).hasSize(1);
    }

    // ---- without a session ----

    @Test
    void withoutASessionThereIsNothingToLookFor() {
        MachineRig dialing = new MachineRig("a");
        dialing.start();
        MachineRig.Probe waiting = dialing.get("/x");
        dialing.close();
        waiting.error(ClientClosedException.class);
        assertThat(dialing.log).endsWith("disconnect", "state CLOSED");

        MachineRig paused = new MachineRig("a");
        paused.start();
        paused.down("refused");
        paused.close();
        assertThat(paused.machine.state()).isEqualTo(ConnectionState.CLOSED);
        paused.pass(10_000);
        assertThat(paused.dials).hasSize(1);

        MachineRig lost = MachineRig.connected("a");
        lost.down("cut");
        lost.pass(TIMEOUT_MILLIS);
        assertThat(lost.machine.state()).isEqualTo(ConnectionState.CONNECTING);
        lost.close();
        assertThat(lost.machine.state()).isEqualTo(ConnectionState.CLOSED);
    }

    @Test
    void aSessionThatIsJustBeingOpenedIsEndedAtOnce() {
        MachineRig rig = new MachineRig("a");
        rig.start();
        rig.up();
        rig.close();
        rig.accept();
        assertThat(rig.nextSent().op()).isEqualTo(OpCode.CLOSE_SESSION);
        rig.pass(CLOSE_TIMEOUT / MILLI);
        assertThat(states(rig)).containsExactly(ConnectionState.CLOSED);

        MachineRig cut = new MachineRig("a", "b");
        cut.start();
        cut.up();
        cut.close();
        cut.accept();
        cut.down("reset");
        cut.up();
        cut.accept();
        cut.pass(CLOSE_TIMEOUT / MILLI);
        assertThat(states(cut)).containsExactly(ConnectionState.CLOSED);
    }

    /**
     * A session opened by a read-only server exists only there, so the client must not try to close it on another
     * server, which would open a new one.
     */
    @Test
    void aSessionOfAReadOnlyServerIsNotTakenToAnother() {
        MachineRig rig = new MachineRig("a", "b");
        rig.start();
        rig.up();
        rig.answerHandshake(new ConnectResponse(0, TIMEOUT_MILLIS, SESSION, PASSWORD, true));
        rig.down("cut");
        rig.close();
        assertThat(rig.machine.state()).isEqualTo(ConnectionState.CLOSED);
    }

    // ---- suspended ----

    @Test
    void aSuspendedSessionIsEndedAtTheNextServer() {
        MachineRig rig = MachineRig.connected("a", "b");
        rig.watchData("/watched", new MachineRig.Seen());
        rig.reply(rig.nextSent(), 5, MachineRig.data());
        MachineRig.Probe read = rig.get("/r");
        rig.sent.clear();
        rig.down("the server is restarted");
        rig.close();
        assertThat(read.error(ClientClosedException.class).applied()).isEqualTo(Applied.NO);
        assertThat(rig.machine.state()).isEqualTo(ConnectionState.SUSPENDED);
        assertThat(rig.machine.leaseExpiryNanos()).isZero();

        rig.up();
        assertThat(rig.handshake.sessionId()).isEqualTo(SESSION);
        rig.accept();
        assertThat(rig.machine.leaseExpiryNanos()).isZero();
        rig.get("/late").error(ClientClosedException.class);
        MachineRig.Sent end = rig.nextSent();
        assertThat(end.op()).isEqualTo(OpCode.CLOSE_SESSION);
        assertThat(rig.sent).as("nothing else is sent").isEmpty();
        rig.reply(end, 6, EmptyResponse.INSTANCE);

        assertThat(rig.log).endsWith("disconnect", "state CLOSED");
        assertThat(states(rig))
                .containsExactly(ConnectionState.CONNECTED, ConnectionState.SUSPENDED, ConnectionState.CLOSED);
        assertThat(rig.machine.nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aClientThatIsClosedBeforeItKnowsItsHostsNeverConnects() {
        MachineRig rig = new MachineRig(config(false, false, List.of()));
        rig.close();
        rig.step(new SessionInput.Hosts(List.of(new HostPort("b", 2181))));
        rig.start();
        assertThat(rig.log).containsExactly("state CLOSED");
    }

    @Test
    void thePauseBetweenAttemptsIsNotWaitedFor() {
        MachineRig rig = MachineRig.connected("a");
        rig.down("cut");
        for (int i = 0; i < 6; i++) {
            rig.awaitDial();
            rig.down("refused");
        }
        int before = rig.dials.size();
        rig.close();
        assertThat(rig.dials).hasSize(before + 1);
    }

    @Test
    void closingTwiceChangesNothing() {
        MachineRig rig = MachineRig.connected("a", "b");
        rig.down("cut");
        rig.close();
        rig.pass(100);
        long due = rig.machine.nextDeadlineNanos();
        rig.close();
        assertThat(rig.dials).hasSize(2);
        assertThat(rig.machine.nextDeadlineNanos()).isEqualTo(due);
        rig.up();
        rig.accept();
        assertThat(rig.nextSent().op()).isEqualTo(OpCode.CLOSE_SESSION);
    }

    @Test
    void closesAfterTwoAttemptsIfNoServerAcceptsAConnection() {
        for (String[] hosts : new String[][] {{"a"}, {"a", "b", "c"}, {"a", "b", "c", "d", "e"}}) {
            MachineRig rig = MachineRig.connected(hosts);
            rig.down("cut");
            // Stay disconnected until the backoff has reached its maximum.
            for (int i = 0; i < 8; i++) {
                rig.awaitDial();
                rig.down("refused");
            }
            int before = rig.dials.size();
            long begun = rig.now;
            rig.close();
            for (int i = 0; rig.machine.state() != ConnectionState.CLOSED; i++) {
                assertThat(i).isLessThan(10);
                rig.awaitDial();
                rig.down("refused");
            }
            assertThat(rig.dials).hasSize(before + 2);
            assertThat(rig.now - begun).isLessThanOrEqualTo(100 * MILLI);
            assertThat(rig.changes.get(rig.changes.size() - 1).oldSessionId()).isEqualTo(SESSION);
        }
    }

    /**
     * A closing client must keep trying during a leader election, when servers accept connections and then close them.
     */
    @Test
    void theEndOfAnElectionIsWaitedFor() {
        MachineRig rig = MachineRig.connected("a", "b", "c");
        rig.down("the leader is killed");
        rig.close();
        long begun = rig.now;
        while (rig.now - begun < CLOSE_TIMEOUT / 2) {
            assertThat(rig.machine.state()).isEqualTo(ConnectionState.SUSPENDED);
            rig.up();
            rig.down("closed by the server");
            rig.awaitDial();
        }
        rig.up();
        rig.accept();
        rig.reply(rig.nextSent(), 6, EmptyResponse.INSTANCE);
        assertThat(rig.log).endsWith("disconnect", "state CLOSED");
    }

    @Test
    void anElectionWithoutAnEndIsNot() {
        MachineRig rig = MachineRig.connected("a", "b", "c");
        rig.down("the quorum is lost");
        rig.close();
        long begun = rig.now;
        while (rig.machine.state() != ConnectionState.CLOSED) {
            rig.up();
            rig.down("closed by the server");
            rig.awaitDial();
        }
        assertThat(rig.now - begun).isEqualTo(CLOSE_TIMEOUT);
    }

    /**
     * Closing must finish within the close timeout even if no server replies, and no single connection attempt may use
     * up all of that time.
     */
    @Test
    void whereEverythingIsSwallowedItIsClosedBeforeTheTimeIsOver() {
        for (String[] hosts : new String[][] {{"a"}, {"a", "b", "c"}, {"a", "b", "c", "d", "e"}}) {
            MachineRig rig = MachineRig.connected(hosts);
            rig.pass(10);
            rig.down("cut");
            long begun = rig.now;
            rig.close();
            while (rig.machine.state() != ConnectionState.CLOSED) {
                rig.toNextDeadline();
            }
            assertThat(rig.now - begun).isBetween(CLOSE_TIMEOUT / 2, CLOSE_TIMEOUT - 1);
            assertThat(rig.dials.stream().flatMap(dial -> dial.hosts().stream()).distinct())
                    .hasSize(hosts.length);
        }
    }

    @Test
    void aSessionThatHasExpiredMeanwhileIsNotToldAsLost() {
        MachineRig rig = MachineRig.connected("a", "b");
        rig.down("cut");
        rig.close();
        rig.up();
        rig.answerHandshake(ConnectResponse.expired(false));
        assertThat(states(rig)).endsWith(ConnectionState.SUSPENDED, ConnectionState.CLOSED);
    }

    /** A closing client must ask for a writable server, since a read-only one could not close the session. */
    @Test
    void aServerThatTakesWritesIsAskedFor() {
        MachineRig rig =
                new MachineRig(config(true, false, MachineRig.config("a", "b").hosts()));
        rig.open();
        assertThat(rig.handshake.readOnly()).isTrue();
        rig.down("cut");
        rig.close();
        rig.up();
        assertThat(rig.handshake.readOnly()).isFalse();
    }

    // ---- a connection that breaks while the client is being closed ----

    @Test
    void aBreakBeforeTheAnswerBringsTheEndOverTheNextConnection() {
        MachineRig rig = MachineRig.connected("a", "b");
        MachineRig.Probe write = rig.set("/w");
        MachineRig.Probe create = rig.protectedCreate("/l", "_c_id-");
        MachineRig.Probe read = rig.get("/r");
        rig.close();
        rig.sent.clear();
        rig.down("reset");
        assertThat(write.error(ClientClosedException.class).applied()).isEqualTo(Applied.UNKNOWN);
        assertThat(create.error(ClientClosedException.class).applied()).isEqualTo(Applied.UNKNOWN);
        assertThat(read.error(ClientClosedException.class).applied()).isEqualTo(Applied.NO);

        rig.up();
        rig.accept();
        assertThat(rig.sent).extracting(MachineRig.Sent::op).containsExactly(OpCode.CLOSE_SESSION);
        rig.reply(rig.nextSent(), 6, EmptyResponse.INSTANCE);
        assertThat(states(rig))
                .containsExactly(ConnectionState.CONNECTED, ConnectionState.SUSPENDED, ConnectionState.CLOSED);
    }

    /**
     * If the server has closed the session as requested and only its reply is lost, the client must not report a lost
     * session.
     */
    @Test
    void aBreakBehindTheEndOfTheSessionIsNoLossOfIt() {
        MachineRig rig = MachineRig.connected("a", "b");
        rig.close();
        rig.down("reset");
        rig.up();
        rig.answerHandshake(ConnectResponse.expired(false));
        assertThat(states(rig))
                .containsExactly(ConnectionState.CONNECTED, ConnectionState.SUSPENDED, ConnectionState.CLOSED);
        assertThat(rig.changes.get(2).reason()).isEqualTo(ConnectionStateReason.CLOSED_BY_OWNER);

        MachineRig late = MachineRig.connected("a", "b");
        late.close();
        late.sent.clear();
        late.down("reset");
        late.up();
        late.accept();
        late.refuse(late.nextSent(), 6, ErrorCode.SESSION_EXPIRED);
        assertThat(states(late))
                .containsExactly(ConnectionState.CONNECTED, ConnectionState.SUSPENDED, ConnectionState.CLOSED);
    }

    @Test
    void aServerThatHasLostTheSessionToAnotherIsNotTheLastOne() {
        MachineRig rig = MachineRig.connected("a", "b");
        rig.close();
        rig.refuse(rig.nextSent(), -1, ErrorCode.SESSION_MOVED);
        rig.up();
        rig.accept();
        assertThat(rig.nextSent().op()).isEqualTo(OpCode.CLOSE_SESSION);
    }

    @Test
    void aBreakDoesNotProlongTheTimeForClosing() {
        MachineRig rig = MachineRig.connected("a", "b");
        rig.close();
        long begun = rig.now;
        rig.pass(1_500);
        rig.down("reset");
        rig.up();
        while (rig.machine.state() != ConnectionState.CLOSED) {
            rig.toNextDeadline();
        }
        assertThat(rig.now - begun).isLessThanOrEqualTo(CLOSE_TIMEOUT);
    }

    // ---- with SASL ----

    @Test
    void theEndWaitsForSaslAndIsAskedForOnce() {
        MachineRig rig =
                new MachineRig(config(false, true, MachineRig.config("a").hosts()));
        rig.open();
        rig.close();
        assertThat(rig.sent).isEmpty();
        rig.step(new SessionInput.SaslToken(rig.attempt, new byte[] {1}, true, null, false));
        rig.reply(rig.nextSent(), 0, new Sasl.Response(null));
        assertThat(rig.sent).extracting(MachineRig.Sent::op).containsExactly(OpCode.CLOSE_SESSION);
    }
}
