package dev.baton.recipes.config;

import static dev.baton.recipes.Seeds.SEEDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.recipes.config.RolloutRecorder.Act;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests {@link RolloutProgress} together with {@link RolloutMachine}: a rollout must not advance just because instances
 * that got the version have vanished.
 */
class RolloutProgressTest {
    private static final String PATH = "/config";
    private static final long NUMBER = 7;

    private static Acknowledgement ack(String id, long number, boolean applied) {
        return new Acknowledgement(ConfigInstance.of(id), number, applied, "");
    }

    private static Acknowledgements acks(Acknowledgement... all) {
        return new Acknowledgements(NUMBER, List.of(all));
    }

    @Test
    void aVanishedInstanceCountsAsOneThatHasNotAppliedTheVersion() {
        RolloutProgress progress = new RolloutProgress(PATH);
        Acknowledgements before = acks(ack("a", NUMBER, true), ack("b", NUMBER, true), ack("c", 6, true));
        assertThat(progress.count(Audience.ALL, before)).isEqualTo(new RolloutProgress.Count(3, 2, 0, List.of()));
        assertThat(progress.count(Audience.ALL, acks(ack("b", NUMBER, true))))
                .isEqualTo(new RolloutProgress.Count(3, 1, 0, List.of("a", "c")))
                .hasToString("1 of 3 instances have applied the version, vanished: a, c");
        assertThat(progress.count(Audience.ALL, acks(ack("a", NUMBER, true), ack("b", NUMBER, true))))
                .as("an instance that returns counts again")
                .isEqualTo(new RolloutProgress.Count(3, 2, 0, List.of("c")));
    }

    @Test
    void anInstanceThatFailedAndVanishedCountsAsFailed() {
        RolloutProgress progress = new RolloutProgress(PATH);
        progress.count(Audience.ALL, acks(ack("a", NUMBER, false), ack("b", NUMBER, true)));
        assertThat(progress.count(Audience.ALL, acks(ack("b", NUMBER, true))))
                .isEqualTo(new RolloutProgress.Count(2, 1, 1, List.of("a")))
                .hasToString("1 of 2 instances have applied the version, 1 failed, vanished: a");
        assertThat(progress.count(Audience.ALL, acks(ack("a", 0, true), ack("b", NUMBER, true))))
                .as("it has restarted and does not have the version yet")
                .isEqualTo(new RolloutProgress.Count(2, 1, 0, List.of()));
    }

    @Test
    void instancesOutsideOfTheAudienceDoNotCount() {
        RolloutProgress progress = new RolloutProgress(PATH);
        ConfigInstance canary = new ConfigInstance("a", Set.of("canary"));
        Audience canaries = Audience.labelled("canary");
        assertThat(progress.count(canaries, acks(new Acknowledgement(canary, NUMBER, true, ""))))
                .isEqualTo(new RolloutProgress.Count(1, 1, 0, List.of()));
        assertThat(progress.count(Audience.percent(0), acks()))
                .isEqualTo(new RolloutProgress.Count(0, 0, 0, List.of()));
        assertThat(progress.count(Audience.ALL, acks())).isEqualTo(new RolloutProgress.Count(1, 0, 0, List.of("a")));
    }

    /**
     * The new version crashes the only canary. The rollout must not advance, however often the other instances report.
     */
    @Test
    void aVersionThatKillsTheCanaryIsRolledBack() {
        RolloutPlan plan = RolloutPlan.percentages(Duration.ofMinutes(1), 100, 100);
        List<Act> acts = new ArrayList<>();
        RolloutMachine machine = plan.newMachine(new RolloutRecorder(acts));
        RolloutProgress progress = new RolloutProgress(PATH);
        machine.start();
        machine.staged();
        for (Acknowledgements report : List.of(acks(ack("canary", 6, true)), acks(), acks())) {
            RolloutProgress.Count count = progress.count(Audience.ALL, report);
            machine.counted(count.audience(), count.applied(), count.failed());
        }
        assertThat(acts).containsExactly(Act.STAGE);
        machine.failed();
        assertThat(acts).containsExactly(Act.STAGE, Act.ROLL_BACK);
    }

    /**
     * A rollout step must count every instance that was ever in its audience, while instances randomly apply the
     * version, fail, vanish and return.
     */
    @Test
    void aStepNeedsEnoughOfAllInstancesThatWereEverInTheAudience() {
        int promoted = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            double fraction = random.nextInt(11) / 10.0;
            List<Audience> audiences = List.of(Audience.percent(30), Audience.percent(60), Audience.ALL);
            List<Act> acts = new ArrayList<>();
            RolloutMachine machine = RolloutPlan.of(Duration.ofMinutes(1), audiences.toArray(Audience[]::new))
                    .withAppliedFraction(fraction)
                    .withSoakTime(Duration.ZERO)
                    .newMachine(new RolloutRecorder(acts));
            RolloutProgress progress = new RolloutProgress(PATH);
            Map<String, Boolean> answers = new HashMap<>();
            Set<String> present = new HashSet<>();
            Set<String> seen = new HashSet<>();
            Set<String> failed = new HashSet<>();
            machine.start();
            for (int move = 0; move < 400 && !machine.isOver(); move++) {
                String one = "pod-" + random.nextInt(8);
                if (random.nextInt(20) == 0 && present.remove(one)) {
                    answers.remove(one);
                } else if (present.contains(one)) {
                    answers.putIfAbsent(one, random.nextInt(60) != 0);
                } else if (move < 20 || random.nextInt(3) == 0) {
                    present.add(one);
                }
                machine.staged();
                Audience audience = audiences.get(machine.step());
                Acknowledgement[] acks = present.stream()
                        .filter(id -> audience.includes(PATH, ConfigInstance.of(id)))
                        .map(id -> ack(id, answers.containsKey(id) ? NUMBER : 0, answers.getOrDefault(id, true)))
                        .toArray(Acknowledgement[]::new);
                Arrays.stream(acks).forEach(ack -> {
                    seen.add(ack.instance().id());
                    failed.remove(ack.instance().id());
                    if (!ack.applied()) {
                        failed.add(ack.instance().id());
                    }
                });
                long applied = Arrays.stream(acks)
                        .filter(ack -> ack.number() == NUMBER && ack.applied())
                        .count();
                RolloutProgress.Count count = progress.count(audience, acks(acks));
                acts.clear();
                machine.counted(count.audience(), count.applied(), count.failed());
                if (acts.contains(Act.STAGE) || acts.contains(Act.PROMOTE)) {
                    // Audiences only grow, so every instance seen so far belongs to the current one.
                    assertThat(seen).as("seed %d", seed).isNotEmpty();
                    assertThat((double) applied)
                            .as("seed %d", seed)
                            .isGreaterThanOrEqualTo(fraction * seen.size() - 1e-6);
                    assertThat(failed).as("seed %d", seed).isEmpty();
                }
            }
            promoted += acts.contains(Act.PROMOTE) ? 1 : 0;
        }
        assertThat(promoted).isBetween(SEEDS / 10, SEEDS - 1);
    }

    @Test
    void aStoredAudienceWithOnlyBlankLabelsIsReadAndSelectsNobody() throws IOException {
        var staged = new StagedVersion(ConfigVersion.NONE, Audience.labelled("canary"));
        byte[] json = ConfigStateJson.write(new ConfigState(ConfigVersion.NONE, 1, staged));
        String blank = new String(json, StandardCharsets.UTF_8).replace("canary", " ");

        ConfigState read = ConfigStateJson.read(blank.getBytes(StandardCharsets.UTF_8));

        assertThat(read.staged().audience()).isEqualTo(Audience.percent(0));
    }
}
