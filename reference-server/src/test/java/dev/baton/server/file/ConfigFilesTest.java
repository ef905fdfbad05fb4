package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the files have the format of Apache ZooKeeper. */
class ConfigFilesTest {
    private static final EnsembleConfig FIRST = EnsembleConfig.parse("""
            server.2=b:1:2:participant;0.0.0.0:3
            server.10=c:1:2:observer;0.0.0.0:3
            version=100000000""");
    private static final EnsembleConfig SECOND = FIRST.withVersion(0x10000002aL);

    @TempDir
    Path dir;

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(dir)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void theMainFilePointsToTheConfigurationInForceAndKeepsTheRest() throws IOException {
        Path main = Files.writeString(dir.resolve("zoo.cfg"), """
                # ours
                tickTime=500
                clientPort=3
                server.2=b:1:2
                zookeeper.server.10=c:1:2:observer
                group.1=2
                weight.2=1
                peerType=participant
                dataDir=/data
                """);
        ConfigFiles files = new ConfigFiles(main, dir.resolve("data"));
        files.activate(FIRST, FIRST.member(2));
        Path dynamic = dir.resolve("zoo.cfg.dynamic.100000000");
        assertThat(main).hasContent("# ours\ntickTime=500\ndataDir=/data\ndynamicConfigFile=" + dynamic);
        assertThat(dir.resolve("zoo.cfg.bak")).content().contains("server.2=b:1:2", "clientPort=3");
        assertThat(dynamic).hasContent("server.10=c:1:2:observer;0.0.0.0:3\nserver.2=b:1:2:participant;0.0.0.0:3");
        assertThat(ConfigFiles.versionOf(dynamic)).isEqualTo(0x100000000L);
    }

    @Test
    void whatIsProposedStandsBesideUntilItIsInForceOrWithdrawn() throws IOException {
        ConfigFiles files = new ConfigFiles(null, dir);
        assertThat(files.newest()).isNull();
        assertThat(files.next()).isNull();
        files.activate(FIRST, FIRST.member(2));
        files.propose(SECOND);
        assertThat(files.newest()).isEqualTo(FIRST);
        assertThat(files.next()).isEqualTo(SECOND);
        assertThat(names()).containsExactly("zoo.cfg.dynamic.100000000", "zoo.cfg.dynamic.next");
        files.activate(SECOND, SECOND.member(2));
        assertThat(files.newest()).isEqualTo(SECOND);
        assertThat(files.next()).isNull();
        files.propose(SECOND.withVersion(0x200000001L));
        files.withdraw();
        assertThat(names()).containsExactly("zoo.cfg.dynamic.100000000", "zoo.cfg.dynamic.10000002a");
    }

    /** Activating a configuration does not delete a later proposal. */
    @Test
    void aLaterProposalStays() throws IOException {
        ConfigFiles files = new ConfigFiles(null, dir);
        files.propose(SECOND);
        files.activate(FIRST, FIRST.member(2));
        assertThat(files.next()).isEqualTo(SECOND);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aMainFileWithPasswordsDoesNotBecomeReadableForOthers() throws IOException {
        Path main = Files.writeString(dir.resolve("zoo.cfg"), "ssl.keyStore.password=secret\n");
        Files.setPosixFilePermissions(main, PosixFilePermissions.fromString("r--------"));
        Files.writeString(dir.resolve("zoo.cfg.tmp"), "left over from a crash");
        ConfigFiles files = new ConfigFiles(main, dir);
        files.activate(FIRST, FIRST.member(2));
        files.activate(SECOND, SECOND.member(2));
        for (Path file : List.of(main, dir.resolve("zoo.cfg.bak"))) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("r--------");
        }
    }

    @Test
    void anOptionOnSeveralLinesIsKeptOrRemovedAsAWhole() throws IOException {
        Path main = Files.writeString(dir.resolve("zoo.cfg"), """
                ssl.keyStore.location=/keys/\\
                    server.p12
                sslQuorum=true
                server.2=b:\\
                    1:2
                tickTime=500\\
                """);
        new ConfigFiles(main, dir).activate(FIRST, FIRST.member(2));
        assertThat(ConfigText.entries(main))
                .extracting(entry -> entry.key() + "=" + entry.value())
                .containsExactly(
                        "ssl.keyStore.location=/keys/server.p12",
                        "sslQuorum=true",
                        "tickTime=500",
                        "dynamicConfigFile=" + dir.resolve("zoo.cfg.dynamic.100000000"));
    }

    @ParameterizedTest
    @CsvSource({"ISO-8859-1, false", "UTF-8, true", "UTF-16LE, true", "UTF-16BE, true"})
    void theMainFileKeepsItsOtherBytes(Charset charset, boolean marked) throws IOException {
        String mark = marked ? "\uFEFF" : "";
        String others = "# René\r\n\r\ntickTime=500 \r\n";
        byte[] before = (mark + "server.2=b:\\\r\n  1:2\r\n" + others).getBytes(charset);
        Path main = Files.write(dir.resolve("zoo.cfg"), before);

        new ConfigFiles(main, dir).activate(FIRST, FIRST.member(2));

        String pointer = "dynamicConfigFile=" + dir.resolve("zoo.cfg.dynamic.100000000") + "\r\n";
        assertThat(main).hasBinaryContent((mark + others + pointer).getBytes(charset));
        assertThat(dir.resolve("zoo.cfg.bak")).hasBinaryContent(before);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"tickTime=500", "tickTime=500\\", "tickTime=500\\\r", "tickTime=500\\\r\n", "tickTime=500\n#"})
    void theReferenceDoesNotBecomePartOfTheLastLine(String text) throws IOException {
        Path main = Files.writeString(dir.resolve("zoo.cfg"), text);

        new ConfigFiles(main, dir).activate(FIRST, FIRST.member(2));

        assertThat(ConfigText.entries(main))
                .extracting(ConfigText.Entry::value)
                .containsExactly("500", dir.resolve("zoo.cfg.dynamic.100000000").toString());
    }

    /** An option that stayed would contradict the entry after the port has moved, and the member would not start. */
    @Test
    void theMainFileKeepsItsTlsPortUntilTheEntryHasOne() throws IOException {
        Path main = Files.writeString(dir.resolve("zoo.cfg"), "secureClientPort=4\nsecureClientPortAddress=b\n");
        ConfigFiles files = new ConfigFiles(main, dir);
        files.activate(FIRST, FIRST.member(2));
        assertThat(main).content().contains("secureClientPort=4", "secureClientPortAddress=b");
        files.activate(SECOND, EnsembleMember.parse(2, "b:1:2;3;5"));
        assertThat(main).content().doesNotContain("secureClientPort");
    }
}
