package dev.baton.recipes.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.error.ErrorContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LoadBalancerTest {
    private static final OutlierOptions NO_EJECTION = OutlierOptions.DEFAULT.withConsecutiveFailures(0);
    private static final long SECOND = 1_000_000_000L;
    private long now;
    private List<ServiceInstance> up = instances(4);

    private static List<ServiceInstance> instances(int count) {
        List<ServiceInstance> instances = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            instances.add(ServiceInstance.of("s", "i" + i, "h" + i, 80)
                    .withWeight(10 * (i + 1))
                    .withZone(i < 2 ? "a" : "b"));
        }
        return instances;
    }

    private LoadBalancer balancer(LoadBalancingPolicy policy, OutlierOptions outliers) {
        return new LoadBalancer(() -> up, policy, outliers, () -> now, LoadBalancerTest::noInstance, () -> {});
    }

    @Test
    void chooseFollowsThePolicy() {
        LoadBalancer balancer = balancer(LoadBalancingPolicy.roundRobin(), NO_EJECTION);
        assertThat(Stream.generate(balancer::choose).limit(4)).containsExactlyInAnyOrderElementsOf(up);
    }

    private static OutlierOptions outliers(int failures, double fraction) {
        return OutlierOptions.DEFAULT.withConsecutiveFailures(failures).withMaxEjectedFraction(fraction);
    }

    private static NoInstanceException noInstance() {
        return new NoInstanceException(new ErrorContext("call", "/services/s", 0), "s", "for a test");
    }

    /** A call in flight. */
    private record Call(ServiceInstance instance, CompletableFuture<String> reply) {
        static Call begin(LoadBalancer balancer) {
            AtomicReference<ServiceInstance> chosen = new AtomicReference<>();
            CompletableFuture<String> reply = new CompletableFuture<>();
            var unused = balancer.callAsync(instance -> {
                chosen.set(instance);
                return reply;
            });
            return new Call(chosen.get(), reply);
        }

        String id() {
            return instance.id();
        }

        void succeed() {
            reply.complete("");
        }

        void fail() {
            reply.completeExceptionally(new IOException("for a test"));
        }
    }

    private Map<String, Integer> calls(LoadBalancer balancer, int count) {
        Map<String, Integer> calls = new HashMap<>();
        for (int i = 0; i < count; i++) {
            calls.merge(balancer.call(ServiceInstance::id), 1, Integer::sum);
        }
        return calls;
    }

    @Test
    void aCallWithoutAnInstanceFailsWithTheNameOfTheService() {
        up = List.of();
        for (LoadBalancingPolicy policy : List.of(
                LoadBalancingPolicy.random(), LoadBalancingPolicy.roundRobin(), LoadBalancingPolicy.sticky("k"))) {
            LoadBalancer balancer = balancer(policy, OutlierOptions.DEFAULT);
            assertThatThrownBy(() -> balancer.call(ServiceInstance::id))
                    .isInstanceOf(NoInstanceException.class)
                    .hasMessageContaining("no instance of service 's' is available");
            assertThat(balancer.callAsync(instance -> new CompletableFuture<>()))
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .withCauseInstanceOf(NoInstanceException.class);
        }
    }

    @Test
    void roundRobinKeepsTheOrderWhenInstancesLeave() {
        LoadBalancer balancer = balancer(LoadBalancingPolicy.roundRobin(), NO_EJECTION);
        assertThat(calls(balancer, 40)).containsOnlyKeys("i0", "i1", "i2", "i3").containsValue(10);
        up = up.subList(1, 3);
        assertThat(calls(balancer, 40)).containsEntry("i1", 20).containsEntry("i2", 20);
    }

    @Test
    void randomChoosesAllInstancesAboutEquallyOften() {
        Map<String, Integer> calls = calls(balancer(LoadBalancingPolicy.random(), NO_EJECTION), 4_000);
        assertThat(calls.values())
                .hasSize(4)
                .allSatisfy(count -> assertThat(count).isBetween(850, 1_150));
    }

    @Test
    void weightedChoosesExactlyInProportionToTheWeights() {
        LoadBalancer balancer = balancer(LoadBalancingPolicy.weighted(), NO_EJECTION);
        assertThat(calls(balancer, 10)).isEqualTo(Map.of("i0", 1, "i1", 2, "i2", 3, "i3", 4));
        assertThat(calls(balancer, 1_000)).isEqualTo(Map.of("i0", 100, "i1", 200, "i2", 300, "i3", 400));
    }

    @Test
    void stickyMovesOnlyTheKeysOfAnInstanceThatLeaves() {
        Map<String, String> before = new HashMap<>();
        for (int key = 0; key < 400; key++) {
            before.put("k" + key, only(calls(balancer(LoadBalancingPolicy.sticky("k" + key), NO_EJECTION), 3)));
        }
        assertThat(before.values()).contains("i0", "i1", "i2", "i3");
        up = up.subList(0, 3);
        before.forEach((key, former) -> {
            String after = only(calls(balancer(LoadBalancingPolicy.sticky(key), NO_EJECTION), 3));
            if (!former.equals("i3")) {
                assertThat(after).isEqualTo(former);
            }
        });
    }

    private static String only(Map<String, Integer> calls) {
        assertThat(calls).hasSize(1);
        return calls.keySet().iterator().next();
    }

    @Test
    void powerOfTwoChoicesGivesASlowInstanceLess() {
        LoadBalancer balancer = balancer(new LoadBalancingPolicies.PowerOfTwo(new Random(5)), NO_EJECTION);
        Map<String, Integer> calls = new HashMap<>();
        for (int i = 0; i < 2_000; i++) {
            Call call = Call.begin(balancer);
            calls.merge(call.id(), 1, Integer::sum);
            now += call.id().equals("i0") ? 50_000_000 : 1_000_000;
            call.succeed();
        }
        assertThat(calls.get("i0")).isLessThan(calls.get("i1") / 10);
    }

    @Test
    void powerOfTwoChoicesSpreadsCallsThatHaveNotEnded() {
        LoadBalancer balancer = balancer(new LoadBalancingPolicies.PowerOfTwo(new Random(6)), NO_EJECTION);
        List<Call> open = new ArrayList<>();
        Map<String, Integer> calls = new HashMap<>();
        for (int i = 0; i < 400; i++) {
            Call call = Call.begin(balancer);
            open.add(call);
            calls.merge(call.id(), 1, Integer::sum);
        }
        assertThat(calls.values()).allSatisfy(count -> assertThat(count).isBetween(90, 110));
    }

    @Test
    void callsStayInTheZoneWhileItHasEnoughInstances() {
        LoadBalancer balancer =
                balancer(LoadBalancingPolicy.zoneAware("b", 2, LoadBalancingPolicy.roundRobin()), NO_EJECTION);
        assertThat(calls(balancer, 20)).containsOnlyKeys("i2", "i3");
        up = up.subList(0, 3);
        assertThat(calls(balancer, 30)).containsOnlyKeys("i0", "i1", "i2");
    }

    @Test
    void theEjectionTimeGrowsWithEachEjection() {
        LoadBalancer balancer = balancer(LoadBalancingPolicy.roundRobin(), outliers(3, 0.5));
        for (int seconds : List.of(10, 20, 40, 80, 160, 300, 300)) {
            fail(balancer, "i1", 3);
            now += (seconds - 1) * SECOND;
            assertThat(balancer.ejectedIds()).containsExactly("i1");
            assertThat(calls(balancer, 9)).doesNotContainKey("i1");
            now += SECOND;
            assertThat(balancer.ejectedIds()).isEmpty();
        }
        assertThat(calls(balancer, 8)).containsEntry("i1", 2);
    }

    @Test
    void anInstanceThatRefusesAConnectionIsEjectedAtOnce() {
        LoadBalancer balancer = balancer(LoadBalancingPolicy.roundRobin(), OutlierOptions.DEFAULT);
        List<String> called = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            try {
                balancer.call(instance -> {
                    called.add(instance.id());
                    if (instance.id().equals("i1")) {
                        throw new UncheckedIOException(new ConnectException("Connection refused"));
                    }
                    return null;
                });
            } catch (UncheckedIOException expected) {
                assertThat(expected).hasCauseInstanceOf(ConnectException.class);
            }
        }
        assertThat(called).hasSize(10).containsOnlyOnce("i1");
    }

    @Test
    void theNumberOfEjectedInstancesIsLimited() {
        LoadBalancer balancer = balancer(LoadBalancingPolicy.roundRobin(), outliers(2, 0.5));
        for (String id : List.of("i0", "i1", "i2", "i3")) {
            fail(balancer, id, 4);
        }
        assertThat(balancer.ejectedIds()).containsExactly("i0", "i1");
        assertThat(calls(balancer, 10)).containsOnlyKeys("i2", "i3");
    }

    /**
     * An ejected instance must receive calls again once it is the only instance left, because the balancer never ejects
     * all instances.
     */
    @Test
    void anEjectedInstanceGetsCallsWhenNoOtherIsLeft() {
        for (double fraction : new double[] {0.5, 1}) {
            up = instances(2);
            LoadBalancer balancer = balancer(LoadBalancingPolicy.roundRobin(), outliers(2, fraction));
            fail(balancer, "i0", 2);
            assertThat(balancer.ejectedIds()).containsExactly("i0");
            List<ServiceInstance> both = up;
            up = both.subList(0, 1);
            assertThat(calls(balancer, 4)).isEqualTo(Map.of("i0", 4));
            assertThat(balancer.ejectedIds()).isEmpty();
            up = both;
            assertThat(calls(balancer, 4)).isEqualTo(Map.of("i1", 4));
        }
    }

    @Test
    void theEarliestEjectionsEndWhenTooFewInstancesAreLeft() {
        up = instances(6);
        LoadBalancer balancer = balancer(LoadBalancingPolicy.roundRobin(), outliers(2, 0.5));
        for (String id : List.of("i1", "i0", "i2")) {
            fail(balancer, id, 2);
            now += SECOND;
        }
        assertThat(balancer.ejectedIds()).containsExactly("i0", "i1", "i2");
        up = up.subList(0, 4);
        assertThat(balancer.ejectedIds()).containsExactly("i0", "i2");
        assertThat(calls(balancer, 8)).isEqualTo(Map.of("i1", 4, "i3", 4));
    }

    @Test
    void anExceptionCountsAsAFailureOfTheInstance() {
        LoadBalancer balancer = balancer(LoadBalancingPolicy.roundRobin(), OutlierOptions.DEFAULT);
        for (int i = 0; i < 40; i++) {
            try {
                balancer.call(instance -> {
                    if (instance.id().equals("i2")) {
                        throw new IOException("the call failed");
                    }
                    return null;
                });
            } catch (IOException e) {
                assertThat(e).hasMessage("the call failed");
            }
        }
        assertThat(balancer.ejectedIds()).containsExactly("i2");
    }

    @Test
    void anExceptionOfAnAsynchronousFunctionCountsAsAFailureToo() {
        LoadBalancer balancer = balancer(LoadBalancingPolicy.sticky("k"), OutlierOptions.DEFAULT);
        for (int i = 0; i < 5; i++) {
            assertThat(balancer.callAsync(instance -> {
                        throw new IllegalStateException("before there was a future");
                    }))
                    .isCompletedExceptionally();
        }
        assertThat(balancer.ejectedIds()).hasSize(1);
    }

    @Test
    void aTimeLimitOnTheResultCountsAsAFailure() {
        LoadBalancer balancer = balancer(LoadBalancingPolicy.sticky("k"), OutlierOptions.DEFAULT);
        for (int i = 0; i < 5; i++) {
            CompletableFuture<String> result = balancer.callAsync(instance -> new CompletableFuture<String>());
            result.completeExceptionally(new TimeoutException()); // this is how orTimeout fails a future
        }
        assertThat(balancer.ejectedIds()).hasSize(1);
    }

    @Test
    void aCallThatItsCallerEndsCountsNeitherAsSuccessNorAsFailure() {
        LoadBalancer balancer = balancer(LoadBalancingPolicy.sticky("k"), OutlierOptions.DEFAULT);
        for (int i = 0; i < 40; i++) {
            balancer.callAsync(instance -> new CompletableFuture<String>()).cancel(false);
            assertThatThrownBy(() -> balancer.call(instance -> {
                        throw new InterruptedException();
                    }))
                    .isInstanceOf(InterruptedException.class);
        }
        assertThat(balancer.ejectedIds()).isEmpty();
    }

    /** Failing fast must not make an instance look fast. */
    @Test
    void powerOfTwoChoicesAvoidsAnInstanceThatFailsQuickly() {
        LoadBalancer balancer = balancer(new LoadBalancingPolicies.PowerOfTwo(new Random(7)), NO_EJECTION);
        Map<String, Integer> calls = new HashMap<>();
        for (int i = 0; i < 1_000; i++) {
            Call call = Call.begin(balancer);
            calls.merge(call.id(), 1, Integer::sum);
            if (call.id().equals("i0")) {
                now += 1_000;
                call.fail();
            } else {
                now += 5_000_000;
                call.succeed();
            }
        }
        assertThat(calls.getOrDefault("i0", 0)).isLessThan(20);
    }

    /** Latency statistics expire, so a slow instance gets another chance. */
    @Test
    void powerOfTwoChoicesTriesASlowInstanceAgainLater() {
        up = instances(2);
        LoadBalancer balancer = balancer(new LoadBalancingPolicies.PowerOfTwo(new Random(9)), NO_EJECTION);
        for (int i = 0; i < 200; i++) {
            Call call = Call.begin(balancer);
            now += i < 100 && call.id().equals("i0") ? SECOND : 1_000_000;
            call.succeed();
        }
        now += 10 * SECOND;
        assertThat(calls(balancer, 200).get("i0")).isGreaterThan(50);
    }

    @Test
    void aFilterExcludesInstances() {
        LoadBalancer balancer = new LoadBalancer(
                () -> LoadBalancer.filtered(up, instance -> instance.zone().equals("b")),
                LoadBalancingPolicy.roundRobin(),
                OutlierOptions.DEFAULT,
                () -> now,
                LoadBalancerTest::noInstance,
                () -> {});
        assertThat(calls(balancer, 4)).isEqualTo(Map.of("i2", 2, "i3", 2));
        up = up.subList(0, 2);
        assertThatThrownBy(() -> balancer.call(ServiceInstance::id)).isInstanceOf(NoInstanceException.class);
    }

    /**
     * When an instance dies, all its calls in flight fail. Those that began before its ejection must not extend the
     * ejection.
     */
    @Test
    void callsThatBeganBeforeAnEjectionDoNotExtendIt() {
        LoadBalancer balancer = balancer(LoadBalancingPolicy.roundRobin(), OutlierOptions.DEFAULT);
        List<Call> inFlight = new ArrayList<>();
        for (int i = 0; i < 160; i++) {
            inFlight.add(Call.begin(balancer));
        }
        for (Call call : inFlight) {
            now += 1_000_000;
            if (call.id().equals("i0")) {
                call.fail();
            } else {
                call.succeed();
            }
        }
        assertThat(balancer.ejectedIds()).containsExactly("i0");
        now += 10 * SECOND;
        assertThat(balancer.ejectedIds()).isEmpty();
        fail(balancer, "i0", OutlierOptions.DEFAULT.consecutiveFailures());
        assertThat(balancer.ejectedIds())
                .as("calls that began after the ejection count")
                .containsExactly("i0");
    }

    private static void fail(LoadBalancer balancer, String id, int times) {
        for (int failed = 0; failed < times; ) {
            Call call = Call.begin(balancer);
            if (call.id().equals(id)) {
                call.fail();
                failed++;
            } else {
                call.succeed();
            }
            if (balancer.ejectedIds().contains(id)) {
                return;
            }
        }
    }

    /** While an instance of the subset is ejected, one instance from outside the subset replaces it. */
    @Test
    void aSubsetGetsAllCallsUntilOneOfItsInstancesFails() {
        up = instances(10);
        LoadBalancingPolicy policy = LoadBalancingPolicy.subset("client-1", 5, LoadBalancingPolicy.roundRobin());
        LoadBalancer balancer = balancer(policy, outliers(1, 0.5));
        List<String> subset = List.copyOf(RendezvousHash.closest(
                "client-1", up.stream().map(ServiceInstance::id).toList(), 5));
        assertThat(calls(balancer, 50)).hasSize(5).containsOnlyKeys(subset).containsValue(10);
        Call call = Call.begin(balancer);
        call.fail();
        assertThat(calls(balancer, 50).keySet())
                .hasSize(5)
                .doesNotContain(call.id())
                .matches(now -> subset.stream().filter(now::contains).count() == 4);
        now += 11 * SECOND;
        assertThat(calls(balancer, 50)).containsOnlyKeys(subset);
    }
}
