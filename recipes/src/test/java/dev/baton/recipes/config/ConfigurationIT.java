package dev.baton.recipes.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.BuildDirectory;
import dev.baton.testing.harness.OnBackEnds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests {@code ConfigStore} and its views with deleted znodes, long histories, broken connections and typed values. */
class ConfigurationIT extends RecipeSuite {
    @TempDir(factory = BuildDirectory.class, cleanup = CleanupMode.NEVER)
    Path directory;

    private record Tax(int percent) {}

    private static final Pattern TAX = Pattern.compile("\\{\"percent\":\"?([0-9]+)\"?}");

    private static final ConfigType<Tax> TYPE =
            ConfigType.of(DataCodec.of(tax -> bytes("{\"percent\":" + tax.percent() + "}"), ConfigurationIT::taxOf));

    private static Tax taxOf(byte[] json) {
        Matcher matcher = TAX.matcher(text(json));
        if (!matcher.matches()) {
            throw new IllegalArgumentException("no tax");
        }
        return new Tax(Integer.parseInt(matcher.group(1)));
    }

    private static ConfigUpdate update(String key, String value) {
        return ConfigUpdate.of(Map.of(key, value), "ann", "a test");
    }

    /** Views and the history still have the active version after another client has deleted the znode. */
    @ParameterizedTest
    @OnBackEnds
    void theActiveVersionSurvivesTheDeletionOfItsZnode(BackEnd kind) throws Exception {
        ConfigStore store = ConfigStore.on(client(kind), path);
        store.publish(update("a", "1"));
        ConfigVersion second = store.publish(update("b", "2"));
        ConfigView view = closing(store.view());
        List<Long> received = Collections.synchronizedList(new ArrayList<>());
        closing(view.addListener(version -> received.add(version.number())));
        assertThat(get(view.ready())).isEqualTo(second);
        byte[] old = get(observer(kind).getDataAsync(path + "/current")).data();
        get(observer(kind).deleteAsync(path + "/current"));
        assertThat(get(store.currentAsync())).isEqualTo(second);
        ConfigVersion next = store.publish(update("c", "4"));
        assertThat(next.number()).isEqualTo(3);
        assertThat(next.values()).isEqualTo(Map.of("a", "1", "b", "2", "c", "4"));
        await("next").atMost(LIMIT).until(() -> view.version().equals(next));
        await().atMost(LIMIT).until(() -> received.equals(List.of(2L, 3L)));

        get(observer(kind).setDataAsync(path + "/current", old));
        ConfigVersion last = store.publish(update("d", "5"));
        assertThat(last.number()).as("the first free number").isEqualTo(4);
        assertThat(last.values()).isEqualTo(Map.of("a", "1", "b", "2", "d", "5"));
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void asynchronousPublicationsOfOneThreadKeepTheirOrder(BackEnd kind) throws Exception {
        ConfigStore store = ConfigStore.on(client(kind), path);
        List<CompletableFuture<ConfigVersion>> publications = new ArrayList<>();
        for (int i = 1; i <= 10; i++) {
            publications.add(store.publishAsync(update("a", "" + i)));
        }

        for (int i = 1; i <= 10; i++) {
            assertThat(get(publications.get(i - 1)).number()).isEqualTo(i);
        }
    }

    @ParameterizedTest
    @OnBackEnds
    void theHistoryRemovesOldVersions(BackEnd kind) throws Exception {
        ConfigStore store = ConfigStore.on(client(kind), path).withMaxHistory(2);
        for (int i = 1; i <= 6; i++) {
            store.publish(update("a", "" + i));
        }
        await("the newest versions")
                .atMost(LIMIT)
                .until(() -> get(store.versionNumbersAsync()).equals(List.of(5L, 6L)));
        assertThatThrownBy(() -> store.rollback(1, "ann", "back")).isInstanceOf(ConfigRefusedException.class);
    }

    @ParameterizedTest
    @OnBackEnds
    void aPublicationWithoutAConnectionEndsWithItsTimeout(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        ConfigStore store = ConfigStore.on(client, path);
        store.publish(update("a", "1"));
        cut(link, client);
        long startNanos = System.nanoTime();
        ConfigStore hasty = ConfigStore.on(client.withTimeout(Duration.ofSeconds(1)), path);
        assertThatThrownBy(() -> hasty.publish(update("a", "2"))).isInstanceOf(DeadlineExceededException.class);
        assertThatThrownBy(() -> hasty.rollback(1, "ann", "back")).isInstanceOf(DeadlineExceededException.class);
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isLessThan(LIMIT.dividedBy(2));
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void aPublicationWhoseValidatorBlocksIsReportedAsNotApplied(BackEnd kind) {
        CompletableFuture<Void> released = new CompletableFuture<>();
        ConfigStore store = ConfigStore.on(client(kind).withTimeout(Duration.ofMillis(500)), path)
                .withValidator(version -> released.join());
        try {
            assertThatThrownBy(() -> store.publish(update("a", "1")))
                    .isInstanceOfSatisfying(
                            DeadlineExceededException.class,
                            late -> assertThat(late.applied()).isEqualTo(Applied.NO));
        } finally {
            released.complete(null);
        }
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false)
    void aPublicationWhoseReplyIsLostIsNotReportedAsNotApplied(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        ConfigStore direct = ConfigStore.on(client(kind), path);
        ConfigVersion first = direct.publish(update("a", "1"));
        BatonClient client = client(link, LONG_SESSION);
        awaitAnswer(client);
        ConfigStore store = ConfigStore.on(client.withTimeout(Duration.ofSeconds(2)), path);
        link.refuse();
        link.loseReply(1);
        // On a busy machine, the timeout can expire before the write is sent.
        assertThatThrownBy(() -> store.publish(update("a", "2")))
                .isInstanceOfSatisfying(
                        BatonException.class,
                        error -> assertThat(error.applied() == Applied.UNKNOWN
                                        || direct.current().equals(first))
                                .as(error.getMessage())
                                .isTrue());
        link.heal();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true, simulated = false)
    void aPublicationThatIsPrunedAfterItsReplyWasLostIsNotRepeated(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        ConfigStore direct = ConfigStore.on(client(kind), path).withMaxHistory(2);
        direct.publish(update("a", "1"));
        BatonClient client = client(link, LONG_SESSION);
        awaitAnswer(client);
        ConfigStore store = ConfigStore.on(client, path);
        link.refuse();
        link.loseReply(1);
        CompletableFuture<ConfigVersion> lost = store.publishAsync(update("a", "2"));
        await("version 2").atMost(LIMIT).until(() -> get(direct.currentAsync()).number() == 2);
        direct.publish(update("a", "3"));
        ConfigVersion last = direct.publish(update("a", "4"));
        awaitChildren(kind, path + "/versions", 2);
        cut(link, client);
        link.heal();
        assertThat(get(lost).number()).isEqualTo(2);
        assertThat(direct.current()).isEqualTo(last);
    }

    /** Another client publishes a version before each attempt, so the publication never succeeds and must time out. */
    @ParameterizedTest
    @OnBackEnds
    void aPublicationWithoutASuccessfulAttemptEndsWithItsTimeout(BackEnd kind) throws Exception {
        ConfigStore faster = ConfigStore.on(client(kind), path);
        ConfigStore store = ConfigStore.on(client(kind).withTimeout(Duration.ofMillis(200)), path)
                .withValidator(version -> {
                    faster.publish(update("b", "" + version.number()));
                });
        for (int i = 0; i < 5; i++) {
            assertThatThrownBy(() -> store.publish(update("a", "1")))
                    .isInstanceOfAny(DeadlineExceededException.class, OutcomeUnknownException.class);
        }
        assertThat(get(faster.currentAsync()).values()).doesNotContainKey("a");
    }

    /**
     * An instance's failure must be reported even if the message is too large for a znode, as when a codec quotes its
     * whole input.
     */
    @ParameterizedTest
    @OnBackEnds
    void anErrorWithALongMessageIsReported(BackEnd kind) throws Exception {
        ConfigStore store = ConfigStore.on(client(kind), path);
        ConfigSubscriber subscriber = closing(store.subscribe("i", version -> {
            throw new IllegalArgumentException("x".repeat(2 << 20));
        }));
        get(subscriber.joined());
        long number = store.publish(update("a", "1")).number();
        await().atMost(LIMIT)
                .untilAsserted(
                        () -> assertThat(store.awaitApplied(number, 0, LIMIT).failed())
                                .anyMatch(one -> one.message().startsWith("java.lang.IllegalArgumentException: xxx")));
    }

    /** After an invalid version, a typed view keeps its previous value and reports the failure. */
    @ParameterizedTest
    @OnBackEnds
    void aTypedViewKeepsTheLastValidValue(BackEnd kind) throws Exception {
        Path file = directory.resolve("tax");
        ConfigStore store = ConfigStore.on(client(kind), path);
        TypedConfigView<Tax> view = closing(store.view(TYPE, file));
        assertThat(get(view.ready())).isEmpty();
        List<Object> received = Collections.synchronizedList(new ArrayList<>());
        closing(view.addListener(
                received::add, failure -> received.add(failure.version().number())));
        store.publish(TYPE.toUpdate(new Tax(19), "ann", "to begin with"));
        await("a value").atMost(LIMIT).until(() -> view.value().isPresent());
        ConfigVersion bad = store.publish(update("percent", "many"));
        await("a failure").atMost(LIMIT).until(() -> view.failure().isPresent());
        assertThat(view.value()).contains(new Tax(19));
        assertThat(view.version().number()).isEqualTo(1);
        assertThat(view.failure().orElseThrow().version()).isEqualTo(bad);
        assertThatThrownBy(() -> store.withValidator(TYPE::validate).publish(update("percent", "few")))
                .isInstanceOf(ConfigRefusedException.class);

        await("a file").atMost(LIMIT).until(() -> Files.exists(file));
        FaultProxy dead = link(kind);
        dead.refuse();
        TypedConfigView<Tax> cold =
                closing(ConfigStore.on(client(dead, LONG_SESSION), path).view(TYPE, file));
        assertThat(cold.value()).contains(new Tax(19));

        store.publish(update("percent", "7"));
        await("a valid value").atMost(LIMIT).until(() -> view.value().equals(Optional.of(new Tax(7))));
        assertThat(view.failure()).isEmpty();
        await().atMost(LIMIT).until(() -> received.equals(List.of(new Tax(19), 2L, new Tax(7))));
    }
}
