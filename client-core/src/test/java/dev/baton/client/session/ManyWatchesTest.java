package dev.baton.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.session.WatchRegistry.Table;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetWatches;
import dev.baton.wire.op.SetWatches2;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the client can re-register any number of watches without sending a frame that is too large for the
 * server.
 */
class ManyWatchesTest {
    private static final int COUNT = 200_000;

    @ParameterizedTest
    @ValueSource(ints = {1_024, 0xFFFFF})
    void twoHundredThousandWatchesGoInBoundedRequestsEachOnce(int maxFrameBytes) {
        WatchRegistry registry = new WatchRegistry();
        for (int i = 0; i < COUNT; i++) {
            registry.add(Table.values()[i % Table.values().length], "/some/where/äöü/node-" + i, event -> {});
        }
        List<OpRequest> requests = WatchBatches.of(registry, 42, maxFrameBytes);
        List<String> paths = new ArrayList<>();
        for (OpRequest request : requests) {
            WireWriter writer = new WireWriter();
            request.writeTo(writer);
            assertThat(2 * Integer.BYTES + writer.size())
                    .isLessThanOrEqualTo(Math.min(maxFrameBytes, ServerFeatures.ACCEPTED_BYTES_MIN));
            if (request instanceof SetWatches2.Request all) {
                paths.addAll(all.dataWatches());
                paths.addAll(all.existWatches());
                paths.addAll(all.childWatches());
                paths.addAll(all.persistentWatches());
                paths.addAll(all.persistentRecursiveWatches());
            } else {
                SetWatches.Request oneShot = (SetWatches.Request) request;
                paths.addAll(oneShot.dataWatches());
                paths.addAll(oneShot.existWatches());
                paths.addAll(oneShot.childWatches());
            }
        }
        assertThat(paths).hasSize(COUNT);
        assertThat(new HashSet<>(paths)).hasSize(COUNT);
    }
}
