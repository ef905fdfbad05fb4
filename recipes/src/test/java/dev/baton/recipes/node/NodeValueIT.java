package dev.baton.recipes.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.RecipeSuite;
import dev.baton.recipes.node.NodeValue.Versioned;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicValue;
import org.apache.curator.framework.recipes.shared.SharedValue;
import org.apache.curator.framework.recipes.shared.VersionedValue;
import org.apache.curator.retry.RetryNTimes;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests {@link NodeValue} on both servers, and with a znode that Curator's recipes also use. */
class NodeValueIT extends RecipeSuite {
    private static final DataCodec<Integer> NUMBER =
            DataCodec.of(value -> bytes(String.valueOf(value)), data -> Integer.valueOf(text(data)));

    private static int next(Optional<Integer> value) {
        return value.orElse(0) + 1;
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void noUpdateOfTwoClientsIsLost(BackEnd kind) throws Exception {
        NodeValue<Integer> one = NodeValue.on(client(kind), path, NUMBER);
        NodeValue<Integer> other = NodeValue.on(client(kind), path, NUMBER);
        assertThat(one.get()).isEmpty();
        List<CompletableFuture<Integer>> updates = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            updates.add(one.updateAndGetAsync(NodeValueIT::next));
            updates.add(other.updateAndGetAsync(NodeValueIT::next));
        }
        List<Integer> results = new ArrayList<>();
        for (CompletableFuture<Integer> update : updates) {
            results.add(get(update));
        }
        assertThat(results).doesNotHaveDuplicates().contains(1, 40);
        assertThat(one.get()).contains(40);
    }

    @ParameterizedTest
    @OnBackEnds
    void aValueIsReplacedOnlyIfItIsTheOneThatWasRead(BackEnd kind) throws Exception {
        NodeValue<String> one = NodeValue.on(client(kind), path, DataCodec.utf8());
        NodeValue<String> other = NodeValue.on(client(kind), path, DataCodec.utf8());
        Versioned<String> missing = one.getVersioned();
        assertThat(missing.value()).isEmpty();
        assertThat(one.compareAndSet(missing, "first")).isTrue();
        assertThat(other.compareAndSet(missing, "late")).isFalse();
        Versioned<String> first = other.getVersioned();
        assertThat(first.value()).contains("first");
        one.set("second");
        one.set("first");
        assertThat(other.compareAndSet(first, "late"))
                .as("another transaction wrote the same text")
                .isFalse();
        assertThat(other.get()).contains("first");
    }

    /**
     * The client combines queued changes into one write. Of two that expect the same version, only the first may
     * succeed.
     */
    @ParameterizedTest
    @OnBackEnds
    void ofTwoReplacementsInOneWriteOneSucceeds(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        NodeValue<String> value = NodeValue.on(client, path, DataCodec.utf8());
        value.set("0");
        link.hold(Direction.TO_CLIENT);
        CompletableFuture<Integer> before = value.updateAndGetAsync(old -> "1").thenApply(Integer::valueOf);
        CompletableFuture<Void> one = value.setAsync("one");
        CompletableFuture<Void> two = value.setAsync("two");
        link.heal();
        get(before);
        get(one);
        get(two);
        assertThat(get(client.existsAsync(path)).orElseThrow().version())
                .as("writes after the first")
                .isEqualTo(2);

        Versioned<String> read = value.getVersioned();
        link.hold(Direction.TO_CLIENT);
        CompletableFuture<Boolean> unrelated = value.compareAndSetAsync(new Versioned<>(Optional.empty(), 0, 0), "x");
        CompletableFuture<Boolean> third = value.compareAndSetAsync(read, "three");
        CompletableFuture<Boolean> fourth = value.compareAndSetAsync(read, "four");
        link.heal();
        assertThat(get(unrelated)).isFalse();
        assertThat(get(third)).isTrue();
        assertThat(get(fourth)).isFalse();
        assertThat(value.get()).contains("three");
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void aListenerNeverGetsAnOlderValueAcrossSessions(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        NodeValue<Integer> observed = NodeValue.on(client, path, NUMBER);
        NodeValue<Integer> writer = NodeValue.on(observer(kind), path, NUMBER);
        List<Optional<Integer>> values = new CopyOnWriteArrayList<>();
        var registration = observed.addListener(values::add);
        await("the current state").atMost(LIMIT).until(() -> values.equals(List.of(Optional.empty())));
        writer.set(1);
        await().atMost(LIMIT).until(() -> values.contains(Optional.of(1)));
        cut(link, client);
        writer.set(2);
        loseSession(kind, link, client);
        await().atMost(LIMIT).until(() -> values.contains(Optional.of(2)));
        writer.set(3);
        await().atMost(LIMIT).until(() -> values.contains(Optional.of(3)));
        assertThat(values).containsExactly(Optional.empty(), Optional.of(1), Optional.of(2), Optional.of(3));
        registration.close();
        writer.set(4);
        get(client.syncAsync("/"));
        assertThat(values).hasSize(4);
    }

    @ParameterizedTest
    @OnBackEnds
    void aListenerHearsThatTheZnodeVanishesAndAppears(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        NodeValue<Integer> value = NodeValue.on(client, path, NUMBER);
        value.set(1);
        List<Optional<Integer>> values = new CopyOnWriteArrayList<>();
        closing(value.addListener(values::add));
        await().atMost(LIMIT).until(() -> values.equals(List.of(Optional.of(1))));
        get(client.deleteAsync(path));
        await().atMost(LIMIT).until(() -> values.equals(List.of(Optional.of(1), Optional.empty())));
        value.set(2);
        await().atMost(LIMIT).until(() -> values.equals(List.of(Optional.of(1), Optional.empty(), Optional.of(2))));
    }

    @ParameterizedTest
    @OnBackEnds
    void dataThatCannotBeDecodedFailReadsAndAreSkippedByListeners(BackEnd kind) throws Exception {
        NodeValue<Integer> number = NodeValue.on(client(kind), path, NUMBER);
        NodeValue<String> text = NodeValue.on(observer(kind), path, DataCodec.utf8());
        text.set("not a number");
        List<Optional<Integer>> values = new CopyOnWriteArrayList<>();
        closing(number.addListener(values::add));
        assertThatThrownBy(number::get)
                .isInstanceOf(MalformedValueException.class)
                .hasMessageContaining(path)
                .hasCauseInstanceOf(NumberFormatException.class);
        assertThatThrownBy(() -> number.updateAndGet(NodeValueIT::next)).isInstanceOf(MalformedValueException.class);
        assertThat(text.get()).contains("not a number");
        number.set(7);
        await().atMost(LIMIT).until(() -> values.equals(List.of(Optional.of(7))));
    }

    @ParameterizedTest
    @OnBackEnds
    void aCompressedValueIsSmallAndAPlainOneCanStillBeRead(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        DataCodec<String> codec = DataCodec.utf8().compressed(1 << 20);
        NodeValue<String> value = NodeValue.on(client, path, codec);
        String text = "all work and no play ".repeat(2_000);
        value.set(text);
        assertThat(get(client.getDataAsync(path)).data()).hasSizeLessThan(2_000);
        assertThat(value.get()).contains(text);
        get(client.setDataAsync(path, bytes("plain")));
        assertThat(value.get()).contains("plain");
        byte[] bomb = codec.encode("x".repeat(2 << 20));
        assertThatThrownBy(() -> codec.decode(bomb)).hasMessageContaining("more than");
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void curatorsSharedValueUsesTheSameZnode(BackEnd kind) throws Exception {
        SharedValue theirs = closing(new SharedValue(curator(kind), path, bytes("0")));
        theirs.start();
        NodeValue<Integer> ours = NodeValue.on(client(kind), path, NUMBER);
        Versioned<Integer> first = ours.getVersioned();
        assertThat(first.value()).contains(0);
        theirs.setValue(bytes("1"));
        assertThat(ours.get()).contains(1);
        assertThat(ours.compareAndSet(first, 9)).isFalse();
        VersionedValue<byte[]> second = theirs.getVersionedValue();
        ours.set(2);
        await().atMost(LIMIT).until(() -> text(theirs.getValue()).equals("2"));
        assertThat(theirs.trySetValue(second, bytes("9"))).isFalse();

        List<CompletableFuture<Integer>> steps = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            steps.add(ours.updateAndGetAsync(NodeValueIT::next));
            VersionedValue<byte[]> now = theirs.getVersionedValue();
            while (!theirs.trySetValue(now, NUMBER.encode(NUMBER.decode(now.getValue()) + 1))) {
                now = theirs.getVersionedValue();
            }
        }
        for (CompletableFuture<Integer> step : steps) {
            get(step);
        }
        assertThat(ours.get()).contains(102);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void curatorsDistributedAtomicValueUsesTheSameZnode(BackEnd kind) throws Exception {
        DistributedAtomicValue theirs = new DistributedAtomicValue(curator(kind), path, new RetryNTimes(10, 10));
        NodeValue<Integer> ours = NodeValue.on(client(kind), path, NUMBER);
        assertThat(theirs.trySet(bytes("1")).succeeded()).isTrue();
        assertThat(ours.updateAndGet(NodeValueIT::next)).isEqualTo(2);
        assertThat(text(theirs.get().postValue())).isEqualTo("2");
    }
}
