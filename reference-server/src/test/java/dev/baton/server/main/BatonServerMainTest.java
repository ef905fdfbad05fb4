package dev.baton.server.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.mockito.Mockito.mock;

import dev.baton.server.BatonServer;
import dev.baton.server.TestServers;
import dev.baton.server.file.FileOpener;
import dev.baton.server.file.FileStorage;
import dev.baton.server.file.FileStorageOptions;
import dev.baton.server.storage.StorageException;
import dev.baton.server.storage.StorageListener;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Checks exit codes and output. */
class BatonServerMainTest {
    @TempDir
    Path dir;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... args) {
        return new CommandLine(new BatonServerMain())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(args);
    }

    @Test
    void helpAndVersion() {
        assertThat(run("-h")).isZero();
        assertThat(out.toString())
                .contains("Usage: baton-server")
                .contains("--print-config")
                .containsPattern("2 +invalid");
        assertThat(run("--version")).isZero();
        assertThat(out.toString()).contains("baton-server dev");
    }

    @Test
    void withoutAFileTheServerListensOnLoopback() throws IOException {
        assertThat(run("--print-config")).isZero();
        assertThat(out.toString()).contains("clientPortAddress=127.0.0.1");
        assertThat(err.toString()).contains("-Dzookeeper.clientPortAddress=0.0.0.0");

        out.getBuffer().setLength(0);
        assertThat(run(
                        "--print-config",
                        Files.writeString(dir.resolve("zoo.cfg"), "tickTime=2000")
                                .toString()))
                .isZero();
        assertThat(out.toString()).doesNotContain("clientPortAddress=127");
    }

    @Test
    void printsTheEffectiveConfiguration() throws IOException {
        Path file = Files.writeString(dir.resolve("zoo.cfg"), "tickTime=1234\nfoo=1\n");

        assertThat(run("--print-config", file.toString())).isZero();
        assertThat(out.toString()).contains("tickTime=1234\n").contains("clientPort=2181\n");
        assertThat(err.toString()).contains("# Option foo is not known.");
        assertThat(run("--strict", "--print-config", file.toString())).isEqualTo(2);
    }

    @Test
    void theStrictCheckNamesAMissingProviderAndJaasSection() throws IOException {
        Path file = Files.writeString(
                dir.resolve("zoo.cfg"),
                "authProvider.1=a.Provider\nauthProvider.2=org.apache.zookeeper.server.auth.SASLAuthenticationProvider\n");

        assertThat(run("--strict", "--print-config", file.toString())).isZero();
        assertThat(err.toString()).contains("a.Provider is not on the class path", "no client can log in");
    }

    @Test
    void aWrongConfigurationOrCommandLineExitsWithTwo() throws IOException {
        Path file = Files.writeString(dir.resolve("zoo.cfg"), "clientPort=x\n");

        assertThat(run(file.toString())).isEqualTo(2);
        assertThat(err.toString()).contains("Option clientPort: value 'x' is invalid.");
        assertThat(run("--no-such-option")).isEqualTo(2);
        assertThat(run(dir.resolve("none.cfg").toString())).isEqualTo(2);
    }

    /** The JVM exits with 3 when it runs out of memory, and systemd must restart the server in that case. */
    @Test
    void systemdStartsTheServerAgainExceptForWrongConfigurationOrData() throws IOException {
        assertThat(Path.of("../tools/distribution/src/files/systemd/baton.service"))
                .content()
                .contains("\nRestart=always\n", "\nRestartPreventExitStatus=2 4\n");
    }

    /** A full disk must not cause exit code 4, since systemd does not restart a server that exits with it. */
    @Test
    void aStartOnAFullDiskExitsWithOne() {
        assertThat(BatonServerMain.exitCodeOf(failureToStart(0, false))).isEqualTo(1);
        assertThat(BatonServerMain.exitCodeOf(failureToStart(Long.MAX_VALUE, true)))
                .isEqualTo(4);
        assertThat(BatonServerMain.exitCodeOf(new StorageException("The log is damaged")))
                .isEqualTo(4);
    }

    @Test
    void aDiskWithFreeSpaceThatCreatesNoFileMayBeFailing() {
        StorageException failure = failureToStart(Long.MAX_VALUE, false);

        assertThat(failure.getMessage()).contains("kernel log", "inodes").doesNotContain("Free up");
        assertThat(BatonServerMain.exitCodeOf(failure)).isEqualTo(1);
    }

    /** Returns how the storage fails on a disk that has this much space and refuses writes. */
    private StorageException failureToStart(long freeBytes, boolean createsFiles) {
        FileOpener disk = new FileOpener() {
            @Override
            public FileChannel open(Path path, OpenOption... options) throws IOException {
                throw new FileSystemException(path.toString(), null, "Fehler");
            }

            @Override
            public long freeBytes(Path directory) {
                return freeBytes;
            }

            @Override
            public boolean canCreateFileIn(Path directory) {
                return createsFiles;
            }
        };
        FileStorage storage = new FileStorage(FileStorageOptions.in(dir), mock(StorageListener.class), disk);
        return catchThrowableOfType(StorageException.class, storage::recover);
    }

    @Test
    void unusableDataExitsWithFourAndAnOccupiedPortWithOne() throws IOException {
        try (BatonServer server = TestServers.start(dir.resolve("taken"))) {
            Path sameDir = Files.writeString(
                    dir.resolve("dir.cfg"),
                    "clientPort=0\ndataDir=" + server.options().dataDir() + "\n");
            assertThat(run(sameDir.toString())).isEqualTo(4);

            Path samePort = Files.writeString(
                    dir.resolve("port.cfg"),
                    "clientPortAddress=127.0.0.1\nclientPort=" + server.clientPort() + "\ndataDir="
                            + dir.resolve("other") + "\n");
            assertThat(run(samePort.toString())).isEqualTo(1);
        }
    }

    /**
     * The main thread must wait until the failure is handled, or it could exit with 0 before another thread exits with
     * 1.
     */
    @Test
    void theMainThreadWaitsUntilTheReasonIsHandled() throws InterruptedException {
        CountDownLatch returned = new CountDownLatch(1);
        List<Boolean> early = new CopyOnWriteArrayList<>();
        BatonServer server = TestServers.start(dir);
        Thread main = new Thread(() -> {
            BatonServerMain.awaitEnd(server, reason -> early.add(passes(returned)));
            returned.countDown();
        });
        main.start();
        while (main.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
        server.kill();
        main.join();
        assertThat(early).containsExactly(false);
    }

    private static boolean passes(CountDownLatch latch) {
        try {
            return latch.await(200, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
