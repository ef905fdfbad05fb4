package dev.baton.wire.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalHostTest {
    @Test
    void eachOperatingSystemProvidesTheName(@TempDir Path dir) throws IOException {
        Path file = dir.resolve("hostname");
        assertThat(LocalHost.read(file, null, "/no/such/command")).isEqualTo("unknown-host");
        assertThat(LocalHost.read(file, null, "uname")).isIn("Linux", "Darwin");
        assertThat(LocalHost.read(file, "DESKTOP-1", "uname")).isEqualTo("DESKTOP-1");
        Files.writeString(file, "zk1\n");
        assertThat(LocalHost.read(file, "DESKTOP-1", "uname")).isEqualTo("zk1");
    }
}
