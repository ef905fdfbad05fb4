package dev.baton.client.session;

import static dev.baton.client.session.MachineRig.MILLI;
import static dev.baton.client.session.MachineRig.SESSION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateReason;
import dev.baton.wire.session.ConnectResponse;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks servers that accept a connection but do not answer the handshake. The client must soon give up on a frozen
 * server, yet still connect to slow ones.
 */
class SilentHandshakeTest {
    private static final long FROZEN = Long.MAX_VALUE;
    private static final ConnectResponse DEFAULT_SESSION =
            new ConnectResponse(0, 20_000, SESSION, MachineRig.PASSWORD, false);

    @Test
    void aFrozenServerCostsLessThanASecond() {
        MachineRig rig = new MachineRig("a", "b", "c");
        rig.start();
        long took = connect(rig, Map.of("a", FROZEN));
        assertThat(rig.log).containsExactly("connect a", "disconnect", "connect b", "state CONNECTED");
        assertThat(took).isBetween(500 * MILLI, 1_000 * MILLI);
        assertThat(rig.handshake.sessionId())
                .as("nothing is known of what the first may have opened")
                .isZero();
    }

    @Test
    void aFrozenServerDoesNotCostTheSession() {
        MachineRig rig = MachineRig.connected("a", "b", "c");
        rig.down("cut");
        long took = connect(rig, Map.of("b", FROZEN));
        assertThat(took).isLessThan(1_000 * MILLI);
        assertThat(rig.changes.get(2).reason()).isEqualTo(ConnectionStateReason.SESSION_RESUMED);
        assertThat(rig.handshake.sessionId()).isEqualTo(SESSION);
    }

    @Test
    void twoFrozenServersOfFiveCostLittleMore() {
        MachineRig rig = new MachineRig("a", "b", "c", "d", "e");
        rig.start();
        assertThat(connect(rig, Map.of("a", FROZEN, "b", FROZEN))).isLessThan(2_600 * MILLI);
        assertThat(rig.log)
                .containsExactly("connect a", "disconnect", "connect b", "disconnect", "connect c", "state CONNECTED");
    }

    /**
     * The client must connect even if all servers are slow. With a session timeout of 9 s and three servers, each
     * attempt may take at most 3 s.
     */
    @ParameterizedTest
    @CsvSource({"700, 700", "1000, 1750", "2000, 4250", "2900, 5150"})
    void serversThatAreAllSlowAreReached(long slowMillis, long withinMillis) {
        MachineRig rig = new MachineRig("a", "b", "c");
        rig.start();
        long slow = slowMillis * MILLI;
        assertThat(connect(rig, Map.of("a", slow, "b", slow, "c", slow))).isLessThanOrEqualTo(withinMillis * MILLI);
    }

    @Test
    void slowServersDoNotCostTheSession() {
        MachineRig rig = MachineRig.connected("a", "b", "c");
        rig.down("cut");
        long slow = 2_000 * MILLI;
        connect(rig, Map.of("a", slow, "b", slow, "c", slow));
        assertThat(rig.changes.get(2).reason()).isEqualTo(ConnectionStateReason.SESSION_RESUMED);
    }

    @Test
    void aSlowStartDoesNotLetAFrozenServerDelayALaterFailover() {
        MachineRig rig = new MachineRig("a", "b", "c");
        rig.start();
        connect(rig, Map.of("a", 700 * MILLI));
        rig.down("cut");
        assertThat(connect(rig, Map.of("b", FROZEN))).isBetween(500 * MILLI, 1_000 * MILLI);
    }

    @Test
    void aLongWayIsTakenIntoAccount() {
        MachineRig rig = new MachineRig("a", "b", "c");
        rig.start();
        rig.pass(600);
        assertThat(connect(rig, Map.of("a", 2_000 * MILLI))).isEqualTo(2_000 * MILLI);
        assertThat(rig.log).containsExactly("connect a", "state CONNECTED");
    }

    @Test
    void oneBreakDoesNotMakeTheNextOneSlower() {
        MachineRig rig = new MachineRig("a", "b", "c");
        rig.start();
        for (int i = 0; i < 20; i++) {
            assertThat(connect(rig, Map.of("a", FROZEN))).isLessThan(1_000 * MILLI);
            rig.get("/x");
            rig.reply(rig.nextSent(), 1, MachineRig.data());
            rig.down("cut");
        }
    }

    @Test
    void theOnlyServerIsWaitedForAsLongAsAnAttemptMayTake() {
        MachineRig rig = new MachineRig("a");
        rig.start();
        assertThat(connect(rig, Map.of("a", 2_900 * MILLI))).isEqualTo(2_900 * MILLI);
    }

    /**
     * All servers are frozen for a while. No attempt exceeds its timeout, and the client keeps cycling through the
     * servers.
     */
    @Test
    void frozenServersAreAskedAgain() {
        MachineRig rig = new MachineRig("a", "b", "c");
        rig.start();
        long end = rig.now + 60_000 * MILLI;
        long longest = 0;
        while (rig.now < end) {
            rig.up();
            long begun = rig.now;
            for (long attempt = rig.attempt; rig.attempt == attempt; ) {
                rig.toNextDeadline();
            }
            longest = Math.max(longest, rig.now - begun);
        }
        assertThat(longest).isBetween(2_900 * MILLI, 4_000 * MILLI);
        for (String host : new String[] {"a", "b", "c"}) {
            assertThat(rig.log).filteredOn(("connect " + host)::equals).hasSizeGreaterThan(5);
        }
    }

    @Test
    void aServerThatWasSlowToConnectHasTimeLeftToAnswer() {
        MachineRig rig = new MachineRig("a", "b", "c");
        rig.start();
        rig.pass(2_900);
        connect(rig, Map.of("a", 2_000 * MILLI));
        assertThat(rig.log).containsExactly("connect a", "state CONNECTED");
    }

    @Test
    void patienceWithTlsGrowsWhileConnectingIsSlowAndThenReturnsToNormal() {
        MachineRig rig = new MachineRig("a", "b", "c");
        rig.start();
        assertThat(tlsPatienceMillis(rig)).isBetween(1_500L, 3_000L);

        rig.pass(3_000); // the attempt times out
        rig.toNextDeadline();
        assertThat(tlsPatienceMillis(rig)).isBetween(3_000L, 6_000L);

        connect(rig, Map.of());
        rig.get("/waiting");
        rig.down("cut");
        rig.awaitDial();
        assertThat(tlsPatienceMillis(rig)).isBetween(1_500L, 3_000L);
    }

    @Test
    void handshakesThatWaitInTheQueuesOfBusyServersAreNotAbandoned() {
        MachineRig rig = new MachineRig("a", "b", "c");
        rig.start();
        startTls(rig);
        rig.pass(tlsPatienceMillis(rig) + 1);
        startTls(rig);
        rig.pass(5_000);
        connect(rig, Map.of("a", 5_000 * MILLI));
        assertThat(rig.log).containsExactly("connect a", "state CONNECTED");
    }

    /** Behind a single address, only a new connection gets past a frozen server. */
    @Test
    void theFirstTlsHandshakeTimesOutAsUsualAndTheNextOneGetsLonger() {
        MachineRig rig = new MachineRig("a");
        rig.start();
        startTls(rig);
        rig.pass(3_000);
        rig.toNextDeadline();
        assertThat(rig.dials).hasSize(2);

        startTls(rig);
        rig.pass(5_000);
        connect(rig, Map.of());
        assertThat(rig.dials).hasSize(2);
    }

    @Test
    void furtherTlsHandshakesDoNotKeepAnAttemptAlive() {
        MachineRig rig = new MachineRig("a", "b", "c");
        rig.start();
        for (int second = 0; second < 12; second++) {
            startTls(rig);
            rig.pass(1_000);
        }
        assertThat(rig.dials).hasSizeGreaterThan(1);
    }

    @Test
    void anIdleClientWaitsLongerForATlsHandshakeThanOneWithACaller() {
        assertThat(tlsPatienceMillis(reconnecting(false))).isBetween(4_000L, 8_000L);
        assertThat(tlsPatienceMillis(reconnecting(true))).isBetween(1_500L, 3_000L);
    }

    @Test
    void anIdleClientKeepsASlowTlsHandshakeButGetsPastAFrozenServer() {
        MachineRig rig = reconnecting(false);
        startTls(rig);
        rig.pass(5_000);
        assertThat(rig.dials).hasSize(2);

        rig.pass(3_000);
        rig.up();
        rig.answerHandshake(DEFAULT_SESSION);
        assertThat(rig.dials).hasSize(3);
        assertThat(rig.log).endsWith("state CONNECTED").noneMatch(line -> line.contains("LOST"));
    }

    private static MachineRig reconnecting(boolean withCaller) {
        MachineRig rig = new MachineRig("a", "b", "c");
        rig.start();
        rig.up();
        rig.answerHandshake(DEFAULT_SESSION);
        if (withCaller) {
            rig.get("/waiting");
        }
        rig.down("cut");
        rig.awaitDial();
        return rig;
    }

    private static void startTls(MachineRig rig) {
        rig.step(new SessionInput.TlsStarted(rig.dials.get(rig.dials.size() - 1).attempt()));
    }

    @Test
    void theClientsOfAFleetDoNotLosePatienceTogether() {
        assertThat(LongStream.range(0, 100).map(seed -> {
                    var rig = new MachineRig(
                            MachineRig.config(MachineRig.config("a", "b").hosts(), false, false, Long.MAX_VALUE, seed));
                    rig.start();
                    return tlsPatienceMillis(rig);
                }))
                .anyMatch(millis -> millis < 1_800)
                .anyMatch(millis -> millis > 2_700);
    }

    @Test
    void aHolderGetsPastAFrozenTlsServerWithinItsLease() {
        MachineRig rig = MachineRig.connected("a", "b", "c");
        for (int i = 0; i < 12; i++) { // leaves 3 s of the lease
            rig.pass(500);
            if (rig.machine.isPingOutstanding()) {
                rig.pong(1);
            }
        }
        rig.step(new SessionInput.RenewLease());
        rig.down("cut");
        long leaseMillis = (rig.machine.leaseExpiryNanos() - rig.now) / MILLI;
        assertThat(tlsPatienceMillis(rig)).isLessThanOrEqualTo(leaseMillis / 3);
    }

    /** During an election, the other servers turn the client away, and it soon comes round to the frozen one again. */
    @Test
    void aServerThatWasOvertakenComesLast() {
        MachineRig rig = new MachineRig("a", "b", "c");
        rig.start();
        rig.pass(tlsPatienceMillis(rig) + 1);
        rig.racer = 1;
        rig.up();
        rig.down("not serving");
        rig.racer = 0;
        rig.up();
        rig.down("not serving");
        assertThat(rig.log).containsExactly("connect a", "connect c", "connect b");
    }

    private static long tlsPatienceMillis(MachineRig rig) {
        return rig.dials.get(rig.dials.size() - 1).tlsPatienceNanos() / MILLI;
    }

    /**
     * Runs the state machine until it has a session. Every server accepts connections immediately.
     *
     * @param slow the handshake delay by host; 0 if absent
     * @return the nanoseconds until the session is established
     */
    private static long connect(MachineRig rig, Map<String, Long> slow) {
        long begun = rig.now;
        for (int i = 0; i < 50; i++) {
            rig.up();
            long attempt = rig.attempt;
            String host = rig.dials.get(rig.dials.size() - 1).hosts().get(0).host();
            long wait = slow.getOrDefault(host, 0L);
            long answer = wait == FROZEN ? FROZEN : rig.now + wait;
            while (rig.attempt == attempt && rig.machine.nextDeadlineNanos() < answer) {
                rig.toNextDeadline();
            }
            if (rig.attempt == attempt) {
                rig.now = answer;
                rig.answerHandshake(
                        new ConnectResponse(0, MachineRig.TIMEOUT_MILLIS, SESSION, MachineRig.PASSWORD, false));
                assertThat(rig.machine.state()).isEqualTo(ConnectionState.CONNECTED);
                return rig.now - begun;
            }
        }
        throw new AssertionError("no session after 50 attempts: " + rig.log);
    }
}
