package dev.baton.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.jline.reader.LineReader;
import org.jline.reader.impl.completer.NullCompleter;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShellCommandTest {
    @Test
    void theHistoryIsPrivateAndHasNoPasswords(@TempDir Path dir) throws IOException {
        Path history = dir.resolve("history");
        String lines = "addauth digest bob:secret\nls / --auth digest:bob:secret\nls /\n";
        try (Terminal terminal = new DumbTerminal(
                new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8)), OutputStream.nullOutputStream())) {
            LineReader reader = ShellCommand.reader(terminal, history, NullCompleter.INSTANCE);
            for (int i = 0; i < 3; i++) {
                reader.readLine();
            }
        }
        assertThat(Files.readString(history)).contains("ls /").doesNotContain("secret");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(history)))
                .isEqualTo("rw-------");
    }
}
