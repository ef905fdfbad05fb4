package dev.baton.recipes.leader;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaderMetadataTest {
    @Test
    void theValueCanBeReadAgain() {
        LeaderMetadata metadata = new LeaderMetadata(0xfedc_ba98_7654_3210L, "host:1\n#leader=0x1\n");
        assertThat(LeaderMetadata.decode(metadata.encode())).contains(metadata);
        assertThat(new String(new LeaderMetadata(0x1f, "host").encode(), UTF_8)).isEqualTo("#leader=0x1f\nhost");
    }

    /** Data in another format, as written by Curator or an application, must not be taken for a leader's value. */
    @ParameterizedTest
    @ValueSource(
            strings = {"", "10.0.0.7", "#leader=0x1f", "#leader=0x\nhost", "#leader=0xyz\nhost", "x #leader=0x1f\nhost"
            })
    void otherDataAreNoValue(String data) {
        assertThat(LeaderMetadata.decode(data.getBytes(UTF_8))).isEmpty();
        assertThat(LeaderMetadata.decode(null)).isEmpty();
    }
}
