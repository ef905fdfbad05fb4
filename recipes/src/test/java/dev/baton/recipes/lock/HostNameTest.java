package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostNameTest {
    @Test
    void theNameOfTheOperatingSystemIsUsed(@TempDir Path directory) throws Exception {
        Path kernels = directory.resolve("hostname");
        assertThat(LockOwner.readHostName(kernels)).isEmpty();
        Files.writeString(kernels, "by-kernel\n");
        assertThat(LockOwner.readHostName(kernels)).isEqualTo("by-kernel");
    }
}
