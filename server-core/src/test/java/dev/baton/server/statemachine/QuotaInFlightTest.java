package dev.baton.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.wire.op.CloseSession;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetData;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends random writes below quotas while clients define, change and remove them. One server always has many writes in
 * flight. Another applies each write before it handles the next. Both must give the same replies.
 * {@code -Dbaton.seeds=n} runs more seeds.
 */
class QuotaInFlightTest {
    private static final int STEPS = 2_000;
    private static final List<String> PATHS = List.of("/a", "/a/b", "/a/b/c", "/a/b/c/d", "/a/e", "/f");
    private static final String ROOT = "/zookeeper/quota";

    private final TestServer swift = server();
    private final TestServer late = server();
    private TestClient swiftClient = swift.connect();
    private TestClient lateClient = late.connect();
    private final List<OpRequest> unanswered = new ArrayList<>();
    /**
     * Replies from the server that applies each write immediately, kept until the other server has sent its own for
     * comparison.
     */
    private final List<TestClient.Frame> ahead = new ArrayList<>();

    private Random random;
    private int refusals;

    static LongStream seeds() {
        long from = Long.getLong("baton.seed", 0);
        long count = Long.getLong("baton.seed") != null
                ? 1
                : Long.getLong("baton.seeds", Boolean.getBoolean("baton.extended") ? 20 : 4);
        return LongStream.range(from, from + count);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void answersAsIfNothingWereInFlight(long seed) {
        random = new Random(seed);
        late.autoPersist = false;
        for (int i = 0; i < STEPS; i++) {
            if (random.nextInt(100) == 0) {
                beginNewSessions();
            }
            OpRequest request = random.nextInt(8) == 0 ? multi() : write();
            unanswered.add(request);
            swiftClient.send(request);
            lateClient.send(request);
            if (random.nextInt(12) == 0 && late.lastAppended() > applied()) {
                late.persistUpTo(late.lastAppended() - random.nextInt((int) (late.lastAppended() - applied())));
                compare();
            }
        }
        late.persist();
        compare();
        assertThat(unanswered).isEmpty();
        assertThat(refusals).isGreaterThan(STEPS / 100);
        for (String path : PATHS) {
            GetData.Request stats = new GetData.Request(ROOT + path + "/zookeeper_stats", false);
            assertThat(lateClient.call(stats)).usingRecursiveComparison().isEqualTo(swiftClient.call(stats));
        }
    }

    private long applied() {
        return late.server.view().serverStats().lastZxid();
    }

    /**
     * Opens new sessions while the transactions that close the old ones and delete their ephemeral znodes are still in
     * flight.
     */
    private void beginNewSessions() {
        late.persist();
        compare();
        TestClient swiftBefore = swiftClient;
        TestClient lateBefore = lateClient;
        swiftClient = swift.connect();
        late.autoPersist = true;
        lateClient = late.connect();
        late.autoPersist = false;
        swiftBefore.send(new CloseSession.Request());
        lateBefore.send(new CloseSession.Request());
    }

    private void compare() {
        ahead.addAll(swiftClient.receive());
        for (TestClient.Frame frame : lateClient.receive()) {
            TestClient.Frame expected = ahead.remove(0);
            assertThat(outcome(frame)).as(unanswered.remove(0).toString()).isEqualTo(outcome(expected));
            refusals += outcome(frame).contains("-125") ? 1 : 0;
        }
    }

    private static String outcome(TestClient.Frame frame) {
        String text = frame.header().xid() + " " + frame.header().err();
        return frame.body() instanceof Multi.Response multi
                ? text + " "
                        + multi.results().stream().map(result -> result.err()).toList()
                : text;
    }

    private OpRequest multi() {
        List<OpRequest> ops = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            ops.add(write());
        }
        return new Multi.Request(ops);
    }

    private OpRequest write() {
        String path = PATHS.get(random.nextInt(PATHS.size()));
        byte[] data = new byte[random.nextInt(4)];
        return switch (random.nextInt(12)) {
            case 0, 1, 2, 3 -> new Create.Request(path, data, Acl.OPEN, random.nextInt(4));
            case 4, 5 -> new SetData.Request(path, data, -1);
            case 6, 7 -> new Delete.Request(path, -1);
            case 8 -> new Create.Request(ROOT + path, data, Acl.OPEN, 0);
            case 9 -> define(path + "/zookeeper_limits", "count=-1,bytes=-1=;byteHardLimit=%d;countHardLimit=%d");
            case 10 -> define(path + "/zookeeper_stats", "count=%d,bytes=%d");
            default ->
                new Delete.Request(ROOT + path + "/zookeeper_" + (random.nextBoolean() ? "limits" : "stats"), -1);
        };
    }

    private OpRequest define(String path, String format) {
        byte[] text = TestClient.bytes(String.format(format, random.nextInt(12) - 1, random.nextInt(8) - 1));
        return random.nextInt(3) == 0
                ? new SetData.Request(ROOT + path, text, -1)
                : new Create.Request(ROOT + path, text, Acl.OPEN, 0);
    }

    private static TestServer server() {
        return new TestServer(TestServer.config().withFeatures(new ServerConfig.Features(true, true, false)));
    }
}
