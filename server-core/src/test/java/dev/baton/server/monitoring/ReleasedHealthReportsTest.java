package dev.baton.server.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.health.Condition;
import dev.baton.server.health.Presence;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.wire.SideMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Opens the health reports of a released build. If a condition's bit moves, members of two versions misread each other. */
class ReleasedHealthReportsTest {
    private static final Path SAMPLE = Path.of("src/test/resources/released/897a96352/health-reports.txt");

    @Test
    void eachConditionIsReadAndWrittenAsBefore() throws IOException {
        List<String> lines = Files.readAllLines(SAMPLE, StandardCharsets.UTF_8);

        assertThat(lines).isNotEmpty().allSatisfy(line -> {
            String[] fields = line.split("\t", 2);
            Condition condition = Condition.ofLabel(fields[0]);
            assertThat(condition).as(fields[0]).isNotNull();
            var state = new HealthExchange.State(Presence.SERVING, Set.of(condition));

            assertThat(SideMessage.decode(new PeerMessage.Side(HexFormat.of().parseHex(fields[1]))))
                    .isEqualTo(new SideMessage.Health(new TreeMap<>(Map.of(1L, state.encode()))));
            assertThat(HealthExchange.State.decode(state.encode())).isEqualTo(state);
        });
    }
}
