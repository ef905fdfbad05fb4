package dev.baton.cli.main;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.error.Applied;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.ErrorContext;
import org.junit.jupiter.api.Test;

class FailuresTest {
    /** With slow disks, 'baton member replace' failed although the ensemble then had the new member. */
    @Test
    void aChangeWithoutReplyMayHaveHappened() {
        assertThat(messageOfLate("reconfig", Applied.UNKNOWN))
                .startsWith("reconfig: no reply before the timeout")
                .endsWith(" The change may still be applied, so check before you retry.");
        assertThat(messageOfLate("getData", Applied.NO)).doesNotContain("change");
    }

    private static String messageOfLate(String operation, Applied applied) {
        return Failures.messageOf(
                new DeadlineExceededException(new ErrorContext(operation, null, 1), applied, true, "CONNECTED"));
    }
}
