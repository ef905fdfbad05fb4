package dev.baton.testing.containers;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Extended, because loading {@link DockerEngine} looks for an engine, which can take minutes. */
@Tag("extended")
class DockerEngineTest {
    @ParameterizedTest
    @CsvSource({
        "1.20.4, true",
        "1.21.3, true",
        "1.21.4, false",
        "2.0.1, true",
        "2.0.2, false",
        "2.0.10, false",
        ", false"
    })
    void aVersionThatDocker29RefusesIsNamedAsTheCause(String version, boolean refused) {
        assertThat(DockerEngine.describeNoEngine(version).contains("upgrade to Testcontainers"))
                .isEqualTo(refused);
    }
}
