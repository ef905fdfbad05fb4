package dev.baton.integration.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.integration.harness.RawConnection;
import dev.baton.integration.harness.RawConnection.Reply;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.SharedServers;
import dev.baton.wire.op.CloseSession;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetData;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends the same random writes to both servers, one after the other, while quotas appear, change and disappear. Both
 * servers must reject the same writes, and have the same statistics after each step.
 *
 * <p>The test sends no multi transactions, because Apache's server checks each operation of a multi against the state
 * before the whole transaction.
 */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class QuotaDifferentialIT {
    private static final int STEPS = 1_000;
    private static final List<String> PATHS = List.of("", "/a", "/a/b", "/a/b/c", "/e");
    private static final String ROOT = "/zookeeper/quota";
    private static final String FIGURES = "count=%d,bytes=%d";
    private static final List<String> LIMITS = List.of(
            FIGURES,
            "count=-1,bytes=-1=;byteHardLimit=%d;countHardLimit=%d",
            "countHardLimit=%2$d",
            "bytes=%d",
            "later=5,byteHardLimit=%d");

    private Random random;
    private String base;

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void bothCountAndRefuseAlike(long seed) {
        random = new Random(seed);
        base = "/quota-" + seed;
        RawConnection original = RawConnection.session(SharedServers.of(ServerProduct.APACHE));
        RawConnection baton = RawConnection.session(SharedServers.of(ServerProduct.BATON));
        int refusals = 0;
        for (int step = 0; step < STEPS; step++) {
            OpRequest request = next();
            ErrorCode answer = original.call(request).error();
            assertThat(baton.call(request).error())
                    .as("step %d: %s", step, request)
                    .isEqualTo(answer);
            refusals += answer == ErrorCode.QUOTA_EXCEEDED ? 1 : 0;
            if (request instanceof CloseSession.Request) {
                original.close();
                baton.close();
                original = RawConnection.session(SharedServers.of(ServerProduct.APACHE));
                baton = RawConnection.session(SharedServers.of(ServerProduct.BATON));
            }
            assertThat(statistics(baton)).as("step %d: %s", step, request).isEqualTo(statistics(original));
        }
        assertThat(refusals).isPositive();
        original.close();
        baton.close();
    }

    private List<String> statistics(RawConnection server) {
        List<String> texts = new ArrayList<>();
        for (String path : PATHS) {
            GetData.Request request = new GetData.Request(ROOT + base + path + "/zookeeper_stats", false);
            Reply reply = server.call(request);
            texts.add(
                    reply.error() == ErrorCode.OK
                            ? new String(((GetData.Response) reply.as(request)).data(), StandardCharsets.UTF_8)
                            : reply.error().toString());
        }
        return texts;
    }

    private OpRequest next() {
        int kind = random.nextInt(100);
        if (kind == 0) {
            return new CloseSession.Request();
        }
        return kind < 30 ? definition() : write();
    }

    private OpRequest write() {
        String path = base + PATHS.get(random.nextInt(PATHS.size()));
        byte[] data = new byte[random.nextInt(4)];
        return switch (random.nextInt(4)) {
            case 0, 1 -> new Create.Request(path, data, Acl.OPEN, random.nextInt(4));
            case 2 -> new SetData.Request(path, data, -1);
            default -> new Delete.Request(path, -1);
        };
    }

    private OpRequest definition() {
        String path = ROOT + base + PATHS.get(random.nextInt(PATHS.size()));
        boolean limits = random.nextBoolean();
        String part = path + (limits ? "/zookeeper_limits" : "/zookeeper_stats");
        String text = limits ? LIMITS.get(random.nextInt(LIMITS.size())) : FIGURES;
        byte[] data = String.format(text, random.nextInt(12) - 1, random.nextInt(8) - 1)
                .getBytes(StandardCharsets.UTF_8);
        return switch (random.nextInt(6)) {
            case 0, 1 -> new Create.Request(path, new byte[0], Acl.OPEN, 0);
            case 2, 3 -> new Create.Request(part, data, Acl.OPEN, 0);
            case 4 -> new SetData.Request(part, data, -1);
            default -> new Delete.Request(part, -1);
        };
    }
}
