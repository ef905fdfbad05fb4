package dev.baton.recipes.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link RendezvousHash} chooses the part of a large service that one client uses. */
class SubsetTest {
    /** The number of membership changes. {@code -Dbaton.full=true} raises it to 400. */
    private static final int CHANGES = Boolean.getBoolean("baton.full") ? 400 : 100;

    private static Set<String> subset(List<String> ids, String client, int size) {
        return RendezvousHash.closest(client, ids, size);
    }

    /** Random instances join and leave. Each change replaces at most one instance of a subset. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void aChangeReplacesAtMostOneInstance(long seed) {
        Random random = new Random(seed);
        Set<String> ids = new HashSet<>();
        for (int step = 0; step < CHANGES; step++) {
            List<String> before = List.copyOf(ids);
            String id = "i" + random.nextInt(60);
            boolean joins = ids.add(id);
            if (!joins) {
                ids.remove(id);
            }
            List<String> after = List.copyOf(ids);
            for (int client = 0; client < 5; client++) {
                Set<String> former = subset(before, "c" + client, 7);
                Set<String> now = subset(after, "c" + client, 7);
                assertThat(now).hasSize(Math.min(7, ids.size()));
                Set<String> lost = new HashSet<>(former);
                lost.removeAll(now);
                Set<String> gained = new HashSet<>(now);
                gained.removeAll(former);
                assertThat(lost).hasSizeLessThanOrEqualTo(1);
                assertThat(joins ? gained : lost).isSubsetOf(id);
                assertThat(former.contains(id) || now.contains(id) || now.equals(former))
                        .isTrue();
            }
        }
    }

    /**
     * 1,000 clients each use 20 of 100 instances, so each instance has about 200 clients. The test allows five standard
     * deviations.
     */
    @Test
    @Tag("extended")
    void theSubsetsOfManyClientsUseAllInstancesEqually() {
        Random random = new Random(7);
        List<IntFunction<String>> names = List.of(
                i -> "i" + i,
                i -> "10.0.0." + i + ":8080",
                i -> new UUID(random.nextLong(), random.nextLong()).toString());
        for (IntFunction<String> instanceName : names) {
            List<String> ids = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                ids.add(instanceName.apply(i));
            }
            List<String> services = List.copyOf(ids);
            for (IntFunction<String> clientName : names) {
                Map<String, Integer> uses = new HashMap<>();
                for (int client = 0; client < 1_000; client++) {
                    subset(services, clientName.apply(client), 20).forEach(id -> uses.merge(id, 1, Integer::sum));
                }
                assertThat(uses).hasSize(100);
                assertThat(uses.values()).allMatch(count -> Math.abs(count - 200) <= 63, "about 200");
            }
        }
    }
}
