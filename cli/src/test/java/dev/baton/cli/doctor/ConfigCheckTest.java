package dev.baton.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigCheckTest {
    @TempDir
    Path dir;

    private List<String> errorsOf(String... lines) throws IOException {
        Path file = dir.resolve("zoo.cfg");
        Files.writeString(file, "dataDir=" + dir + "\n" + String.join("\n", lines));
        return new ConfigCheck(file)
                .findings().stream()
                        .filter(finding -> finding.level() == Finding.Level.ERROR)
                        .map(finding -> finding.check() + ": " + finding.detail())
                        .toList();
    }

    @Test
    void aCorrectFileHasNoError() throws IOException {
        Files.writeString(dir.resolve("myid"), "1\n");
        assertThat(errorsOf("server.1=127.0.0.1:1:2", "server.2=127.0.0.1:3:4", "server.3=127.0.0.1:5:6"))
                .isEmpty();
    }

    @Test
    void triesEachAddressOfAMember() throws IOException {
        Files.writeString(dir.resolve("myid"), "1\n");
        assertThat(errorsOf(
                        "multiAddress.enabled=true", "server.1=127.0.0.1:1:2|127.0.0.1:3:4", "server.2=127.0.0.1:5:6"))
                .isEmpty();
        assertThat(new ConfigCheck(dir.resolve("zoo.cfg")).findings())
                .anyMatch(finding -> finding.detail().startsWith("127.0.0.1:2 does not answer"))
                .anyMatch(finding -> finding.detail().startsWith("127.0.0.1:4 does not answer"));
    }

    /** The server reads such files, too. */
    @Test
    void aByteOrderMarkAndAnotherEncodingAreNoErrors() throws IOException {
        Files.writeString(dir.resolve("myid"), "\uFEFF1\r\n");
        Path file = dir.resolve("zoo.cfg");
        Files.writeString(file, "\uFEFFdataDir=" + dir + "\n#");
        Files.write(file, new byte[] {(byte) 0xE4, '\n'}, StandardOpenOption.APPEND);
        Files.writeString(file, "server.1=127.0.0.1:1:2\n", StandardOpenOption.APPEND);
        assertThat(new ConfigCheck(file).findings())
                .noneMatch(finding -> finding.level() == Finding.Level.ERROR)
                .anyMatch(finding -> finding.detail().equals("This is member 1."));
    }

    @Test
    void aNumberWithoutALineIsAnError() throws IOException {
        Files.writeString(dir.resolve("myid"), "9");
        assertThat(errorsOf("server.1=127.0.0.1:1:2"))
                .singleElement()
                .asString()
                .contains("contains '9'");
    }

    @Test
    void aRepeatedEntryIsAnError() throws IOException {
        Files.writeString(dir.resolve("myid"), "1");
        assertThat(errorsOf("server.1=127.0.0.1:1:2", "server.1=127.0.0.1:3:4"))
                .containsExactly("file: server.1 is there again on line 3 of " + dir.resolve("zoo.cfg") + ".");
    }

    @Test
    void twoMembersWithOneAddressAreAnError() throws IOException {
        Files.writeString(dir.resolve("myid"), "1");
        assertThat(errorsOf("server.1=127.0.0.1:1:2", "server.2=127.0.0.1:1:4"))
                .singleElement()
                .asString()
                .contains("Member 2 has an address of another member");
    }

    @Test
    void numbersThatTheServerRefusesAreAnError() throws IOException {
        Files.writeString(dir.resolve("myid"), "1");
        assertThat(errorsOf("server.1=127.0.0.1:1:2", "server.257=127.0.0.1:3:4"))
                .singleElement()
                .asString()
                .contains("server.1 and server.257: the numbers have the same last byte");
    }

    @Test
    void aWrongLineAndAMissingDirectoryAreErrors() throws IOException {
        Path missing = dir.resolve("missing");
        assertThat(errorsOf("server.1=nonsense", "dataLogDir=" + missing))
                .anyMatch(error -> error.contains("is no member"))
                .anyMatch(error -> error.contains(missing + " does not exist"));
    }

    @Test
    void aMissingFileIsAnError() {
        assertThat(new ConfigCheck(dir.resolve("none")).findings())
                .singleElement()
                .extracting(Finding::level)
                .isEqualTo(Finding.Level.ERROR);
    }
}
