package dev.baton.recipes.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.data.CreateMode;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.BuildDirectory;
import dev.baton.testing.harness.OnBackEnds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests that only its audience sees a staged version, and that failures roll it back. */
class RolloutIT extends RecipeSuite {
    private static final int INSTANCES = 10;

    @TempDir(factory = BuildDirectory.class, cleanup = CleanupMode.NEVER)
    Path directory;

    private static ConfigUpdate update(String value) {
        return ConfigUpdate.of(Map.of("key", value), "ann", "a test");
    }

    /** Applies all versions except "bad". */
    private static final class Instance {
        final ConcurrentLinkedQueue<String> applied = new ConcurrentLinkedQueue<>();
        ConfigSubscriber subscriber;

        void apply(ConfigVersion version) throws IOException {
            String value = version.values().get("key");
            if (value.equals("bad")) {
                throw new IOException("bad is bad");
            }
            applied.add(value);
        }
    }

    private List<Instance> fleet(ConfigStore store) throws Exception {
        List<Instance> fleet = new ArrayList<>();
        for (int i = 0; i < INSTANCES; i++) {
            Instance instance = new Instance();
            ConfigInstance name = new ConfigInstance("pod-" + i, i < 2 ? Set.of("canary") : Set.of());
            instance.subscriber = closing(store.subscribe(name, instance::apply));
            fleet.add(instance);
        }
        for (Instance instance : fleet) {
            get(instance.subscriber.joined());
        }
        return fleet;
    }

    private static long withVersion(List<Instance> fleet, ConfigVersion version) {
        return fleet.stream()
                .filter(one -> one.subscriber.applied().number() == version.number())
                .count();
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void onlyItsAudienceSeesAStagedVersion(BackEnd kind) throws Exception {
        ConfigStore store = ConfigStore.on(client(kind), path);
        ConfigView active = closing(store.view());
        List<Instance> fleet = fleet(store);
        ConfigVersion first = store.publish(update("one"));
        Acknowledgements all = get(store.awaitAppliedAsync(first.number(), 1, LIMIT));
        assertThat(all.applied()).hasSize(INSTANCES);
        ConfigVersion second = get(store.stageAsync(update("two"), Audience.labelled("canary")));
        Acknowledgements some = get(store.awaitAppliedAsync(second.number(), 1, LIMIT));
        assertThat(some.applied()).extracting(one -> one.instance().id()).containsExactly("pod-0", "pod-1");
        assertThat(withVersion(fleet, second)).isEqualTo(2);
        assertThat(withVersion(fleet, first)).isEqualTo(INSTANCES - 2);
        assertThat(get(store.currentAsync())).isEqualTo(first);
        assertThat(active.version()).isEqualTo(first);
        assertThatThrownBy(() -> store.publish(update("three"))).isInstanceOf(ConfigRefusedException.class);
        assertThat(get(store.unstageAsync(second.number()))).isEqualTo(first);
        await("the active version").atMost(LIMIT).until(() -> withVersion(fleet, first) == INSTANCES);
        assertThatThrownBy(() -> get(store.promoteAsync(second.number())))
                .hasCauseInstanceOf(ConfigRefusedException.class);
        ConfigVersion third = get(store.stageAsync(update("three"), Audience.percent(50)));
        assertThat(third.number()).isEqualTo(3);
        assertThat(get(store.promoteAsync(third.number()))).isEqualTo(third);
        assertThat(get(store.awaitAppliedAsync(third.number(), 1, LIMIT)).isApplied(1))
                .isTrue();
        assertThat(withVersion(fleet, third)).isEqualTo(INSTANCES);
        assertThat(get(store.versionNumbersAsync())).containsExactly(1L, 2L, 3L);
        assertThat(get(store.versionAsync(2))).isEqualTo(second);
    }

    @ParameterizedTest
    @OnBackEnds
    void aRollOutFollowsItsPlanAndRollsBackAfterFailures(BackEnd kind) throws Exception {
        ConfigStore store = ConfigStore.on(client(kind), path);
        List<Instance> fleet = fleet(store);
        ConfigVersion first = store.publish(update("one"));
        assertThat(get(store.awaitAppliedAsync(first.number(), 1, LIMIT)).isApplied(1))
                .isTrue();
        // Allow empty audiences, because with so few instances a percentage sometimes selects none.
        RolloutPlan plan = RolloutPlan.percentages(LIMIT, 30, 60, 100)
                .withEmptyAudienceAllowed(true)
                .withSoakTime(Duration.ofMillis(20));
        RolloutResult good = store.rollOut(update("good"), plan);
        assertThat(good.promoted()).isTrue();
        assertThat(good.lastAcknowledgements().applied()).hasSize(INSTANCES);
        assertThat(get(store.currentAsync())).isEqualTo(good.version());
        RolloutResult bad = store.rollOut(update("bad"), plan);
        assertThat(bad.promoted()).isFalse();
        assertThat(bad.reason()).contains("bad is bad");
        assertThat(get(store.currentAsync())).isEqualTo(good.version());
        assertThat(get(store.stagedAsync())).isEmpty();
        assertThat(get(store.awaitAppliedAsync(good.version().number(), 1, LIMIT))
                        .isApplied(1))
                .isTrue();
        assertThat(fleet).allMatch(one -> !one.applied.contains("bad"));
        // no instance replies, so the timeout rolls the version back
        for (Instance instance : fleet) {
            get(instance.subscriber.closeAsync());
        }
        ConfigSubscriber silent = closing(store.subscribe(ConfigInstance.of("silent"), version -> {}));
        get(silent.joined());
        assertThat(get(store.awaitAppliedAsync(good.version().number(), 1, LIMIT))
                        .isApplied(1))
                .isTrue();
        silent.close();
        awaitChildren(kind, path + "/acks", 0);
        CreateOptions persistent = CreateOptions.of(CreateMode.PERSISTENT).withParents();
        get(client(kind).createAsync(path + "/acks/mute", bytes("{\"number\":0}"), persistent));
        RolloutResult slow = store.rollOut(update("slow"), RolloutPlan.percentages(Duration.ofSeconds(3), 100));
        assertThat(slow.promoted()).isFalse();
        assertThat(slow.reason()).contains("timed out");
        assertThat(get(store.currentAsync())).isEqualTo(good.version());
    }

    /** A version that crashes the first instance that applies it must be rolled back. */
    @ParameterizedTest
    @OnBackEnds
    void aVersionThatKillsItsInstancesIsRolledBack(BackEnd kind) throws Exception {
        ConfigStore store = ConfigStore.on(client(kind), path);
        BatonClient doomed = client(kind);
        ConfigSubscriber canary = closing(ConfigStore.on(doomed, path)
                .subscribe(new ConfigInstance("canary", Set.of("canary")), version -> {
                    if (version.values().get("key").equals("deadly")) {
                        doomed.close();
                    }
                }));
        ConfigSubscriber other = closing(store.subscribe(ConfigInstance.of("other"), version -> {}));
        get(canary.joined());
        get(other.joined());
        ConfigVersion first = store.publish(update("harmless"));
        assertThat(get(store.awaitAppliedAsync(first.number(), 1, LIMIT)).isApplied(1))
                .isTrue();
        RolloutPlan plan = RolloutPlan.of(Duration.ofSeconds(2), Audience.labelled("canary"), Audience.ALL);
        RolloutResult result = store.rollOut(update("deadly"), plan);
        assertThat(result.promoted()).isFalse();
        assertThat(result.reason()).contains("timed out");
        assertThat(get(store.currentAsync())).isEqualTo(first);
        assertThat(other.applied()).isEqualTo(first);
    }

    /** A step whose audience is empty, here because of a misspelled label, succeeds only if the plan allows that. */
    @ParameterizedTest
    @OnBackEnds
    void aStepWithoutInstancesSucceedsOnlyIfThePlanAllowsIt(BackEnd kind) throws Exception {
        ConfigStore store = ConfigStore.on(client(kind), path);
        ConfigSubscriber one = closing(store.subscribe(ConfigInstance.of("one"), version -> {}));
        get(one.joined());
        Audience[] steps = {Audience.labelled("cannary"), Audience.ALL};
        RolloutPlan plan = RolloutPlan.of(Duration.ofSeconds(2), steps);
        RolloutResult strict = store.rollOut(update("unseen"), plan);
        assertThat(strict.promoted()).isFalse();
        assertThat(strict.reason()).contains("timed out");
        RolloutPlan lenient =
                RolloutPlan.of(LIMIT, steps).withEmptyAudienceAllowed(true).withSoakTime(Duration.ZERO);
        RolloutResult passed = store.rollOut(update("seen by all"), lenient);
        assertThat(passed.promoted()).isTrue();
        assertThat(passed.lastAcknowledgements().applied()).hasSize(1);
    }

    /** The local file holds the last version that the instance applied successfully. */
    @ParameterizedTest
    @OnBackEnds
    void aSubscriberWithoutAConnectionAppliesTheVersionOfItsFile(BackEnd kind) throws Exception {
        Path file = directory.resolve("config");
        ConfigStore store = ConfigStore.on(client(kind), path);
        ConfigInstance self = ConfigInstance.of("one");
        Instance before = new Instance();
        before.subscriber = closing(store.subscribe(self, file, before::apply));
        ConfigVersion good = store.publish(update("good"));
        assertThat(get(store.awaitAppliedAsync(good.number(), 1, LIMIT)).isApplied(1))
                .isTrue();
        await("file")
                .atMost(LIMIT)
                .until(() ->
                        Files.exists(file) && text(Files.readAllBytes(file)).contains("good"));
        ConfigVersion bad = store.publish(update("bad"));
        await("refusal")
                .atMost(LIMIT)
                .until(() -> get(store.awaitAppliedAsync(bad.number(), 0, LIMIT))
                                .failed()
                                .size()
                        == 1);
        get(before.subscriber.closeAsync());
        FaultProxy dead = link(kind);
        dead.refuse();
        Instance after = new Instance();
        after.subscriber =
                closing(ConfigStore.on(client(dead, LONG_SESSION), path).subscribe(self, file, after::apply));
        await("cold start").atMost(LIMIT).until(() -> after.subscriber.applied().number() == good.number());
        assertThat(after.applied).containsExactly("good");
        assertThat(after.subscriber.joined()).isNotDone();
        dead.heal();
        get(after.subscriber.joined());
        await("its acknowledgement")
                .atMost(LIMIT)
                .until(() -> get(store.awaitAppliedAsync(bad.number(), 0, LIMIT))
                                .failed()
                                .size()
                        == 1);
        assertThat(after.applied).containsExactly("good");
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aVersionThatKillsAnInstanceAfterItWasAppliedIsRolledBack(BackEnd kind) throws Exception {
        ConfigStore store = ConfigStore.on(client(kind), path);
        ConfigVersion first = store.publish(update("one"));
        BatonClient victim = client(kind);
        get(closing(ConfigStore.on(victim, path).subscribe(ConfigInstance.of("victim"), version -> {}))
                .joined());

        var result = store.rollOutAsync(update("deadly"), RolloutPlan.percentages(Duration.ofSeconds(1), 100));
        awaitAppliedOrEnded(store, first.number() + 1, result);
        // Keep the instance alive for a moment, long enough for a rollout without a soak time to finish.
        catchThrowable(() -> result.get(500, TimeUnit.MILLISECONDS));
        victim.close();

        assertThat(get(result).promoted()).isFalse();
        assertThat(get(store.currentAsync())).isEqualTo(first);
    }

    /**
     * A version that makes an instance restart must not be promoted, even though the instance never vanishes: each new
     * process replaces its predecessor's acknowledgement.
     */
    @ParameterizedTest
    @OnBackEnds(calm = true, slow = true)
    @Tag("extended")
    void aVersionThatMakesAnInstanceRestartIsNotPromoted(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        ConfigStore store = ConfigStore.on(client, path);
        long number = store.publish(update("one")).number() + 1;
        String node = path + "/acks/victim";
        byte[] applied = ConfigStateJson.writeAcknowledgement(
                new Acknowledgement(ConfigInstance.of("victim"), number, true, ""));
        get(client.createAsync(node, applied, CreateOptions.DEFAULT.withParents()));
        RolloutPlan plan = RolloutPlan.percentages(Duration.ofSeconds(1), 100).withSoakTime(Duration.ofSeconds(3));

        var result = store.rollOutAsync(update("deadly"), plan);
        await("the end of the roll-out").atMost(LIMIT).until(() -> {
            get(client.transaction().delete(node).create(node, applied).commitAsync());
            return result.isDone();
        });

        assertThat(get(result).promoted()).isFalse();
    }

    private static void awaitAppliedOrEnded(ConfigStore store, long number, CompletableFuture<RolloutResult> result) {
        await("applied")
                .atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> result.isDone()
                        || get(store.awaitAppliedAsync(number, 1, LIMIT)).isApplied(1));
    }

    @ParameterizedTest
    @OnBackEnds(calm = true, simulated = false)
    void aRolloutThatIsCancelledWhileItsFirstWriteIsUnresolvedIsWithdrawn(BackEnd kind) throws Exception {
        ConfigStore direct = ConfigStore.on(client(kind), path);
        ConfigVersion good = direct.publish(update("good"));
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        awaitAnswer(client);
        link.refuse();
        link.loseReply(1);
        var rollout = ConfigStore.on(client, path).rollOutAsync(update("canary"), RolloutPlan.percentages(LIMIT, 100));
        await("staged").atMost(LIMIT).until(() -> direct.staged().isPresent());
        cut(link, client);

        rollout.cancel(false);
        link.heal();

        await("withdrawn").atMost(LIMIT).until(() -> direct.staged().isEmpty());
        assertThat(direct.current()).isEqualTo(good);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aRollbackReachesTheInstancesAfterTheStateWasDeleted(BackEnd kind) throws Exception {
        ConfigStore store = ConfigStore.on(client(kind), path);
        ConfigVersion good = store.publish(update("good"));
        ConfigSubscriber subscriber = closing(store.subscribe(ConfigInstance.of("a"), version -> {}));
        var rollout = store.rollOutAsync(update("canary"), RolloutPlan.percentages(LIMIT, 100));
        await().atMost(LIMIT).until(() -> subscriber.applied().number() > good.number());

        observer(kind).delete(path + "/current");

        assertThat(get(rollout).promoted()).isFalse();
        await().atMost(LIMIT).until(() -> subscriber.applied().equals(good));
    }
}
