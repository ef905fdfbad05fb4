package dev.baton.recipes.internal.queue.layout;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FailureTest {
    @Test
    void aMessageCannotPassForTheDetails() {
        Failure failure = Failure.of(new IllegalStateException("bad\n\f1 forged\n  at nowhere"))
                .since(7);

        assertThat(Failure.decode(failure.encode())).isEqualTo(failure);
    }

    @Test
    void theLargestFailureIsStoredWhole() {
        Throwable error = null;
        for (int i = 0; i < 50; i++) {
            error = new IllegalStateException("注".repeat(10_000), error);
        }

        assertThat(Failure.of(error).since(Long.MAX_VALUE).encode().getBytes(UTF_8).length)
                .isLessThanOrEqualTo(Failure.BYTES_MAX);
    }

    @Test
    void theErrorSurvivesWhereverTheDetailsAreCutOff() {
        String text = new Failure("boom", 1_799_161_955_934L, "host:1", "  at Shop.close").encode();
        for (int length = "boom\n\f".length(); length <= text.length(); length++) {
            assertThat(Failure.decode(text.substring(0, length)).error()).isEqualTo("boom");
        }
    }

    @Test
    void theErrorOfAnEarlierReleaseHasNoDetails() {
        assertThat(Failure.decode("first line\nsecond")).isEqualTo(new Failure("first line\nsecond", 0, "", ""));
    }
}
