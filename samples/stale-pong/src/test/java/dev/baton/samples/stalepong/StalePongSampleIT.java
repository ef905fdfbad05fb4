package dev.baton.samples.stalepong;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that the program shows the effect that it describes. */
@Timeout(240)
@Tag("extended")
class StalePongSampleIT {
    private static final int ROUNDS_MAX = 3;

    @Test
    void twoOfCuratorsHoldAndNeverTwoOfBatons() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        StalePong.Result result = new StalePong(out).run();
        // Retry if Curator's holders did not overlap. On a loaded host, its connection can break, which warns its
        // holder in time.
        for (int round = 1; round < ROUNDS_MAX && !result.curator().bothHeld(); round++) {
            assertThat(result.baton().bothHeld()).isFalse();
            result = new StalePong(out).run();
        }
        assertThat(result.curator().bothHeld()).isTrue();
        assertThat(result.baton().bothHeld()).isFalse();
        assertThat(result.baton().toldMillis())
                .isLessThanOrEqualTo(result.baton().nextMillis());
        assertThat(bytes.toString(StandardCharsets.UTF_8)).contains("TWO HOLDERS", "gave the lock up after");
    }
}
