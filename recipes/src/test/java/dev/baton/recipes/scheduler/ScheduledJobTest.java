package dev.baton.recipes.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScheduledJobTest {
    /** If failing to start a thread threw an exception, the run would never finish and would keep its lock. */
    @Test
    void aThreadThatCannotBeStartedIsNoReasonToThrow() {
        Thread impossible = new Thread("job") {
            @Override
            public void start() {
                throw new OutOfMemoryError("unable to create native thread");
            }
        };
        assertThat(ScheduledJob.isStarted(impossible)).isFalse();
        assertThat(ScheduledJob.isStarted(new Thread(() -> {}, "job"))).isTrue();
    }
}
