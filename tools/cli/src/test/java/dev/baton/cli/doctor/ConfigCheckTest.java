package dev.baton.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.baton.server.BatonServer;
import dev.baton.server.config.ConfigLoader;
import dev.baton.server.statemachine.MemoryBudget.Demand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigCheckTest {
    @TempDir
    Path dir;

    private List<Finding> findingsOf(Path file) {
        return new ConfigCheck(file, new ServerProcess(dir, Map.of(), 0)).findings(true);
    }

    private List<String> errorsOf(String... lines) throws IOException {
        Path file = dir.resolve("zoo.cfg");
        Files.writeString(file, "dataDir=" + dir + "\n" + String.join("\n", lines));
        return findingsOf(file).stream()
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

    @ParameterizedTest
    @CsvSource({"'', OK", "autopurge.purgeInterval=1, OK", "autopurge.purgeInterval=0, WARN"})
    void warnsOnlyIfOldFilesAreNeverDeleted(String option, Finding.Level level) throws IOException {
        Path file = Files.writeString(dir.resolve("zoo.cfg"), "dataDir=" + dir + "\n" + option);

        assertThat(findingsOf(file))
                .filteredOn(finding -> finding.check().equals("purge"))
                .extracting(Finding::level)
                .containsExactly(level);
    }

    @Test
    void namesTheHeapThatTheDataNeeds() throws IOException {
        Demand demand = new Demand(123 << 20, 0, 0, 0);
        Map<String, Finding.Level> levels = Map.of(
                "ZK_SERVER_HEAP=200", Finding.Level.ERROR,
                "JVMFLAGS='-Xmx1g -Xmx256m'", Finding.Level.WARN,
                "# -Xmx1g", Finding.Level.WARN,
                "SERVER_JVMFLAGS=-Xmx1G # not -Xmx64m", Finding.Level.OK);
        for (Map.Entry<String, Finding.Level> expected : levels.entrySet()) {
            Files.writeString(dir.resolve("java.env"), expected.getKey());
            long heapBytes = new ServerProcess(dir, Map.of(), 0).heapBytes(dir.resolve("zoo.cfg"));

            Finding finding = HeapCheck.of(demand, heapBytes, 55);

            assertThat(finding.level()).as(expected.getKey()).isEqualTo(expected.getValue());
            assertThat(finding.detail()).contains("at least 320 MiB");
        }
    }

    @Test
    void triesEachAddressOfAMember() throws IOException {
        Files.writeString(dir.resolve("myid"), "1\n");
        assertThat(errorsOf(
                        "multiAddress.enabled=true", "server.1=127.0.0.1:1:2|127.0.0.1:3:4", "server.2=127.0.0.1:5:6"))
                .isEmpty();
        assertThat(findingsOf(dir.resolve("zoo.cfg")))
                .anyMatch(finding -> finding.detail().contains("election port 127.0.0.1:2 is unreachable"))
                .anyMatch(finding -> finding.detail().contains("quorum port 127.0.0.1:3 is unreachable"));
    }

    /** The server accepts configuration files with a byte order mark or in another encoding, so the check must too. */
    @Test
    void aByteOrderMarkAndAnotherEncodingAreNoErrors() throws IOException {
        Files.writeString(dir.resolve("myid"), "\uFEFF1\r\n");
        Path file = dir.resolve("zoo.cfg");
        Files.writeString(file, "\uFEFFdataDir=" + dir + "\n#");
        Files.write(file, new byte[] {(byte) 0xE4, '\n'}, StandardOpenOption.APPEND);
        Files.writeString(file, "server.1=127.0.0.1:1:2\nserver.2=127.0.0.1:3:4\n", StandardOpenOption.APPEND);
        assertThat(findingsOf(file))
                .noneMatch(finding -> finding.level() == Finding.Level.ERROR)
                .anyMatch(finding -> finding.detail().equals("This is member 1."));
    }

    @Test
    void aNumberWithoutALineIsAnError() throws IOException {
        Files.writeString(dir.resolve("myid"), "9");
        assertThat(errorsOf("server.1=127.0.0.1:1:2", "server.2=127.0.0.1:3:4"))
                .singleElement()
                .asString()
                .contains("no entry server.9 for this server, whose ID is 9");
    }

    @Test
    void aRepeatedEntryIsAnError() throws IOException {
        Files.writeString(dir.resolve("myid"), "1");
        assertThat(errorsOf("server.1=127.0.0.1:1:2", "server.1=127.0.0.1:3:4"))
                .singleElement()
                .asString()
                .contains("Option server.1: appears on several lines of " + dir.resolve("zoo.cfg") + ": 2, 3.");
    }

    @Test
    void twoMembersWithOneAddressAreAnError() throws IOException {
        Files.writeString(dir.resolve("myid"), "1");
        assertThat(errorsOf("server.1=127.0.0.1:1:2", "server.2=127.0.0.1:1:4"))
                .singleElement()
                .asString()
                .contains("server.2: 127.0.0.1:1 is used twice");
    }

    @Test
    void numbersThatTheServerRefusesAreAnError() throws IOException {
        Files.writeString(dir.resolve("myid"), "1");
        assertThat(errorsOf("server.1=127.0.0.1:1:2", "server.257=127.0.0.1:3:4"))
                .singleElement()
                .asString()
                .contains("server.1 and server.257: the IDs have the same lowest byte");
    }

    @Test
    void aWrongLineAndAMissingDirectoryAreErrors() throws IOException {
        Path missing = dir.resolve("missing");
        assertThat(errorsOf("server.1=nonsense", "dataLogDir=" + missing))
                .anyMatch(error -> error.contains("server.1: value 'nonsense' is invalid"))
                .anyMatch(error -> error.contains(missing + " does not exist"));
    }

    @Test
    void unknownAndIneffectiveOptionsAreWarnings() throws IOException {
        assertThat(errorsOf("tickTme=100", "ssl.protocol=TLSv1.2")).isEmpty();
        assertThat(findingsOf(dir.resolve("zoo.cfg")))
                .filteredOn(finding -> finding.level() == Finding.Level.WARN)
                .anyMatch(finding -> finding.detail().equals("Option tickTme is not known. Did you mean tickTime?"))
                .anyMatch(finding -> finding.detail().contains("ssl.protocol: has no effect"));
    }

    @Test
    void optionsThatDisableAProtectionAreWarnings() throws IOException {
        assertThat(errorsOf("forceMembers=true", "snapshot.trust.empty=true", "forceSync=no", "skipACL=yes"))
                .isEmpty();
        assertThat(findingsOf(dir.resolve("zoo.cfg")))
                .filteredOn(finding -> finding.level() == Finding.Level.WARN)
                .extracting(finding -> finding.detail().split(":", 2)[0])
                .contains("Option forceMembers", "Option snapshot.trust.empty", "Option forceSync", "Option skipACL");
    }

    @Test
    void aCheckBeforeTheFirstStartCreatesNothing() throws IOException {
        assertThat(errorsOf("dataDir=new")).isEmpty();
        assertThat(dir.resolve("new")).doesNotExist();
        assertThat(errorsOf("dataDir=new", "datadir.autocreate=false"))
                .singleElement()
                .asString()
                .contains(dir.resolve("new") + " does not exist");
    }

    /** A shell process with the same command line arguments stands in for the server. */
    @Test
    void relativePathsBeginInTheDirectoryOfTheRunningServer() throws IOException {
        assumeTrue(Files.exists(Path.of("/proc/self/cwd")), "only Linux shows the directory of a process");
        Path file = Files.writeString(dir.resolve("zoo.cfg"), "dataDir=data\ndynamicConfigFile=members\n");
        Files.writeString(dir.resolve("members"), "server.1=127.0.0.1:1:2\nserver.2=127.0.0.1:3:4\n");
        Files.writeString(Files.createDirectory(dir.resolve("data")).resolve("myid"), "2");
        assertThat(ServerProcess.find(file).directory()).isEqualTo(Path.of("").toAbsolutePath());
        Process server = new ProcessBuilder(
                        "sh", "-c", "echo; read line", "-Dzookeeper.tickTme=1", "baton-server.jar", "zoo.cfg")
                .directory(dir.toFile())
                .start();
        try {
            assertThat(server.getInputStream().read()).isEqualTo('\n');
            assertThat(new ConfigCheck(file, ServerProcess.find(file)).findings(true))
                    .noneMatch(finding -> finding.level() == Finding.Level.ERROR)
                    .anyMatch(finding -> finding.detail().equals("This is member 2."))
                    .anyMatch(finding -> finding.detail().startsWith("Option zookeeper.tickTme is not known."));
        } finally {
            server.destroy();
        }
    }

    @Test
    void aMissingFileIsAnError() {
        assertThat(findingsOf(dir.resolve("none")))
                .singleElement()
                .extracting(Finding::level)
                .isEqualTo(Finding.Level.ERROR);
    }

    @Test
    void readsKeysAsTheServerDoes() throws IOException {
        Path samples = Path.of("../../wire/src/test/resources/certificate");
        String certificate = Files.readString(samples.resolve("ec.crt"));
        Path store = dir.resolve("store");
        String[] options = {"ssl.keyStore.location=" + store, "ssl.keyStore.type=PEM"};

        Files.writeString(store, certificate + Files.readString(samples.resolve("ec.key")));
        assertThat(errorsOf(options)).isEmpty();
        Files.writeString(store, certificate + Files.readString(samples.resolve("ec-encrypted.key")));
        assertThat(errorsOf(options)).singleElement().asString().contains("openssl pkcs8 -topk8");
        Files.writeString(store, certificate);
        assertThat(errorsOf(options)).singleElement().asString().contains("contains no private key");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"quorum.trustStore", "quorum.client.keyStore", "quorum.server.trustStore", "server.trustStore"})
    void checksEachStore(String store) throws IOException {
        assertThat(errorsOf("ssl." + store + ".location=" + dir.resolve("missing.pem")))
                .singleElement()
                .asString()
                .contains("missing.pem cannot be read");
    }

    @Test
    void aStoreThatStopsTheServerIsReportedOnce() throws IOException {
        assertThat(errorsOf("secureClientPort=2281", "ssl.clientAuth=none", "ssl.keyStore.location=./missing.pem"))
                .singleElement()
                .asString()
                .contains("missing.pem cannot be read");
    }

    @Test
    void aCertificateThatOtherMembersWouldRefuseIsAnError() throws IOException {
        Files.writeString(dir.resolve("myid"), "1");
        for (String sample : List.of("issued.pem", "trusted.pem")) {
            Files.copy(Path.of("../../reference-server/src/test/resources/tls", sample), dir.resolve(sample));
        }
        assertThat(errorsOf(
                        "server.1=127.0.0.1:1:2",
                        "server.2=127.0.0.1:3:4",
                        "sslQuorum=true",
                        "ssl.quorum.keyStore.location=./issued.pem",
                        "ssl.quorum.trustStore.location=./trusted.pem"))
                .singleElement()
                .asString()
                .contains("ssl.quorum.keyStore.location: other members would refuse", "CN=issued");
    }

    @Test
    void aHostNameThatResolvesToLoopbackIsAnError() throws IOException {
        Files.writeString(dir.resolve("myid"), "1");
        assertThat(errorsOf("server.1=localhost:1:2", "server.2=0.0.0.0:3:4"))
                .singleElement()
                .asString()
                .contains("localhost resolves to the loopback address");
    }

    private BatonServer startServer() {
        return BatonServer.start(ConfigLoader.load(dir.resolve("zoo.cfg"), new Properties(), false)
                .options());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "db.autocreate=false",
                "datadir.autocreate=false",
                "admin.enableServer=true admin.forceHttps=true",
                "secureClientPort=0 ssl.keyStore.location=EC.crt ssl.keyStore.keyPath=EC.key ssl.clientAuth=none"
                        + " ssl.ciphersuites=UNKNOWN",
                "sessionRequireClientSASLAuth=true",
                "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider"
                        + " java.security.auth.login.config=/missing",
                "server.1=127.0.0.1:1:2 server.2=127.0.0.1:3:4 quorum.auth.enableSasl=true"
                        + " java.security.auth.login.config=/missing"
            })
    void reportsWhyTheServerDoesNotStart(String options) throws IOException {
        Files.writeString(dir.resolve("myid"), "1");
        Path sample = Path.of("../../wire/src/test/resources/certificate/ec").toAbsolutePath();
        List<String> errors = errorsOf(
                "clientPort=0",
                "admin.enableServer=false",
                options.replace(' ', '\n').replace("EC", sample.toString()));
        Throwable refusal = catchThrowable(() -> startServer().close());
        assertThat(errors).singleElement().asString().endsWith(refusal.getMessage());
    }

    @Test
    void anEmptyDirectoryIsNoErrorOnceItIsInitialized() throws IOException {
        String[] options = {"clientPort=0", "admin.enableServer=false", "db.autocreate=false"};
        Files.createFile(dir.resolve("initialize"));
        assertThat(errorsOf(options)).isEmpty();
        startServer().close();
        assertThat(errorsOf(options)).isEmpty();
    }

    @Test
    void aProviderThatOnlyTheServerHasIsNoError() throws IOException {
        assertThat(errorsOf(
                        "authProvider.1=com.example.Tokens", "enforce.auth.enabled=true", "enforce.auth.schemes=token"))
                .isEmpty();
        assertThat(findingsOf(dir.resolve("zoo.cfg")))
                .anyMatch(finding -> finding.detail().contains("com.example.Tokens"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"zoo.cfg", "--environment"})
    void readsThePropertiesOfAServerThatTheScriptStarted(String argument) throws IOException {
        assumeTrue(Files.exists(Path.of("/proc/self/cwd")), "only Linux shows the directory of a process");
        Path file = Files.writeString(dir.resolve("zoo.cfg"), "dataDir=data\n");
        Files.writeString(dir.resolve("jvm.options"), """
                #-Dzookeeper.tickTime=1
                -Xmx1g -Dzookeeper.dataLogDir="the log" # -Dzookeeper.tickTime=2
                """);
        ProcessBuilder builder = new ProcessBuilder(
                        "sh", "-c", "echo; read line", "@jvm.options", "baton-server.jar", argument)
                .directory(dir.toFile());
        builder.environment().put("ZOO_CONF_DIR", dir.toString());
        Process server = builder.start();
        try {
            assertThat(server.getInputStream().read()).isEqualTo('\n');
            assertThat(ServerProcess.find(file).properties()).isEqualTo(Map.of("zookeeper.dataLogDir", "the log"));
        } finally {
            server.destroy();
        }
    }

    @Test
    void warnsThatItCannotSeeThePropertiesOfAStoppedServer() throws IOException {
        Files.writeString(dir.resolve("jvm.options"), "-Xmx1g\n#-Dzookeeper.tickTime=1\n");
        Files.writeString(dir.resolve("java.env"), "SERVER_JVMFLAGS=-Dzookeeper.dataLogDir=/log\n");
        assertThat(errorsOf()).isEmpty();
        assertThat(findingsOf(dir.resolve("zoo.cfg")))
                .filteredOn(finding -> finding.level() == Finding.Level.WARN)
                .anyMatch(finding -> finding.detail().contains("java.env"))
                .noneMatch(finding -> finding.detail().contains("jvm.options"));
    }
}
