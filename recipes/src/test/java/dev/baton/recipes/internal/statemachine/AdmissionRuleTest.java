package dev.baton.recipes.internal.statemachine;

import static dev.baton.recipes.Seeds.SEEDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the state of a lock as seen by its participants and by other clients. */
class AdmissionRuleTest {
    @Test
    void recognizesParticipantsByTheirNames() {
        assertThat(List.of(
                        "_c_0b0e-lock-0000000001",
                        "lock-0000000001",
                        "_c_0b0e-lock--2147483648",
                        "_c_0b0e-__READ__0000000001",
                        "_c_0b0e-__WRIT__0000000001",
                        "0b0e__lock__0000000001",
                        "0b0e__rlock__0000000001"))
                .allMatch(AdmissionRule::isOfLock);
        assertThat(List.of(
                        "_c_0b0e-lease-0000000001",
                        "_c_0b0e-latch-0000000001",
                        "block-0000000001",
                        "0000000017",
                        "ledger",
                        "lock-17"))
                .noneMatch(AdmissionRule::isOfLock);
    }

    /** A sequential znode created by another program may never be deleted, so it must not block the lock. */
    @Test
    void onlyParticipantsOfKnownClientsCount() {
        List<String> participants = List.of(
                "_c_0b0e-lock-0000000001",
                "lock--2147483648",
                "_c_0b0e-latch-0000000001",
                "_c_0b0e-lease-0000000001",
                "_c_0b0e-__WRIT__0000000001",
                "0b0e__rlock__0000000001");
        List<String> all = new ArrayList<>(participants);
        all.addAll(List.of("backup-0000000001", "padlock-0000000001", "0000000017", "1234567890123", "lock-17", "x"));
        assertThat(AdmissionRule.participants(all)).isEqualTo(participants);
    }

    @Test
    void theHolderCountMatchesTheAdmissions() {
        for (long seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            List<String> names = new ArrayList<>();
            for (int i = 1 + random.nextInt(6); i > 0; i--) {
                names.add("_c_%d-%s%010d"
                        .formatted(random.nextInt(9), random.nextInt(3) > 0 ? "__READ__" : "__WRIT__", i * 3));
            }
            List<String> inOrder = QueuePosition.inOrder(names);
            long letIn = inOrder.stream()
                    .filter(name -> (name.contains("__READ__") ? AdmissionRule.READER : AdmissionRule.WRITER)
                                    .decide(QueuePosition.of(name, names))
                            instanceof AdmissionRule.Decision.Admit)
                    .count();
            assertThat(AdmissionRule.holderCount(inOrder))
                    .as("seed %d: %s", seed, inOrder)
                    .isEqualTo((int) letIn);
        }
        assertThat(AdmissionRule.holderCount(List.of())).isZero();
        assertThat(AdmissionRule.holderCount(List.of("_c_1-lock-0000000001", "_c_2-lock-0000000002")))
                .isEqualTo(1);
    }

    @Test
    void anExcerptOfTheQueueLeadsToTheSameDecisionAsAllOfIt() {
        Map<String, AdmissionRule> rules = Map.of(
                "lock-", AdmissionRule.MUTEX, "__READ__", AdmissionRule.READER, "__WRIT__", AdmissionRule.WRITER);
        List<String> labels = List.of("lock-", "__READ__", "__READ__", "__WRIT__");
        for (long seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            List<String> names = IntStream.range(0, 8)
                    .mapToObj(i -> "_c_%d-%s%010d".formatted(i, labels.get(random.nextInt(4)), random.nextInt(20)))
                    .toList();
            ParticipantQueue queue = new ParticipantQueue();
            names.forEach(queue::add);
            for (String own : names) {
                AdmissionRule rule = rules.get(AdmissionRule.labelOf(own));
                assertThat(rule.decide(QueuePosition.of(own, queue.excerptFor(own))))
                        .as("%s in %s", own, names)
                        .isEqualTo(rule.decide(QueuePosition.of(own, names)));
            }
        }
    }

    @Test
    void aWriterThatBecomesAReaderHoldsWithBothNodes() {
        assertThat(AdmissionRule.holderCount(
                        List.of("_c_1-__READ__0000000005", "_c_2-__WRIT__0000000005", "_c_0-__READ__0000000006")))
                .isEqualTo(2);
        assertThat(AdmissionRule.holderCount(
                        List.of("_c_1-__WRIT__0000000005", "_c_2-__READ__0000000005", "_c_0-__READ__0000000006")))
                .isEqualTo(2);
    }
}
