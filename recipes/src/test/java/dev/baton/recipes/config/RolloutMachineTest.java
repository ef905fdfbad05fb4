package dev.baton.recipes.config;

import static dev.baton.recipes.Seeds.SEEDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.recipes.config.RolloutRecorder.Act;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests {@link RolloutMachine} with instances that apply, fail, start and stop at random. */
class RolloutMachineTest {
    @Test
    void aStepNeedsEnoughInstancesAndTooManyFailuresRollBack() {
        int promoted = 0;
        int rolledBack = 0;
        int passedEmpty = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            boolean emptySuffices = random.nextBoolean();
            int[] percents = {random.nextInt(8) == 0 ? 0 : 10, 50, 100};
            double enough = random.nextInt(11) / 10.0;
            List<Act> acts = new ArrayList<>();
            RolloutMachine machine =
                    new RolloutMachine(percents.length, enough, emptySuffices, false, new RolloutRecorder(acts));
            TreeMap<Integer, Boolean> answers = new TreeMap<>();
            machine.start();
            assertThat(acts).containsExactly(Act.STAGE);
            for (int move = 0; move < 300 && !machine.isOver(); move++) {
                int step = machine.step();
                List<Integer> audience = audience(percents[step]);
                acts.clear();
                switch (random.nextInt(8)) {
                    case 0 -> machine.staged();
                    case 1 -> {
                        if (move > 250) {
                            machine.failed();
                        }
                    }
                    default ->
                        audience.stream()
                                .skip(audience.isEmpty() ? 0 : random.nextInt(audience.size()))
                                .findFirst()
                                .ifPresent(one -> answers.putIfAbsent(one, random.nextInt(30) != 0));
                }
                int applied = (int) audience.stream()
                        .filter(one -> answers.getOrDefault(one, false))
                        .count();
                int failed = (int) audience.stream()
                        .filter(one -> !answers.getOrDefault(one, true))
                        .count();
                if (acts.isEmpty()) {
                    machine.counted(audience.size(), applied, failed);
                    if (failed > 0) {
                        assertThat(acts).isSubsetOf(Act.ROLL_BACK);
                    }
                    if (acts.contains(Act.STAGE) || acts.contains(Act.PROMOTE)) {
                        assertThat((double) applied)
                                .as("seed %d", seed)
                                .isGreaterThanOrEqualTo(enough * audience.size() - 1e-6);
                        assertThat(audience.isEmpty() && !emptySuffices)
                                .as("a step without instances, seed %d", seed)
                                .isFalse();
                        passedEmpty += audience.isEmpty() ? 1 : 0;
                    }
                }
            }
            acts.clear();
            if (machine.isOver()) {
                machine.counted(10, 10, 0);
                machine.failed();
                assertThat(acts).as("no action follows the last one").isEmpty();
            }
            promoted += machine.isOver() && machine.step() == 2 ? 1 : 0;
            rolledBack += machine.isOver() && machine.step() < 2 ? 1 : 0;
        }
        assertThat(promoted).isGreaterThan(SEEDS / 4);
        assertThat(rolledBack).isPositive();
        assertThat(passedEmpty).isPositive();
    }

    private static List<Integer> audience(int percent) {
        List<Integer> audience = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            if (Audience.placeOf("/config", "instance-" + i) < percent * 100) {
                audience.add(i);
            }
        }
        return audience;
    }

    @Test
    void placesAreEquallyLikelyAndDifferBetweenConfigurations() {
        int[] tenths = new int[10];
        int same = 0;
        for (int i = 0; i < 10_000; i++) {
            int place = Audience.placeOf("/config/shop", "pod-" + i);
            assertThat(place).isBetween(0, 9_999).isEqualTo(Audience.placeOf("/config/shop", "pod-" + i));
            tenths[place / 1_000]++;
            same += place / 1_000 == Audience.placeOf("/config/mail", "pod-" + i) / 1_000 ? 1 : 0;
        }
        for (int tenth : tenths) {
            assertThat(tenth).isBetween(850, 1_150);
        }
        assertThat(same).isBetween(850, 1_150);
    }

    @Test
    void theSoakTimeStartsAgainWhenAnInstanceVanishes() {
        List<Act> acts = new ArrayList<>();
        RolloutMachine machine =
                RolloutPlan.percentages(Duration.ofMinutes(1), 100).newMachine(new RolloutRecorder(acts));
        machine.start();
        machine.staged();

        machine.counted(2, 2, 0);
        assertThat(acts).as("the default plan soaks").containsExactly(Act.STAGE, Act.SOAK);

        machine.counted(2, 1, 0);
        machine.counted(2, 2, 0);
        machine.soaked(1);
        machine.counted(2, 2, 0);
        assertThat(acts).as("the first soak time no longer counts").containsExactly(Act.STAGE, Act.SOAK, Act.SOAK);

        machine.soaked(2);
        machine.counted(2, 2, 0);
        assertThat(acts).endsWith(Act.PROMOTE);
    }
}
