package dev.baton.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.ErrorCode;
import dev.baton.data.Perms;
import dev.baton.server.stats.Counter;
import dev.baton.server.txn.CreateTxn;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.Ping;
import dev.baton.wire.op.SetData;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackPressureTest {
    private static final int SOFT = 10_000;
    private static final int HARD = 40_000;

    /**
     * The limits of a small server: 8 requests in flight, 10 kB (soft) and 40 kB (hard) of outbound data, and 4
     * proposals.
     */
    private final TestServer server =
            new TestServer(TestServer.config().withLimits(new ServerLimits(8, SOFT, HARD, 4, 1 << 20, 8, 100)));

    private final TestClient a = server.connect();
    private final TestClient b = server.connect();

    @Test
    void aConnectionWithManyRequestsInFlightIsPaused() {
        TestServer roomy =
                new TestServer(TestServer.config().withLimits(new ServerLimits(8, SOFT, HARD, 100, 1 << 20, 8, 100)));
        TestClient client = roomy.connect();
        roomy.autoPersist = false;
        for (int i = 0; i < 7; i++) {
            client.send(TestClient.createRequest("/n" + i, 0));
        }
        assertThat(roomy.pauses).isEmpty();
        client.send(new Exists.Request("/", false));
        assertThat(roomy.pauses).containsExactly(client.channel);
        client.send(new Exists.Request("/", false));
        assertThat(roomy.pauses).hasSize(1);
        roomy.persistUpTo(roomy.lastAppended() - 5);
        assertThat(roomy.resumes).isEmpty();
        roomy.persist();
        assertThat(roomy.resumes).containsExactly(client.channel);
        assertThat(client.receive()).hasSize(9);
    }

    @Test
    void theQueuesOfAllConnectionsShareOneLimitThatSparesALightClient() {
        TestServer crowded = new TestServer(TestServer.config()
                .withLimits(new ServerLimits(100, SOFT, HARD, 1, 1 << 20, 8, 100)
                        .withMemory(ServerLimits.DEFAULTS.memory().with(MemoryBudget.Share.QUEUED_REQUESTS, 25_000))));
        TestClient first = crowded.connect();
        TestClient second = crowded.connect();
        TestClient light = crowded.connect();
        crowded.autoPersist = false;
        for (TestClient writer : List.of(first, first, first, second)) {
            writer.send(new SetData.Request("/", new byte[10_000], -1));
        }
        light.send(TestClient.createRequest("/lock", 0));
        assertThat(crowded.pauses).containsExactly(second.channel);

        crowded.step(s -> s.closed(first.channel));
        assertThat(light.channel.isBacklogFull())
                .as("a closed connection gives its memory back")
                .isFalse();
        crowded.autoPersist = true;
        crowded.persist();
        assertThat(crowded.resumes).containsExactly(second.channel);
        assertThat(second.receive()).hasSize(1);
        assertThat(light.receive()).hasSize(1);
    }

    @Test
    void writesBeyondTheRoomForProposalsWaitInOrderAndReadsGoOn() {
        server.autoPersist = false;
        for (int i = 0; i < 6; i++) {
            a.send(TestClient.createRequest("/a" + i, 0));
        }
        assertThat(b.call(new Exists.Request("/", false))).isNotNull();
        b.send(TestClient.createRequest("/b", 0));
        assertThat(server.lastAppended()).isEqualTo(2 + 4);
        assertThat(a.errorOf(new Ping.Request())).as("while its writes wait").isEqualTo(ErrorCode.OK);
        TestClient reader = new TestClient(server, server.openLane());
        reader.resume(b.session, 10_000);
        reader.send(new Exists.Request("/b", false));
        server.persistUpTo(4);
        assertThat(server.lastAppended()).as("the rest of the waiting writes").isEqualTo(8);
        server.persist();
        assertThat(a.receiveTexts()).containsExactly("1 OK", "2 OK", "3 OK", "4 OK", "5 OK", "6 OK");
        assertThat(b.receive()).as("moved before its proposal").isEmpty();
        assertThat(reader.receiveTexts()).containsExactly("1 NO_NODE");
        assertThat(server.halt).isNull();
    }

    @Test
    void aSessionIsNotExpiredWhileItsClientIsNotReadFrom() {
        server.autoPersist = false;
        for (int i = 0; i < 8; i++) {
            a.send(TestClient.createRequest("/a" + i, 0));
        }
        server.run(60_000);
        server.persist();
        assertThat(a.receive()).hasSize(8);
        server.autoPersist = true;
        server.run(300);
        assertThat(a.closed()).isFalse();
        assertThat(b.closeReason()).isEqualTo(CloseReason.SESSION_EXPIRED);
        server.run(60_000);
        assertThat(a.closeReason()).isEqualTo(CloseReason.SESSION_EXPIRED);
    }

    @Test
    void silentSessionsExpireAheadOfWaitingWritesIncludingTheirOwn() {
        server.autoPersist = false;
        for (int i = 0; i < 6; i++) {
            a.send(TestClient.createRequest("/a" + i, 0));
        }
        server.run(12_000);
        assertThat(server.server.view().serverStats().counters().get(Counter.EXPIRED_SESSIONS))
                .isEqualTo(2);
    }

    @Test
    void aWriteThatExceedsTheRoomForProposalsDoesNotDelayExpiry() {
        TestClient writer = server.connect(40_000);
        server.autoPersist = false;
        List<Acl> acl = IntStream.range(0, 16_000)
                .mapToObj(i -> new Acl(Perms.ALL, new AclId("digest", i + ":x")))
                .toList();
        writer.send(new Multi.Request(
                List.of(new Create.Request("/a", null, acl, 0), new Create.Request("/b", null, acl, 0))));
        server.run(12_000);
        assertThat(server.server.view().serverStats().counters().get(Counter.EXPIRED_SESSIONS))
                .isEqualTo(2);
    }

    @Test
    void aClientThatFreezesWithManyReadsInFlightLosesItsSessionOnTime() {
        a.ok(new Create.Request("/big", new byte[4_000], Acl.OPEN, 0));
        for (int i = 0; i < 20; i++) {
            a.send(new GetData.Request("/big", false));
        }
        server.run(12_000);
        assertThat(a.closeReason()).isEqualTo(CloseReason.SESSION_EXPIRED);
    }

    @Test
    void aClientThatReadsSlowlyKeepsItsSessionAlthoughItsPingsAreNotRead() {
        a.ok(new Create.Request("/big", new byte[30_000], Acl.OPEN, 0));
        a.send(new GetData.Request("/big", false));
        for (int i = 0; i < 4; i++) {
            server.run(6_000);
            a.channel.out().truncate(a.channel.out().size() - 1_000);
            server.step(s -> s.drained(a.channel));
        }
        assertThat(a.closed()).isFalse();
    }

    @Test
    void anOccasionalWriterGoesAheadOfABusyOne() {
        server.autoPersist = false;
        for (int i = 0; i < 50; i++) {
            a.send(TestClient.createRequest("/a" + i, 0));
        }
        b.send(TestClient.createRequest("/b", 0));
        server.persist();
        assertThat(server.log.subList(0, 2 + 4 + 2))
                .anyMatch(entry ->
                        entry.txn() instanceof CreateTxn create && create.path().equals("/b"));
    }

    @Test
    void proposalsAreBoundedByBytesToo() {
        TestServer tight =
                new TestServer(TestServer.config().withLimits(new ServerLimits(100, SOFT, HARD, 100, 2_000, 8, 100)));
        TestClient client = tight.connect();
        tight.autoPersist = false;
        for (int i = 0; i < 5; i++) {
            client.send(new Create.Request("/n" + i, new byte[800], Acl.OPEN, 0));
        }
        assertThat(tight.lastAppended()).isEqualTo(1 + 3);
        tight.persist();
        assertThat(client.receive()).hasSize(5);
    }

    @Test
    void readsStopWhenTheClientDoesNotTakeTheirAnswers() {
        a.ok(new Create.Request("/big", new byte[4_000], Acl.OPEN, 0));
        for (int i = 0; i < 6; i++) {
            a.send(new GetData.Request("/big", false));
        }
        assertThat(server.pauses).containsExactly(a.channel);
        assertThat(a.channel.outboundBytes()).isBetween((long) SOFT, SOFT + 5_000L);
        assertThat(a.receive()).hasSize(3);
        server.step(s -> s.drained(a.channel));
        assertThat(server.resumes).as("the next replies fill the channel again").isEmpty();
        assertThat(a.receive()).hasSize(3);
        server.step(s -> s.drained(a.channel));
        assertThat(server.resumes).containsExactly(a.channel);
        assertThat(a.closed()).isFalse();
    }

    /**
     * A client that does not read its replies can make the server buffer only a bounded amount, and does not delay
     * other clients.
     */
    @Test
    void manySlowClientsTakeNoMoreThanTheirShares() {
        int reply = 4_000;
        a.ok(new Create.Request("/big", new byte[reply], Acl.OPEN, 0));
        List<TestClient> slow = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            slow.add(server.connect());
        }
        for (TestClient client : slow) {
            for (int n = 0; n < 100 && !server.pauses.contains(client.channel); n++) {
                client.send(new GetData.Request("/big", false));
            }
        }
        assertThat(server.pauses).hasSize(slow.size());
        long kept = slow.stream()
                .mapToLong(client -> client.channel.outboundBytes())
                .sum();
        assertThat(kept).isBetween((long) slow.size() * SOFT, (long) slow.size() * (SOFT + reply + 200));
        assertThat(server.server.view().serverStats().outstandingCount()).isZero();
        assertThat(b.create("/meanwhile")).isEqualTo("/meanwhile");
        for (TestClient client : slow) {
            assertThat(client.receive()).hasSize(3);
            server.step(s -> s.drained(client.channel));
        }
        assertThat(server.resumes).hasSize(slow.size());
    }

    @Test
    void writesWaitWhileTheAnswersBeforeThemDoNotFit() {
        a.ok(new Create.Request("/big", new byte[4_000], Acl.OPEN, 0));
        server.autoPersist = false;
        a.send(new SetData.Request("/big", new byte[4_000], -1));
        for (int i = 0; i < 4; i++) {
            a.send(new GetData.Request("/big", false));
        }
        long last = server.lastAppended();
        a.send(new SetData.Request("/big", new byte[1], -1));
        assertThat(server.lastAppended()).as("waiting").isEqualTo(last);
        server.persist();
        for (int i = 0; i < 4; i++) {
            server.persist();
            a.receive().stream()
                    .filter(frame -> frame.body() instanceof GetData.Response)
                    .forEach(frame ->
                            assertThat(frame.<GetData.Response>as().data()).hasSize(4_000));
            server.step(s -> s.drained(a.channel));
        }
        server.persist();
        assertThat(server.lastAppended()).isEqualTo(last + 1);
        assertThat(a.closed()).isFalse();
        assertThat(server.server.view().serverStats().outstandingCount()).isZero();
    }

    @Test
    void aClientThatTakesNothingIsCutOffByItsEvents() {
        a.ok(new dev.baton.wire.op.AddWatch.Request("/", 1));
        for (int i = 0; i < 2_000 && !a.closed(); i++) {
            b.create("/n" + i);
        }
        assertThat(a.closeReason()).isEqualTo(CloseReason.OUTBOUND_OVERFLOW);
        assertThat(server.server.view().serverStats().watchCount()).isZero();
        assertThat(server.server.view().serverStats().counters().get(Counter.OUTBOUND_OVERFLOWS))
                .isEqualTo(1);
        assertThat(b.create("/still")).isEqualTo("/still");
        assertThat(server.halt).isNull();
    }
}
