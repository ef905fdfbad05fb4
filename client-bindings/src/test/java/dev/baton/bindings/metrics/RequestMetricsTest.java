package dev.baton.bindings.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.RequestListener;
import dev.baton.client.error.NoNodeException;
import dev.baton.server.BatonServer;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class RequestMetricsTest {
    @TempDir
    private static Path directory;

    private static BatonServer server;

    @BeforeAll
    static void start() {
        server = BatonServer.start(ServerOptions.DEFAULT
                .withDataDir(directory)
                .withClientPort(0)
                .with(OptionTable.CLIENT_PORT_ADDRESS, "127.0.0.1"));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static BatonClient client(RequestListener listener) {
        return BatonClient.connect(ClientOptions.of(server.connectString()).withRequestListener(listener));
    }

    @Test
    void requestsAreTimedByOperationAndOutcome() {
        MeterRegistry registry = new SimpleMeterRegistry();
        try (BatonClient client = client(new RequestMetrics(registry, "orders"))) {
            client.exists("/");
            client.exists("/");
            assertThatThrownBy(() -> client.getData("/none")).isInstanceOf(NoNodeException.class);
        }
        Timer exists = timer(registry, "exists", "ok");
        assertThat(exists.count()).isEqualTo(2);
        assertThat(exists.totalTime(TimeUnit.NANOSECONDS)).isPositive();
        assertThat(timer(registry, "getData", "NoNode").count()).isOne();
        assertThat(registry.getMeters()).hasSize(2);
    }

    private static Timer timer(MeterRegistry registry, String operation, String outcome) {
        return registry.get(RequestMetrics.REQUESTS)
                .tags("client", "orders", "operation", operation, "outcome", outcome)
                .timer();
    }

    @Test
    void requestsAreObservedBelowWhatTheCallerDoes() {
        List<Observation.Context> seen = new CopyOnWriteArrayList<>();
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig().observationHandler(new ObservationHandler<>() {
            @Override
            public void onStop(Observation.Context context) {
                seen.add(context);
            }

            @Override
            public boolean supportsContext(Observation.Context context) {
                return true;
            }
        });
        try (BatonClient client = client(new RequestObservations(registry, true))) {
            Observation order = Observation.start("order", registry);
            order.scoped(() -> {
                client.existsAsync("/").join();
                assertThatThrownBy(() -> client.getData("/none")).isInstanceOf(NoNodeException.class);
            });
            order.stop();
            assertThat(seen)
                    .extracting(Observation.Context::getName)
                    .containsExactly(RequestObservations.REQUEST, RequestObservations.REQUEST, "order");
            Observation.Context first = seen.get(0);
            assertThat(first.getContextualName()).isEqualTo("baton exists");
            assertThat(first.getLowCardinalityKeyValue("outcome").getValue()).isEqualTo("ok");
            assertThat(first.getHighCardinalityKeyValue("path").getValue()).isEqualTo("/");
            assertThat(first.getParentObservation()).isSameAs(order);
            assertThat(seen.get(1).getError()).isInstanceOf(NoNodeException.class);
            assertThat(seen.get(1).getLowCardinalityKeyValue("outcome").getValue())
                    .isEqualTo("NoNode");
        }
    }

    @Test
    void anObserverThatFailsChangesNothing() {
        RequestListener failing = new RequestListener() {
            @Override
            public void onEnd(
                    String operation, String path, long elapsedNanos, dev.baton.client.error.BatonException error) {
                throw new IllegalStateException("ended");
            }

            @Override
            public Pending onStart(String operation, String path) {
                if (path.equals("/")) {
                    throw new IllegalStateException("begun");
                }
                return error -> {
                    throw new IllegalStateException("pending");
                };
            }
        };
        try (BatonClient client = client(failing)) {
            assertThat(client.exists("/")).isPresent();
            assertThat(client.exists("/none")).isEmpty();
        }
    }

    @Test
    void constructorsRejectNull() {
        MeterRegistry registry = new SimpleMeterRegistry();

        assertThatNullPointerException().isThrownBy(() -> new RequestMetrics(null, "orders"));
        assertThatNullPointerException().isThrownBy(() -> new RequestMetrics(registry, null));
        assertThatNullPointerException().isThrownBy(() -> new RequestObservations(null, false));
        assertThatNullPointerException().isThrownBy(() -> new ConnectionMetrics(null, "orders"));
        assertThatNullPointerException().isThrownBy(() -> new LockMetrics(null, "orders"));
        assertThatNullPointerException().isThrownBy(() -> new LockMetrics(registry, null));
        assertThatNullPointerException().isThrownBy(() -> new LeaderMetrics(null, "orders"));
        assertThatNullPointerException().isThrownBy(() -> new LeaderMetrics(registry, null));
    }
}
