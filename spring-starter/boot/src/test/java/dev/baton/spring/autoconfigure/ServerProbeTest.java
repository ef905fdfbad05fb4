package dev.baton.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerProbeTest {
    @ParameterizedTest
    @ValueSource(strings = {",127.0.0.1:1,,/app", "zookeeper://127.0.0.1:1"})
    void probesTheSameServersAsTheClientConnectsTo(String connectString) {
        assertThat(new ServerProbe(Duration.ofSeconds(1)).look(connectString, 3))
                .extracting(ProbeResult::server)
                .containsExactly("127.0.0.1:1");
    }
}
