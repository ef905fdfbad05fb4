package dev.baton.recipes.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class JobAttemptTest {
    /** Failing to start a thread must not throw an exception, or the run would never finish and would keep its lock. */
    @Test
    void aThreadThatCannotBeStartedIsNoReasonToThrow() {
        Thread impossible = new Thread("job") {
            @Override
            public void start() {
                throw new OutOfMemoryError("unable to create native thread");
            }
        };
        assertThat(JobAttempt.isStarted(impossible)).isFalse();
        assertThat(JobAttempt.isStarted(new Thread(() -> {}, "job"))).isTrue();
    }
}
