package dev.baton.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOption;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the effect of each setting, with the complete messages. */
class ConfigLoaderTest {
    @TempDir
    Path dir;

    private final Properties system = new Properties();

    private LoadedConfig load(String... lines) throws IOException {
        return ConfigLoader.load(file(lines), system, false);
    }

    private Path file(String... lines) throws IOException {
        return Files.write(dir.resolve("zoo.cfg"), List.of(lines));
    }

    private void assertRefused(String message, String... lines) {
        assertThatThrownBy(() -> load(lines))
                .isInstanceOf(InvalidOptionException.class)
                .hasMessage(message);
    }

    @Test
    void warnsOfRepeatedOptions() throws IOException {
        LoadedConfig loaded =
                load("dataDir=/first", "tickTime=\\", "  500", "zookeeper.dataDir: " + dir, "initLimit=7\\");
        assertThat(loaded.options().dataDir()).isEqualTo(dir);
        assertThat(loaded.options().get(OptionTable.TICK_TIME)).isEqualTo(500);
        assertThat(loaded.options().get(OptionTable.INIT_LIMIT)).isEqualTo(7);
        assertThat(loaded.warnings())
                .containsExactly("Option dataDir: appears on several lines of " + dir.resolve("zoo.cfg")
                        + ": 1, 4. Only the last one takes effect. Remove the others.");
    }

    @Test
    void readsATypicalFile() throws IOException {
        LoadedConfig loaded = load(
                "# The number of milliseconds of each tick",
                "tickTime=2000",
                "initLimit=10",
                "syncLimit=5",
                "dataDir=" + dir,
                "clientPort=2182 ",
                "maxClientCnxns=0",
                "autopurge.snapRetainCount=5",
                "autopurge.purgeInterval=1",
                "4lw.commands.whitelist=stat, ruok, *",
                "forceSync=no",
                "zookeeper.snapCount=5000",
                "admin.enableServer=false",
                "admin.idleTimeout=30000",
                "metricsProvider.exportJvmInfo=true");

        ServerOptions options = loaded.options();
        assertThat(options.tickTime()).hasMillis(2000);
        assertThat(options.sessionTimeoutMin()).hasMillis(4000);
        assertThat(options.sessionTimeoutMax()).hasMillis(40_000);
        assertThat(options.get(OptionTable.CLIENT_PORT)).isEqualTo(2182);
        assertThat(options.get(OptionTable.PURGE_RETAIN_COUNT)).isEqualTo(5);
        assertThat(options.get(OptionTable.FOUR_LETTER_WORDS)).containsExactly("stat", "ruok", "*");
        assertThat(options.get(OptionTable.FORCE_SYNC)).isFalse();
        assertThat(options.get(OptionTable.SNAP_COUNT)).isEqualTo(5000);
        assertThat(options.get(AdminOptions.ENABLED)).isFalse();
        assertThat(loaded.warnings())
                .containsExactly(
                        "Option admin.idleTimeout: has no effect on this server: each HTTP connection serves one"
                                + " request within fixed limits.",
                        "Option metricsProvider.exportJvmInfo: has no effect on this server.");
    }

    @Test
    void systemPropertiesOverrideTheFile() throws IOException {
        system.setProperty("zookeeper.tickTime", "500");
        system.setProperty("jute.maxbuffer", "4194304");
        system.setProperty("zookeeper.DigestAuthenticationProvider.superDigest", "super:abc");
        system.setProperty("java.version", "17");

        LoadedConfig loaded = load("tickTime=2000");

        assertThat(loaded.options().tickTime()).hasMillis(500);
        assertThat(loaded.options().get(OptionTable.FRAME_BYTES_MAX)).isEqualTo(4 << 20);
        assertThat(loaded.options().get(OptionTable.SUPER_DIGEST)).isEqualTo("super:abc");
        assertThat(loaded.warnings()).singleElement().asString().contains("zookeeper.tickTime overrides");
    }

    @Test
    void aWrongValueIsReportedWithKeyAndAllowedValues() {
        assertRefused(
                "Option tickTime: value 'fast' is invalid. Expected an integer from 1 to"
                        + " 86400000 (milliseconds). Default: 3000.",
                "tickTime=fast");
        assertRefused(
                "Option sessionSecret: value '********' is invalid. Expected text of 16 bytes or more"
                        + " that is the same on all members, or empty. Default: empty.",
                "sessionSecret=short");
        assertRefused(
                "Option clientPort: value '70000' is invalid. Expected an integer from 0 to 65535." + " Default: 2181.",
                "clientPort=70000");
    }

    @Test
    void allProblemsAreReportedTogether() {
        assertThatThrownBy(() ->
                        load("tickTime=0", "syncLimit=x", "secureClientPort=2281", "ssl.context.supplier.class=x"))
                .hasMessageContaining("Option tickTime")
                .hasMessageContaining("Option syncLimit")
                .hasMessageContaining("Option ssl.context.supplier.class: this version does not support");
    }

    @Test
    void rejectsValuesThatContradictEachOther() {
        assertRefused(
                "Options minSessionTimeout and maxSessionTimeout: the shortest session timeout (50000 ms) is greater"
                        + " than the longest (40000 ms). Their defaults are 2 and 20 times tickTime (2000 ms).",
                "tickTime=2000",
                "minSessionTimeout=50000");
    }

    @Test
    void reportsAnUnknownKeyWithTheMostSimilarOne() throws IOException {
        assertThat(load("tickTme=2000").warnings())
                .containsExactly("Option tickTme is not known. Did you mean tickTime?");
        assertThat(load("completelyDifferentThing=1").warnings())
                .containsExactly("Option completelyDifferentThing is not known.");
        Path file = file("tickTme=2000");
        assertThatThrownBy(() -> ConfigLoader.load(file, system, true))
                .isInstanceOf(InvalidOptionException.class)
                .hasMessage("Option tickTme is not known. Did you mean tickTime?");
    }

    @Test
    void warnsOfAnUnknownSystemProperty() {
        system.setProperty("zookeeper.snapCuont", "1");

        assertThat(ConfigLoader.load(null, system, false).warnings())
                .containsExactly("Option zookeeper.snapCuont is not known. Did you mean snapCount?");
    }

    @Test
    void aSingleServerEntryIsStandalone() throws IOException {
        LoadedConfig loaded = load("server.1=localhost:2888:3888;0.0.0.0:2199");

        assertThat(loaded.options().ensembleConfig()).isEmpty();
        assertThat(loaded.options().get(OptionTable.CLIENT_PORT)).isEqualTo(2199);
        assertThat(loaded.options().clientHost()).isEmpty();
        assertThat(loaded.warnings())
                .containsExactly("Option server.1: there is no other entry, so this is a standalone server.");
    }

    @Test
    void warnsOfASettingWithoutEffect() throws IOException {
        assertThat(load("multiAddress.reachabilityCheckEnabled=false").warnings())
                .containsExactly("Option multiAddress.reachabilityCheckEnabled: has no effect on this server.");
    }

    @Test
    void checksMyid() throws IOException {
        Files.writeString(dir.resolve("myid"), "3\n");
        assertThat(load("dataDir=" + dir).warnings()).isEmpty();

        Files.writeString(dir.resolve("myid"), "three");
        assertRefused(
                "File " + dir.resolve("myid")
                        + ": value 'three' is invalid. Expected an integer, for example 1 for the entry server.1.",
                "dataDir=" + dir);
    }

    @Test
    void rejectsAMissingFile() {
        assertThatThrownBy(() -> ConfigLoader.load(dir.resolve("none.cfg"), system, false))
                .isInstanceOf(InvalidOptionException.class)
                .hasMessageContaining("none.cfg cannot be read");
    }

    @Test
    void readsItsOutputAgain() throws IOException {
        ServerOptions options = ServerOptions.DEFAULT
                .withTickTime(Duration.ofMillis(700))
                .withDataDir(dir)
                .withSessionTimeouts(Duration.ofSeconds(1), Duration.ofSeconds(9));

        Path printed = Files.writeString(dir.resolve("printed.cfg"), options.format());
        LoadedConfig loaded = ConfigLoader.load(printed, system, true);

        assertThat(loaded.options().format()).isEqualTo(options.format());
        assertThat(loaded.warnings()).isEmpty();
    }

    @Test
    void eachOptionHasAValidDefaultADescriptionAndAUniqueKey() {
        Set<String> names = new HashSet<>();
        for (ServerOption<?> option : OptionTable.rows()) {
            assertThat(names.add(option.key())).as(option.key()).isTrue();
            assertThat(names.add(option.property()))
                    .as(option.property())
                    .isEqualTo(!option.property().equals(option.key()));
            assertThat(option.description()).as(option.key()).endsWith(".");
            assertDefaultIsTaken(option);
        }
        assertThat(OptionTable.rows()).hasSizeGreaterThan(30);
    }

    private static <T> void assertDefaultIsTaken(ServerOption<T> option) {
        assertThat(option.parse(option.format(option.defaultValue()))).isEqualTo(option.defaultValue());
    }

    @ParameterizedTest
    @ValueSource(strings = {"2\n# rack 4\n", "2\r\n3\r\n", "+2", "002\n"})
    void readsMyidAsApacheZooKeeperDoes(String content) throws IOException {
        Files.writeString(dir.resolve("myid"), content);
        assertThat(load("dataDir=" + dir, "server.1=a:1:2", "server.2=b:1:2", "server.3=c:1:2")
                        .options()
                        .serverId())
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"logback.xml", "log4j.properties"})
    void namesALoggingConfigurationThatIsNotInUse(String name) throws IOException {
        Path config = dir.resolve("zoo.cfg");
        assertThat(LoggingFiles.warnings(config, system)).isEmpty();
        Path logging = Files.createFile(dir.resolve(name));
        assertThat(LoggingFiles.warnings(config, system))
                .singleElement()
                .asString()
                .contains("ignores " + logging);
        system.setProperty("logback.configurationFile", "/conf/logback.xml");
        assertThat(LoggingFiles.warnings(config, system)).isEmpty();
    }

    @Test
    void warnsIfAPropertyContradictsTheFile() throws IOException {
        system.setProperty("zookeeper.skipACL", "yes");
        system.setProperty("zookeeper.snapCount", "500");
        assertThat(load("skipACL=no", "snapCount=500").warnings())
                .singleElement()
                .asString()
                .contains("skipACL", "In Apache ZooKeeper the file takes precedence");
    }

    @Test
    void aLoggingConfigurationCanUseApachesVariables() throws IOException {
        system.setProperty("zookeeper.log.dir", "/logs");
        system.setProperty("zookeeper.log.maxfilesize", "1GB");
        system.setProperty("zookeeper.console.threshold", "WARN");
        assertThat(load().warnings()).hasSize(3).allMatch(warning -> warning.contains("only a logback.xml"));
        system.setProperty("logback.configurationFile", "/conf/logback.xml");
        assertThat(load().warnings()).isEmpty();
    }
}
