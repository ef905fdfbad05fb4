package dev.baton.server.admin.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.baton.server.health.Condition;
import dev.baton.server.health.Limit;
import dev.baton.server.health.Presence;
import dev.baton.server.health.Verdict;
import dev.baton.server.stats.ServerMode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonTest {
    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '\'',
            value = {
                "0, 0.0, 0",
                "-0.0, -0.0, 0",
                "0.25, 0.25, 0.25",
                "6.7e10, 6.7E10, 67000000000",
                "1.5e-7, 1.5E-7, 0.00000015",
                "NaN, \"NaN\", \"NaN\"",
                "-Infinity, \"-Infinity\", \"-Infinity\""
            })
    void aServerKeepsTheTypeOfADecimalAndTheToolPrintsItForAShell(double number, String typed, String plain)
            throws IOException {
        assertThat(text(number, Json.Decimals.TYPED)).isEqualTo(typed);
        assertThat(text(number, Json.Decimals.PLAIN)).isEqualTo(plain);
    }

    @Test
    void theToolReadsWhatAServerHasWritten() throws IOException {
        List<Condition> conditions = List.of(Condition.DISK_LOW, Condition.at(Limit.values()[0]));
        MemberSummary summary = new MemberSummary(
                1,
                Long.MAX_VALUE - 1,
                new MemberReport(ServerMode.READ_ONLY, "3.9.5", 1L << 60 | 1, 3L, conditions, false, null, "é\n", null),
                null,
                2181,
                -1,
                "",
                "",
                0,
                List.of(new Verdict.Finding(Verdict.Level.WARNING, "Low.", "", Condition.DISK_LOW)),
                2L,
                List.of(new Members.Row(
                        2L, "zk2:2888", true, true, Presence.JOINING, null, null, null, null, 5L, null, null, null)));
        String text = text(Fields.of(summary), Json.Decimals.TYPED);

        assertThat(text).contains("\"secure_client_port\":-1", "\"mode\":\"read-only\"", "\"disk-low\"");
        assertThat(Fields.to(MemberSummary.class, read(text))).isEqualTo(summary);
    }

    @Test
    void aNewerServerMayAddFieldsAndConditions() throws IOException {
        MemberReport report = Fields.to(MemberReport.class, read("""
                {"mode": "leader", "zxid": 1, "catching_up": false, "conditions": ["later", "disk-low"], "later": {}}
                """));

        assertThat(report.conditions()).containsExactly(Condition.DISK_LOW);
        assertThat(report.version()).isNull();
    }

    @Test
    void anAnswerOfSomeOtherProgramIsRefusedByTheNameOfTheField() {
        for (String text : List.of("{\"from\": 1, \"millis\": 2}", "{\"from\": 1, \"leader\": \"x\", \"millis\": 2}")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Fields.to(LeaderMove.class, read(text)))
                    .withMessageContaining("leader");
        }
    }

    private static Map<String, @Nullable Object> read(String text) throws IOException {
        return Json.readObject(new ByteArrayInputStream(text.getBytes(UTF_8)));
    }

    private static String text(Object value, Json.Decimals decimals) throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = Json.FACTORY.createGenerator(text)) {
            Json.write(out, value, decimals);
        }
        return text.toString();
    }
}
