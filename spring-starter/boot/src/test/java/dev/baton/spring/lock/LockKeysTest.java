package dev.baton.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LockNotAcquiredException;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.testing.BatonTest;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import reactor.core.publisher.Mono;

/** Checks which locks the keys of {@link ClusterLock} select, and how a call with several keys holds them. */
@BatonTest
@SpringBootTest(classes = LockKeysTest.Application.class)
@Timeout(180)
class LockKeysTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @ImportAutoConfiguration({BatonAutoConfiguration.class, BatonLockAutoConfiguration.class})
    @Import(Service.class)
    static class Application {}

    public static class Service {
        @ClusterLock(name = "k", key = "#key")
        public LockHandle one(@Nullable Object key) {
            return (LockHandle) CurrentLease.get();
        }

        @ClusterLock(name = "k", key = "#left ? #key + '' : '' + #key")
        public LockHandle concatenated(@Nullable Object key, boolean left) {
            return (LockHandle) CurrentLease.get();
        }

        @ClusterLock(name = "k", key = "{#a, #b}")
        public LockHandle pair(Object a, @Nullable Object b) {
            return (LockHandle) CurrentLease.get();
        }

        @ClusterLock(name = "k", key = "#a < #b ? {#a, #b} : {#b, #a}")
        public LockHandle orderedPair(int a, int b) {
            return (LockHandle) CurrentLease.get();
        }

        @ClusterLock(name = "k", key = "'p' + {#a, #b}")
        public LockHandle prefixedPair(int a, int b) {
            return (LockHandle) CurrentLease.get();
        }

        @ClusterLock(name = "k", keys = "#ids.![(#shop ?: 'a+b')+':'+(#this + 2 * -1) + (+1)]")
        public <T> T computed(@Nullable String shop, List<Integer> ids, Supplier<T> work) {
            return work.get();
        }

        @ClusterLock(name = "k", keys = "#keys", timeout = "60s")
        public <T> T blocking(Object keys, Supplier<T> work) {
            return work.get();
        }

        @ClusterLock(name = "k", keys = "#keys", timeout = "60s")
        public <T> CompletableFuture<T> future(Object keys, Supplier<CompletableFuture<T>> work) {
            return work.get();
        }

        @ClusterLock(name = "k", keys = "#keys", timeout = "60s")
        public <T> Mono<T> mono(Object keys, Supplier<Mono<T>> work) {
            return work.get();
        }

        @ClusterLock(
                name = "k",
                keys = {"#a", "#b"},
                timeout = "0s")
        public void impatient(String a, String b) {}

        @ClusterLock(
                name = "k",
                keys = {"#a", "#b"},
                timeout = "0s")
        public Mono<Void> impatientMono(String a, String b) {
            return Mono.empty();
        }

        @ClusterLock(
                name = "k",
                keys = {"#a", "#b"},
                timeout = "5s")
        public void brief(String a, String b) {}

        @ClusterLock(
                name = "k",
                keys = {"#a", "#b"},
                timeout = "5s")
        public Mono<Void> briefMono(String a, String b) {
            return Mono.empty();
        }
    }

    enum Style {
        BLOCKING,
        REACTIVE
    }

    enum Color {
        RED {
            @Override
            public String toString() {
                return "rouge";
            }
        }
    }

    record Id(long value) {}

    @Autowired
    private Service service;

    @Autowired
    private BatonClient client;

    @Autowired
    private LockedCalls locks;

    private Mutex mutex(String key) {
        return Mutex.on(client, "/locks/k:" + key);
    }

    private void awaitParticipants(String key, int count) {
        await(key)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(PATIENCE)
                .until(() -> mutex(key).participants().size() == count);
    }

    private List<String> heldKeys() {
        return locks.recipes()
                .map(lock -> lock.path().substring("/locks/k:".length()))
                .sorted()
                .toList();
    }

    private static CompletableFuture<?> start(Style style, Runnable blocking, Supplier<Mono<?>> reactive) {
        return style == Style.REACTIVE
                ? reactive.get().toFuture()
                : CompletableFuture.runAsync(blocking, task -> new Thread(task).start());
    }

    private CompletableFuture<?> start(Style style, List<String> keys, Supplier<Object> work) {
        return start(
                style, () -> service.blocking(keys, work), () -> service.mono(keys, () -> Mono.fromSupplier(work)));
    }

    @Test
    void anAllowedValueSelectsTheSameLockAloneAndAsAnOperand() {
        UUID uuid = UUID.randomUUID();
        Map.<Object, String>of(
                        "john.Doe@cafe",
                        "john.Doe@cafe",
                        7L,
                        "7",
                        BigInteger.TEN,
                        "10",
                        uuid,
                        uuid.toString(),
                        Color.RED,
                        "RED",
                        LocalDate.of(2030, 1, 2),
                        "2030-01-02",
                        Instant.EPOCH,
                        "1970-01-01T00:00:00Z")
                .forEach((key, text) -> {
                    String path = KeyMapping.ENCODED.pathOf("/locks", "k:" + text) + "/";
                    assertThat(service.one(key).participantPath()).startsWith(path);
                    assertThat(service.concatenated(key, false).participantPath())
                            .startsWith(path);
                });
    }

    @Test
    void anyOtherValueIsRejectedWhereverItAppears() {
        for (Object key : List.of(
                new Id(7),
                1.0,
                BigDecimal.ONE,
                Optional.of(7),
                new byte[] {7},
                Map.of(1, 2),
                new Date(),
                Instant.EPOCH.atZone(ZoneOffset.UTC))) {
            assertRejected(key, "#id.value");
        }
        assertRejected(null, "is or contains null");
        assertThatThrownBy(() -> service.pair(1, null)).hasMessageContaining("is or contains null");
        assertThatThrownBy(() -> service.pair(1, new Id(7))).hasMessageContaining("#id.value");
    }

    @Test
    void aListIsAKeyOnlyIfTheExpressionWritesItOut() {
        assertThat(service.pair(7, Color.RED).participantPath()).startsWith("/locks/k:%5B7,%20RED%5D/");
        assertThat(service.orderedPair(8, 7).participantPath()).startsWith("/locks/k:%5B7,%208%5D/");
        assertThat(service.prefixedPair(7, 8).participantPath()).startsWith("/locks/k:p%5B7,%208%5D/");

        for (Object phones : List.of(List.of("a", "b"), Set.of("a"))) {
            for (ThrowingCallable call : List.<ThrowingCallable>of(
                    () -> service.one(phones),
                    () -> service.pair("se", phones),
                    () -> service.concatenated(phones, true),
                    () -> service.concatenated(phones, false))) {
                assertThatThrownBy(call)
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("use keys instead of key");
            }
        }
    }

    @Test
    void aNameAndAKeyCanHaveTenThousandCharacters() {
        String longest = "\u20ac".repeat(10_000 - "k:".length());
        assertThat(service.one(longest).fencingToken()).isPositive();

        for (ThrowingCallable call : List.<ThrowingCallable>of(
                () -> service.one(longest + "x"),
                () -> LockTemplate.withoutLocks().run("k", longest + "x", () -> {}))) {
            assertThatThrownBy(call)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("the limit is 10000");
        }
    }

    private void assertRejected(@Nullable Object key, String message) {
        List<ThrowingCallable> calls = List.of(
                () -> service.one(key),
                () -> service.concatenated(key, true),
                () -> service.concatenated(key, false),
                () -> service.blocking(Arrays.asList(1, key), () -> "ran"));
        for (ThrowingCallable call : calls) {
            assertThatThrownBy(call, "%s", key)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(message);
        }
    }

    @Test
    void checkingTheOperandsDoesNotChangeTheResult() {
        assertThat(service.<List<String>>computed(null, List.of(5, 6), this::heldKeys))
                .containsExactly("a+b:31", "a+b:41");
    }

    @Test
    void eachDistinctElementSelectsALock() {
        for (Object keys : List.of(List.of(22, 21L, "22"), Set.of(21, 22), new long[] {22, 21})) {
            assertThat(service.<List<String>>blocking(keys, this::heldKeys)).containsExactly("21", "22");
        }
        assertThat(service.<List<String>>blocking(List.of(), this::heldKeys)).isEmpty();
        assertThat(service.mono(List.of(), () -> Mono.just("ran")).block(PATIENCE))
                .isEqualTo("ran");
    }

    @ParameterizedTest
    @EnumSource
    void aNestedCallSharesTheLockOfItsKey(Style style) {
        start(style, List.of("nested-b", "nested-a"), () -> {
                    assertThat(CurrentLease.get().exclusiveHolds())
                            .extracting(ExclusiveHold::fencingToken)
                            .containsExactly(
                                    service.one("nested-a").fencingToken(),
                                    service.one("nested-b").fencingToken());
                    assertThatThrownBy(CurrentLease::fencingToken).hasMessageContaining("several locks");
                    assertThat(service.one("nested-a").isHeld())
                            .as("after the nested call")
                            .isTrue();
                    return "done";
                })
                .join();

        assertThat(heldKeys()).isEmpty();
    }

    @Test
    void aFutureKeepsAllLocks() {
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> result = service.future(List.of("future-a", "future-b"), () -> work);
        assertThat(heldKeys()).containsExactly("future-a", "future-b");

        work.complete("done");

        assertThat(result).isCompletedWithValue("done");
        assertThat(heldKeys()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aBusyLockReleasesTheOthers(Style style) throws InterruptedException {
        LockHandle other = mutex("busy-b").acquire(PATIENCE);

        assertThatThrownBy(start(
                        style,
                        () -> service.impatient("busy-b", "busy-a"),
                        () -> service.impatientMono("busy-b", "busy-a"))::join)
                .hasCauseInstanceOf(LockNotAcquiredException.class)
                .hasMessageContaining("/locks/k:busy-b");

        awaitParticipants("busy-a", 0);
        other.release();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("extended")
    void theTimeoutCoversAllLocksTogether(Style style) throws InterruptedException {
        LockHandle first = mutex("slow-a").acquire(PATIENCE);
        LockHandle second = mutex("slow-b").acquire(PATIENCE);
        CompletableFuture<?> call =
                start(style, () -> service.brief("slow-a", "slow-b"), () -> service.briefMono("slow-a", "slow-b"));
        awaitParticipants("slow-a", 2);

        CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS).execute(first::release);

        // With a timeout for each lock, the call would take at least 3 + 5 seconds.
        assertThat(call)
                .failsWithin(Duration.ofMillis(7900))
                .withThrowableOfType(ExecutionException.class)
                .withMessageContaining("/locks/k:slow-b");
        second.release();
    }

    @ParameterizedTest
    @EnumSource
    void theMethodDoesNotRunIfALockWasLostDuringTheWaitForTheNext(Style style) throws InterruptedException {
        LockHandle other = mutex("wait-b").acquire(PATIENCE);
        AtomicBoolean ran = new AtomicBoolean();
        CompletableFuture<?> call = start(style, List.of("wait-b", "wait-a"), () -> ran.getAndSet(true));
        awaitParticipants("wait-b", 2);

        lose("wait-a");
        other.release();

        assertThatThrownBy(call::join).hasCauseInstanceOf(LockLostException.class);
        assertThat(ran).isFalse();
        awaitParticipants("wait-b", 0);
    }

    private LostReason lose(String key) {
        LockHandle lock = locks.recipes()
                .filter(active -> active.path().equals("/locks/k:" + key))
                .map(ActiveLock::handle)
                .findFirst()
                .orElseThrow();
        client.delete(lock.participantPath());
        return lock.lost().join();
    }

    @Test
    void theLossOfAnyLockFailsTheCall() {
        List<String> keys = List.of("lost-a", "lost-b");

        assertThatThrownBy(() -> service.blocking(keys, () -> lose("lost-a"))).isInstanceOf(LockLostException.class);
        assertThatThrownBy(() -> service.mono(
                                keys,
                                () -> Mono.fromSupplier(() -> lose("lost-a")).then(Mono.never()))
                        .block(PATIENCE))
                .isInstanceOf(LockLostException.class);
    }

    @Test
    void aCancelledWaitReleasesTheOtherLocks() throws InterruptedException {
        LockHandle other = mutex("cancelled-b").acquire(PATIENCE);
        CompletableFuture<?> call = start(Style.REACTIVE, List.of("cancelled-a", "cancelled-b"), () -> "ran");
        awaitParticipants("cancelled-b", 2);

        call.cancel(false);

        awaitParticipants("cancelled-a", 0);
        awaitParticipants("cancelled-b", 1);
        other.release();
    }
}
