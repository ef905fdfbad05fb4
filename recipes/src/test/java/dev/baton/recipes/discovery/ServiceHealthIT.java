package dev.baton.recipes.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests how other clients see a registration with a health check. */
class ServiceHealthIT extends RecipeSuite {
    private static final Duration OFTEN = Duration.ofMillis(20);

    private final ServiceInstance instance = ServiceInstance.of("orders", "a", "10.0.0.1", 8080);

    private ServiceView view(BackEnd kind) {
        return closing(ServiceDiscovery.on(observer(kind), path).view("orders"));
    }

    private static void awaitState(ServiceView view, InstanceState state) {
        await().atMost(LIMIT).until(() -> view.snapshot().instances().stream().anyMatch(seen -> seen.state() == state));
    }

    @ParameterizedTest
    @OnBackEnds
    void theStateFollowsTheCheck(BackEnd kind) throws Exception {
        AtomicBoolean healthyNow = new AtomicBoolean();
        AtomicBoolean broken = new AtomicBoolean();
        HealthCheck check = HealthCheck.polling(
                () -> {
                    if (broken.get()) {
                        throw new IllegalStateException("broken on purpose");
                    }
                    return healthyNow.get();
                },
                OFTEN);
        ServiceView view = view(kind);
        ServiceRegistration mine = ServiceDiscovery.on(client(kind), path).register(instance, check);
        awaitState(view, InstanceState.STARTING);
        healthyNow.set(true);
        awaitState(view, InstanceState.UP);
        broken.set(true);
        awaitState(view, InstanceState.STARTING);
        broken.set(false);
        awaitState(view, InstanceState.UP);
        healthyNow.set(false);
        awaitState(view, InstanceState.STARTING);
        get(mine.setStateAsync(InstanceState.UP));
        assertThat(mine.instance().state()).isEqualTo(InstanceState.STARTING);
        assertThatThrownBy(mine::passing).isInstanceOf(IllegalStateException.class);
    }

    /**
     * An instance whose health check hangs must stop being up once its last successful check expires, even if the check
     * eventually succeeds.
     */
    @ParameterizedTest
    @OnBackEnds
    void anInstanceWhoseCheckHangsIsNotUp(BackEnd kind) throws Exception {
        CompletableFuture<Boolean> late = new CompletableFuture<>();
        CompletableFuture<Boolean> secondLate = new CompletableFuture<>();
        AtomicBoolean hangs = new AtomicBoolean();
        AtomicInteger hung = new AtomicInteger();
        HealthCheck check = HealthCheck.polling(
                        () -> !hangs.get() || (hung.incrementAndGet() == 1 ? late : secondLate).join(), OFTEN)
                .withTimeout(Duration.ofSeconds(1));
        ServiceView view = view(kind);
        ServiceRegistration mine = ServiceDiscovery.on(client(kind), path).register(instance, check);
        awaitState(view, InstanceState.UP);
        hangs.set(true);
        awaitState(view, InstanceState.STARTING);
        assertThat(hung).as("calls of the check").hasValue(1);
        get(mine.setStateAsync(InstanceState.UP));
        assertThat(mine.instance().state()).isEqualTo(InstanceState.STARTING);
        late.complete(true);
        await().atMost(LIMIT).until(() -> hung.get() == 2);
        assertThat(mine.instance().state()).isEqualTo(InstanceState.STARTING);
        hangs.set(false);
        secondLate.complete(true);
        awaitState(view, InstanceState.UP);
    }

    @ParameterizedTest
    @OnBackEnds
    void anInstanceThatStopsReportingIsNotUp(BackEnd kind) throws Exception {
        ServiceView view = view(kind);
        ServiceDiscovery discovery = ServiceDiscovery.on(client(kind), path);
        ServiceRegistration mine = discovery.register(instance, HealthCheck.ttl(Duration.ofSeconds(1)));
        awaitState(view, InstanceState.STARTING);
        for (int round = 0; round < 2; round++) {
            await().atMost(LIMIT).until(() -> {
                mine.passing();
                return view.snapshot().up().size() == 1;
            });
            awaitState(view, InstanceState.STARTING);
        }
        await().atMost(LIMIT).until(() -> {
            mine.passing();
            return view.snapshot().up().size() == 1;
        });
        mine.failing();
        assertThat(mine.instance().state()).isEqualTo(InstanceState.STARTING);
        awaitState(view, InstanceState.STARTING);
        ServiceRegistration plain = discovery.register(ServiceInstance.of("orders", "b", "10.0.0.1", 8081));
        assertThatThrownBy(plain::passing).isInstanceOf(IllegalStateException.class);
    }

    /** Once the instance stops draining, the health check determines its state again. */
    @ParameterizedTest
    @OnBackEnds
    void drainingTakesPrecedenceOverTheCheck(BackEnd kind) throws Exception {
        AtomicBoolean healthyNow = new AtomicBoolean(true);
        AtomicInteger asked = new AtomicInteger();
        HealthCheck check = HealthCheck.polling(
                () -> {
                    asked.incrementAndGet();
                    return healthyNow.get();
                },
                OFTEN);
        ServiceView view = view(kind);
        ServiceRegistration mine = ServiceDiscovery.on(client(kind), path).register(instance, check);
        awaitState(view, InstanceState.UP);
        get(mine.setStateAsync(InstanceState.DRAINING));
        awaitState(view, InstanceState.DRAINING);
        for (boolean healthy : new boolean[] {false, true}) {
            healthyNow.set(healthy);
            int before = asked.get();
            await().atMost(LIMIT).until(() -> asked.get() > before + 2);
            assertThat(mine.instance().state()).isEqualTo(InstanceState.DRAINING);
        }
        get(mine.updateAsync(now -> now.withZone("z")));
        assertThat(mine.instance().state()).isEqualTo(InstanceState.DRAINING);
        get(mine.setStateAsync(InstanceState.STARTING));
        awaitState(view, InstanceState.UP);
    }

    /** The health changes while the client is disconnected, so the next session must publish it. */
    @ParameterizedTest
    @OnBackEnds
    void theNextSessionPublishesTheCurrentHealth(BackEnd kind) throws Exception {
        AtomicBoolean healthyNow = new AtomicBoolean(true);
        ServiceView view = view(kind);
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        ServiceRegistration mine =
                ServiceDiscovery.on(client, path).register(instance, HealthCheck.polling(healthyNow::get, OFTEN));
        awaitState(view, InstanceState.UP);
        long token = mine.fencingToken();
        cut(link, client);
        healthyNow.set(false);
        await().atMost(LIMIT).until(() -> mine.instance().state() == InstanceState.STARTING);
        loseSession(kind, link, client);
        await().atMost(LIMIT).until(() -> mine.isRegistered() && mine.fencingToken() > token);
        awaitState(view, InstanceState.STARTING);
        healthyNow.set(true);
        awaitState(view, InstanceState.UP);
    }

    /**
     * A draining instance's znode stays for the grace period. If the client is disconnected by then, it is deleted
     * after reconnecting.
     */
    @ParameterizedTest
    @OnBackEnds
    void drainEndsTheRegistrationAfterTheGracePeriod(BackEnd kind) throws Exception {
        ServiceView view = view(kind);
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        ServiceDiscovery discovery = ServiceDiscovery.on(client, path);
        ServiceRegistration lasting = discovery.register(instance);
        get(lasting.registered());
        CompletableFuture<Void> far = lasting.drainAsync(Duration.ofDays(1));
        awaitState(view, InstanceState.DRAINING);
        ServiceRegistration brief = discovery.register(ServiceInstance.of("orders", "b", "10.0.0.1", 8081));
        get(brief.registered());
        get(brief.drainAsync(Duration.ofMillis(100)));
        assertThat(children(kind, path + "/orders")).containsExactly("a");
        assertThat(far).isNotDone();
        ServiceRegistration cutOff = discovery.register(ServiceInstance.of("orders", "c", "10.0.0.1", 8082));
        get(cutOff.registered());
        cut(link, client);
        CompletableFuture<Void> gone = cutOff.drainAsync(Duration.ofSeconds(1));
        assertThat(gone).isNotDone();
        link.heal();
        get(gone);
        assertThat(children(kind, path + "/orders")).containsExactly("a");
    }
}
