package dev.baton.cli.main;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.error.Applied;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.ErrorContext;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

class FailuresTest {
    /** With slow disks, 'baton member replace' can time out although the new member has been added. */
    @Test
    void aChangeWithoutReplyMayHaveHappened() {
        assertThat(messageOfLate("reconfig", Applied.UNKNOWN))
                .startsWith("reconfig: no reply before the timeout")
                .endsWith(" The change may still be applied, so check before you retry.");
        assertThat(messageOfLate("getData", Applied.NO)).doesNotContain("change");
    }

    /** A worker thread wraps the error, and so does a try-with-resources statement that sees it twice. */
    @Test
    void aWrappedLackOfMemoryNamesTheRemedy() {
        Throwable wrapped = new IllegalStateException(new ExecutionException(new OutOfMemoryError("Java heap space")));
        assertThat(Failures.messageOf(Failures.reasonOf(wrapped))).contains("Java heap space", "BATON_JAVA_OPTS");
    }

    private static String messageOfLate(String operation, Applied applied) {
        return Failures.messageOf(
                new DeadlineExceededException(new ErrorContext(operation, null, 1), applied, true, "CONNECTED"));
    }
}
