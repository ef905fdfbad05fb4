package dev.baton.samples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class FencedStoreTest {
    /** In etcd-io/etcd#10811, a holder that was cut off continued to write. */
    @Test
    void refusesWhoeverHasBeenOvertaken() {
        FencedStore store = new FencedStore();
        store.write(5, "the first holder's");
        store.write(7, "the second holder's");
        store.write(7, "its next");
        assertThatThrownBy(() -> store.write(5, "the first holder's, after a pause"))
                .isInstanceOf(IllegalStateException.class);
        assertThat(store.read()).hasSize(3);
    }

    @Test
    void rejectsALateWriteBetweenTheReadAndTheWriteOfTheNextHolder() {
        FencedStore store = new FencedStore();
        assertThat(store.read(7)).isEmpty();
        assertThatThrownBy(() -> store.write(5, "the first holder's, after a pause"))
                .isInstanceOf(IllegalStateException.class);
    }
}
