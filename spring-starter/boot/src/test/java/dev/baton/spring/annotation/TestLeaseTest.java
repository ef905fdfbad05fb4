package dev.baton.spring.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.recipes.LockLostException;
import org.junit.jupiter.api.Test;

class TestLeaseTest {
    @Test
    void providesTheCurrentLeaseUntilItIsClosed() {
        try (TestLease outer = TestLease.open(42)) {
            try (TestLease inner = TestLease.open(43)) {
                assertThat(CurrentLease.get()).isSameAs(inner);
                assertThatThrownBy(outer::close).hasMessageContaining("close nested leases first");
            }
            assertThat(CurrentLease.fencingToken()).isEqualTo(42);
        }

        assertThatThrownBy(CurrentLease::get).hasMessageContaining("TestLease.open");
    }

    @Test
    void canBeLost() {
        try (TestLease lease = TestLease.open(42)) {
            CurrentLease.get().requireHeld();

            lease.lose();

            assertThat(lease.isHeld()).isFalse();
            assertThat(lease.remainingLease()).isZero();
            assertThatThrownBy(CurrentLease.get()::requireHeld).isInstanceOf(LockLostException.class);
        }
    }
}
