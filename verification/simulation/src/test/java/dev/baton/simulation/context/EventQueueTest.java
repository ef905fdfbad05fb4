package dev.baton.simulation.context;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class EventQueueTest {
    private final EventQueue events = new EventQueue();

    @Test
    void eventsThatLetNoTimePassEndTheRun() {
        repeat(0);
        assertThatThrownBy(() -> runUntil(1)).isInstanceOf(ViolationError.class).hasMessageContaining("no time passes");
    }

    @Test
    void anyNumberOfEventsMayRunWhileTimePasses() {
        repeat(1);
        runUntil(300_000);
        assertThat(events.steps()).isEqualTo(300_000);
    }

    private void repeat(long nanos) {
        events.after(nanos, () -> repeat(nanos));
    }

    private void runUntil(long time) {
        boolean more = true;
        while (more) {
            more = events.step(time);
        }
    }
}
