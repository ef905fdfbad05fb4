package dev.baton.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.cli.CommandException;
import java.time.ZonedDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MomentTest {
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-12-20T14:00+01:00[Europe/Berlin]");

    @ParameterizedTest
    @CsvSource({
        "5m, 2026-12-20T12:55:00Z",
        "1h30m, 2026-12-20T11:30:00Z",
        "1.5d, 2026-12-19T01:00:00Z",
        "500ms, 2026-12-20T12:59:59.500Z",
        "now, 2026-12-20T13:00:00Z",
        "9:05, 2026-12-20T08:05:00Z",
        "12:30:59, 2026-12-20T11:30:59Z",
        "2026-07-01, 2026-06-30T22:00:00Z",
        "2026-07-01 12:30, 2026-07-01T10:30:00Z",
        "2026-12-01T12:30, 2026-12-01T11:30:00Z",
        "2026-12-01 12:30Z, 2026-12-01T12:30:00Z",
        "2026-12-01T12:30-05:00, 2026-12-01T17:30:00Z",
        "0x1c, 0x1c"
    })
    void parses(String text, String expected) {
        assertThat(Moment.parse(text, NOW)).hasToString(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "5, Cannot parse time '5'",
        "5m3, Cannot parse time",
        "'', Cannot parse time",
        "25:00, Cannot parse time",
        "2026-10-25 02:30, occurs twice in Europe/Berlin",
        "2026-03-29 02:30, does not exist in Europe/Berlin"
    })
    void rejects(String text, String message) {
        assertThatThrownBy(() -> Moment.parse(text, NOW))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining(message);
    }
}
