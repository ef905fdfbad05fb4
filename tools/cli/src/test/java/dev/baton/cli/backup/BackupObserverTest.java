package dev.baton.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.cli.CommandException;
import dev.baton.server.options.InvalidOptionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which settings a backup observer rejects before it starts. */
class BackupObserverTest {
    private static final String ENSEMBLE = "server.7=zk7:2888:3888:participant;2181\nversion=0";

    @TempDir
    Path directory;

    @Test
    void doesNotTouchTheFilesOfAnotherServer() throws IOException {
        Path myid = Files.writeString(directory.resolve("myid"), "7");
        refuses(directory);
        assertThat(myid).hasContent("7");

        Path standalone = directory.resolve("standalone");
        Files.createDirectories(standalone.resolve("version-2"));
        refuses(standalone);
    }

    private static void refuses(Path dataDir) {
        assertThatThrownBy(() -> BackupObserver.start(ENSEMBLE, null, dataDir, null))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("belongs to another server");
    }

    @Test
    void needsAnEnsembleAndTheHighestNumber() {
        assertThatThrownBy(() -> BackupObserver.start("", null, directory, null))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("standalone");
        assertThatThrownBy(() -> BackupObserver.start(ENSEMBLE, 7L, directory, null))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("server ID must be higher");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void reportsAWrongSettingOfTheMember() throws IOException {
        Path config =
                Files.writeString(directory.resolve("zoo.cfg"), "dataDir=/elsewhere\nzookeeper.sslQuorum=maybe\n");
        assertThatThrownBy(() -> BackupObserver.start(ENSEMBLE, null, directory.resolve("observer"), config))
                .isInstanceOf(InvalidOptionException.class)
                .hasMessageContaining("sslQuorum")
                .hasMessageContaining("maybe");
    }

    @Test
    void takesOnlyTheMembershipFromTheServer() throws IOException {
        // The wrong setting stops the observer after it has written its configuration.
        Path config = Files.writeString(directory.resolve("zoo.cfg"), "sslQuorum=maybe\n");
        Path dataDir = directory.resolve("observer");
        String answer = "group.1=7\nweight.7=1\ndataLogDir=" + directory.resolve("chosen") + "\n" + ENSEMBLE;
        assertThatThrownBy(() -> BackupObserver.start(answer, null, dataDir, config))
                .isInstanceOf(InvalidOptionException.class);
        assertThat(dataDir.resolve("observer.cfg"))
                .content()
                .contains("group.1=7\n", "weight.7=1\n", "server.7=zk7:")
                .doesNotContain("dataLogDir");
    }

    @ParameterizedTest
    @CsvSource({"7, 254", "254, 510", "1001, 1022"})
    void choosesANumberAboveThoseOfTheMembers(long member, String number) throws IOException {
        Path config = Files.writeString(directory.resolve("zoo.cfg"), "sslQuorum=maybe\n");
        Path dataDir = directory.resolve("observer");
        String ensemble = ENSEMBLE.replace("server.7", "server." + member);
        assertThatThrownBy(() -> BackupObserver.start(ensemble, null, dataDir, config))
                .isInstanceOf(InvalidOptionException.class);
        assertThat(dataDir.resolve("myid")).hasContent(number);
    }
}
