package dev.baton.bindings.jdbc.internal.databases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DatabaseLocksTest {
    /** With another key, instances of two releases would not fence each other during an upgrade. */
    @Test
    void theKeyIsTheStartOfThePathsSha256() {
        assertThat(DatabaseLocks.keyOf("/locks/stock")).isEqualTo(0x1d72f0e8d42e6854L);
    }
}
