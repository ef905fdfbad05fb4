package dev.baton.simulation.recipe;

import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigSubscriber;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.config.ConfigVersion;
import dev.baton.recipes.config.ConfigView;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Publishes configurations, rolls them back, and follows them. A version number means the same
 * configuration for all participants.
 */
final class ConfigWorkload extends RecipeProgram {
    /** The configuration published under each version number. */
    static final class Numbers implements RecipeChecker {
        private final RecipeWorkloads recipeWorkloads;
        private final Map<Long, ConfigVersion> known = new TreeMap<>();
        private final Map<String, Long> acknowledged = new TreeMap<>();

        Numbers(RecipeWorkloads recipeWorkloads) {
            this.recipeWorkloads = recipeWorkloads;
        }

        private void learn(ConfigVersion version) {
            ConfigVersion before = known.putIfAbsent(version.number(), version);
            ViolationError.unless(
                    before == null || before.equals(version),
                    "RECIPE",
                    "%s has the same version number as %s",
                    version,
                    before);
        }

        /** Returns whether all participants see the same version. */
        @Override
        public boolean isCalm() {
            return recipeWorkloads.programs.stream()
                            .filter(program -> program.isAlive()
                                    && !program.client().state().isFinal())
                            .map(program -> ((ConfigWorkload) program).seen())
                            .distinct()
                            .count()
                    <= 1;
        }
    }

    private final Numbers numbers;
    private @Nullable ConfigStore store;
    private @Nullable ConfigView view;
    private @Nullable ConfigSubscriber subscriber;
    private final MonotonicChecker inForce = new MonotonicChecker(this);
    private int publications;

    ConfigWorkload(RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random, Numbers numbers) {
        super(recipeWorkloads, process, random);
        this.numbers = numbers;
    }

    @Override
    void ready() {
        ConfigStore made = ConfigStore.on(impatientClient(), root);
        store = made;
        ConfigView seen = made.view();
        view = seen;
        var unused = seen.addListener(version -> recipeWorkloads.guarded(() -> {
            numbers.learn(version);
            inForce.see(version.number());
        }));
        boolean fails = random.oneIn(4);
        subscriber = made.subscribe(id(), version -> {
            recipeWorkloads.guarded(() -> numbers.learn(version));
            if (fails && random.oneIn(3)) {
                throw new IllegalArgumentException("made up");
            }
        });
    }

    private long seen() {
        ConfigView now = view;
        return now == null ? 0 : now.version().number();
    }

    @Override
    void deed() {
        ConfigStore now = store;
        if (now == null) {
            return;
        }
        ConfigUpdate update =
                ConfigUpdate.of(Map.of("k" + random.nextInt(3), id() + "-" + publications++), id(), "because");
        switch (random.nextInt(10)) {
            case 0, 1, 2 ->
                track(now.publishAsync(update), version -> {
                    recipeWorkloads.reached(CoveragePoint.RECIPE_CONFIG_PUBLISHED);
                    published(version);
                });
            case 3 -> {
                if (inForce.last() > 1) {
                    track(now.rollbackAsync(1 + random.nanos(inForce.last() - 1), id(), "back"), this::published);
                }
            }
            case 4, 5 ->
                track(now.awaitAppliedAsync(seen(), 0.5, timeout()), answers -> {
                    if (answers.isApplied(0.5)) {
                        recipeWorkloads.reached(CoveragePoint.RECIPE_CONFIG_APPLIED);
                    }
                });
            default -> track(now.currentAsync(), numbers::learn);
        }
    }

    private void published(ConfigVersion version) {
        numbers.learn(version);
        Long before = numbers.acknowledged.put(version.id(), version.number());
        ViolationError.unless(before == null, "RECIPE", "%s was already published as version %s", version, before);
    }

    @Override
    void stop() {
        ConfigView seen = view;
        ConfigSubscriber now = subscriber;
        if (seen != null && now != null) {
            seen.close();
            track(now.closeAsync());
        }
    }
}
