package dev.baton.recipes.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MassExpiryGuardTest {
    private static final long SECOND = 1_000_000_000L;
    private final MassExpiryGuard guard = new MassExpiryGuard(0.5, 30 * SECOND, 300 * SECOND);

    private static List<ServiceInstance> instances(int count) {
        List<ServiceInstance> instances = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            instances.add(ServiceInstance.of("s", "i" + i, "h" + i, 80));
        }
        return instances;
    }

    @Test
    void aFewInstancesThatVanishAreRemovedAtOnce() {
        List<ServiceInstance> ten = instances(10);
        guard.update(ten, Set.of(), 0);
        guard.update(ten.subList(0, 6), Set.of(), SECOND);
        assertThat(guard.all()).hasSize(6);
        assertThat(guard.suspectIds()).isEmpty();
    }

    @Test
    void manyInstancesThatVanishTogetherBecomeSuspects() {
        List<ServiceInstance> ten = instances(10);
        guard.update(ten, Set.of(), 0);
        // Instances vanish in three steps within the window, as their sessions expire.
        guard.update(ten.subList(0, 7), Set.of(), SECOND);
        guard.update(ten.subList(0, 5), Set.of(), 10 * SECOND);
        assertThat(guard.all()).hasSize(5);
        guard.update(ten.subList(0, 4), Set.of(), 20 * SECOND);
        assertThat(guard.all()).hasSize(10);
        assertThat(guard.suspectIds()).containsExactly("i4", "i5", "i6", "i7", "i8", "i9");
        assertThat(guard.nextExpiryNanos(20 * SECOND)).isEqualTo(281 * SECOND);

        guard.update(ten.subList(0, 8), Set.of(), 40 * SECOND);
        assertThat(guard.suspectIds()).containsExactly("i8", "i9");
        assertThat(guard.expire(301 * SECOND)).isTrue();
        assertThat(guard.all()).hasSize(8);
        assertThat(guard.nextExpiryNanos(301 * SECOND)).isEqualTo(-1);
    }

    @Test
    void instancesThatVanishOneByOneDoNotBecomeSuspects() {
        List<ServiceInstance> ten = instances(10);
        for (int left = 10; left >= 0; left--) {
            guard.update(ten.subList(0, left), Set.of(), (10 - left) * 31 * SECOND);
        }
        assertThat(guard.all()).isEmpty();
    }

    @Test
    void drainingInstancesDoNotBecomeSuspects() {
        List<ServiceInstance> ten = new ArrayList<>(instances(10));
        ten.replaceAll(instance -> instance.withState(InstanceState.DRAINING));
        guard.update(ten, Set.of(), 0);
        guard.update(List.of(), Set.of(), SECOND);
        assertThat(guard.all()).isEmpty();
    }

    /**
     * Closing an instance must not be mistaken for a mass expiry, which would bring back instances that vanished
     * earlier and were already removed.
     */
    @Test
    void aClosedInstanceDoesNotTurnRemovedOnesIntoSuspects() {
        List<ServiceInstance> six = instances(6);
        guard.update(six, Set.of(), 0);
        guard.update(six.subList(0, 3), Set.of(), SECOND);
        assertThat(guard.all()).hasSize(3);
        guard.update(six.subList(0, 2), Set.of("i2"), 2 * SECOND);
        assertThat(guard.all()).hasSize(2);
    }

    /** Closing three of five instances is not a mass expiry, but losing them is. */
    @Test
    void closedInstancesDoNotBecomeSuspectsButVanishedOnesDo() {
        List<ServiceInstance> five = instances(5);
        guard.update(five, Set.of(), 0);
        guard.update(five.subList(0, 2), Set.of("i2", "i3", "i4"), SECOND);
        assertThat(guard.all()).hasSize(2);
        guard.update(five, Set.of(), 2 * SECOND);
        guard.update(five.subList(0, 1), Set.of("i4"), 3 * SECOND);
        assertThat(guard.suspectIds()).containsExactly("i1", "i2", "i3");
    }

    @Test
    void twoInstancesDoNotBecomeSuspects() {
        guard.update(instances(2), Set.of(), 0);
        guard.update(List.of(), Set.of(), SECOND);
        assertThat(guard.all()).isEmpty();
    }
}
