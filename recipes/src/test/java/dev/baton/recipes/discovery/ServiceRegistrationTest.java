package dev.baton.recipes.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.error.DeadlineExceededException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ServiceRegistrationTest {
    /** An address at which no server listens. */
    private static final String NO_SERVER = "127.0.0.1:1";

    private static String payloadSeenElsewhere(ServiceRegistration registration) {
        try {
            return String.valueOf(CompletableFuture.supplyAsync(registration::instance)
                    .get(60, TimeUnit.SECONDS)
                    .payload());
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * A running update function must not block readers of the instance, such as the callback thread when another client
     * edits the znode.
     */
    @Test
    void otherThreadsCanReadTheInstanceWhileAnUpdateFunctionRuns() {
        try (BatonClient client = BatonClient.connect(NO_SERVER);
                ServiceRegistration registration =
                        new ServiceRegistration(client, "/services/s/i", ServiceInstance.of("s", "i", "h", 1))) {
            var unused =
                    registration.updateAsync(now -> now.withPayload("\"" + payloadSeenElsewhere(registration) + "\""));
            assertThat(registration.instance().payload()).isEqualTo("\"null\"");
        }
    }

    @Test
    void aBlockingUpdateEndsWithTheOperationTimeoutAndTheClientStillMakesIt() {
        ClientOptions options = ClientOptions.of(NO_SERVER).withOperationTimeout(Duration.ofMillis(50));
        try (BatonClient client = BatonClient.connect(options);
                ServiceRegistration registration =
                        new ServiceRegistration(client, "/services/s/i", ServiceInstance.of("s", "i", "h", 1))) {
            assertThatThrownBy(() -> registration.setState(InstanceState.DRAINING))
                    .isInstanceOf(DeadlineExceededException.class)
                    .hasMessageContaining("the client keeps trying");
            assertThat(registration.instance().state()).isEqualTo(InstanceState.DRAINING);
        }
    }

    @Test
    void aCallBeforeTheFirstReadSaysToWaitForTheView() throws InterruptedException {
        try (BatonClient client = BatonClient.connect(NO_SERVER);
                ServiceView view = ServiceDiscovery.on(client.withTimeout(Duration.ofMillis(50)), "/services")
                        .view("s")) {
            LoadBalancer balancer = view.loadBalancer(LoadBalancingPolicy.random(), OutlierOptions.DEFAULT);
            assertThatThrownBy(() -> balancer.call(ServiceInstance::id))
                    .isInstanceOf(NoInstanceException.class)
                    .hasMessageContaining("call awaitReady before the first call");
        }
    }

    @Test
    void anUpdateFunctionRunsAgainIfTheInstanceHasChanged() {
        try (BatonClient client = BatonClient.connect(NO_SERVER);
                ServiceRegistration registration =
                        new ServiceRegistration(client, "/services/s/i", ServiceInstance.of("s", "i", "h", 1))) {
            AtomicInteger calls = new AtomicInteger();
            var unused = registration.updateAsync(now -> {
                if (calls.incrementAndGet() == 1) {
                    var other = registration.updateAsync(same -> same.withZone("z"));
                }
                return now.withWeight(7);
            });
            assertThat(calls).hasValue(2);
            assertThat(registration.instance().zone()).isEqualTo("z");
            assertThat(registration.instance().weight()).isEqualTo(7);
        }
    }
}
