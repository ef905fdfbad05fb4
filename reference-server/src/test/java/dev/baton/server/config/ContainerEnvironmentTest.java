package dev.baton.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the environment variables of the official ZooKeeper image have the same effect here. */
class ContainerEnvironmentTest {
    @TempDir
    Path dir;

    private final Map<String, String> variables = new HashMap<>();

    @BeforeEach
    void useTheDirectory() {
        variables.put("ZOO_CONF_DIR", dir.resolve("conf").toString());
        variables.put("ZOO_DATA_DIR", dir.resolve("data").toString());
        variables.put("ZOO_DATA_LOG_DIR", dir.resolve("datalog").toString());
    }

    @Test
    void theDefaultsAreThoseOfTheOfficialImage() throws IOException {
        ContainerEnvironment.Prepared prepared = ContainerEnvironment.prepare(variables);

        assertThat(prepared.configFile()).isEqualTo(dir.resolve("conf/zoo.cfg"));
        assertThat(prepared.warnings()).isEmpty();
        assertThat(Files.readAllLines(prepared.configFile()))
                .containsExactly(
                        "dataDir=" + dir.resolve("data"),
                        "dataLogDir=" + dir.resolve("datalog"),
                        "tickTime=2000",
                        "initLimit=5",
                        "syncLimit=2",
                        "autopurge.snapRetainCount=3",
                        "maxClientCnxns=60",
                        "standaloneEnabled=true",
                        "admin.enableServer=true",
                        "clientPort=2181");
        assertThat(dir.resolve("data/myid")).hasContent("1");
    }

    @Test
    void appliesEachVariable() {
        variables.put("ZOO_TICK_TIME", "700");
        variables.put("ZOO_INIT_LIMIT", "11");
        variables.put("ZOO_SYNC_LIMIT", "12");
        variables.put("ZOO_AUTOPURGE_PURGEINTERVAL", "13");
        variables.put("ZOO_AUTOPURGE_SNAPRETAINCOUNT", "14");
        variables.put("ZOO_MAX_CLIENT_CNXNS", "15");
        variables.put("ZOO_4LW_COMMANDS_WHITELIST", "srvr, mntr");
        variables.put("ZOO_STANDALONE_ENABLED", "true");
        variables.put("ZOO_ADMINSERVER_ENABLED", "false");
        variables.put("ZOO_CFG_EXTRA", "minSessionTimeout=900  maxSessionTimeout=9000");

        ServerOptions options = loaded();
        assertThat(options.get(OptionTable.TICK_TIME)).isEqualTo(700);
        assertThat(options.get(OptionTable.INIT_LIMIT)).isEqualTo(11);
        assertThat(options.get(OptionTable.SYNC_LIMIT)).isEqualTo(12);
        assertThat(options.get(OptionTable.PURGE_INTERVAL)).hasHours(13);
        assertThat(options.get(OptionTable.PURGE_RETAIN_COUNT)).isEqualTo(14);
        assertThat(options.get(OptionTable.MAX_CLIENT_CNXNS)).isEqualTo(15);
        assertThat(options.get(OptionTable.FOUR_LETTER_WORDS)).containsExactly("srvr", "mntr");
        assertThat(options.sessionTimeoutMin()).hasMillis(900);
        assertThat(options.sessionTimeoutMax()).hasMillis(9_000);
        assertThat(options.dataDir()).isEqualTo(dir.resolve("data"));
        assertThat(options.dataLogDir()).isEqualTo(dir.resolve("datalog"));
    }

    @Test
    void writesServersAsLines() throws IOException {
        variables.put("ZOO_MY_ID", "2");
        variables.put("ZOO_SERVERS", "server.1=a:2888:3888;2181 server.2=0.0.0.0:2888:3888:observer;0.0.0.0:2182");

        List<String> lines =
                Files.readAllLines(ContainerEnvironment.prepare(variables).configFile());
        assertThat(lines)
                .contains("server.1=a:2888:3888;2181", "server.2=0.0.0.0:2888:3888:observer;0.0.0.0:2182")
                .as("the port is part of the entries")
                .noneMatch(line -> line.startsWith("clientPort="));
        assertThat(dir.resolve("data/myid")).hasContent("2");
    }

    @Test
    void acceptsWhatTheOfficialImageAccepts() {
        variables.put(
                "ZOO_SERVERS",
                "server.1=a:2888:3888; server.2=b:2888:3888 server.3=c:2888:3888 group.1=1:2:3 clientPort=2182");
        variables.put("ZOO_CFG_EXTRA", "4lw.commands.whitelist=mntr, ruok snapCount:500");
        variables.put("ZOO_LOG4J_PROP", "INFO,ROLLINGFILE");

        assertThat(ContainerEnvironment.prepare(variables).warnings())
                .satisfiesExactly(
                        warning -> assertThat(warning).startsWith("Variable ZOO_LOG4J_PROP has no effect"),
                        warning -> assertThat(warning).startsWith("Variable ZOO_CFG_EXTRA: a word without '='"));
        ServerOptions options = loaded();
        assertThat(options.ensembleConfig().orElseThrow().groups()).hasSize(1);
        assertThat(options.clientPort()).isEqualTo(2182);
        assertThat(options.get(OptionTable.SNAP_COUNT)).isEqualTo(500);
    }

    @Test
    void membersCanHaveLargeNumbers() throws IOException {
        variables.put("ZOO_MY_ID", "1002");
        variables.put("ZOO_SERVERS", "server.1001=a:2888:3888;2181 server.1002=b:2888:3888;2181");
        Path file = ContainerEnvironment.prepare(variables).configFile();
        assertThat(ConfigLoader.load(file, new Properties(), true).options().serverId())
                .isEqualTo(1002);
    }

    @Test
    void rejectsWrongValuesBeforeItWritesFiles() {
        variables.put("ZOO_TICK_TIME", "two");
        variables.put("ZOO_MY_ID", "255");
        variables.put("ZOO_SERVERS", "server.1=a:2888");
        variables.put("ZOO_CFG_EXTRA", "preAllocSize");

        assertThatThrownBy(() -> ContainerEnvironment.prepare(variables))
                .isInstanceOf(InvalidOptionException.class)
                .message()
                .contains("Variable ZOO_TICK_TIME: value 'two' is invalid. Expected an integer"
                        + " from 1 to 86400000 (milliseconds). Default: 2000.")
                .contains("Variable ZOO_MY_ID: value '255' is invalid. Expected a non-negative integer whose"
                        + " lowest byte is not 255.")
                .contains("Variable ZOO_SERVERS: value 'server.1=a:2888' is invalid.")
                .contains("Variable ZOO_CFG_EXTRA: value 'preAllocSize' is invalid.");
        assertThat(dir.resolve("conf")).doesNotExist();
        assertThat(dir.resolve("data")).doesNotExist();
    }

    @Test
    void reportsAnUnknownVariableWithTheMostSimilarOne() {
        variables.put("ZOO_TIK_TIME", "1000");
        variables.put("PATH", "/bin");
        assertThat(ContainerEnvironment.prepare(variables).warnings())
                .containsExactly("Variable ZOO_TIK_TIME is not known. Did you mean ZOO_TICK_TIME?");
    }

    @Test
    void anExistingFileOverridesTheVariables() throws IOException {
        Path file = Files.createDirectories(dir.resolve("conf")).resolve("zoo.cfg");
        Files.writeString(file, "tickTime=1234\n");
        variables.put("ZOO_TICK_TIME", "two");

        ContainerEnvironment.Prepared prepared = ContainerEnvironment.prepare(variables);
        assertThat(file).hasContent("tickTime=1234");
        assertThat(prepared.warnings())
                .containsExactly("File " + file
                        + " exists, so these variables have no effect: ZOO_DATA_DIR, ZOO_DATA_LOG_DIR, ZOO_TICK_TIME.");
    }

    @Test
    void aDataDirectoryInLatin1IsRefusedWithItsLine() throws IOException {
        Path file = Files.createDirectories(dir.resolve("conf")).resolve("zoo.cfg");
        Files.writeString(file, "# René\ndataDir=" + dir + "/données\n", StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> ContainerEnvironment.prepare(variables))
                .isInstanceOf(InvalidOptionException.class)
                .hasMessageContainingAll("Line 2 of " + file, "UTF-8");
    }

    @Test
    void aSecondStartHasTheSameResult() {
        variables.put("ZOO_TICK_TIME", "700");
        ContainerEnvironment.prepare(variables);
        assertThat(ContainerEnvironment.prepare(variables).warnings()).isEmpty();
        assertThat(loaded().get(OptionTable.TICK_TIME)).isEqualTo(700);
    }

    @Test
    void keepsAnExistingId() throws IOException {
        Path file = Files.createDirectories(dir.resolve("data")).resolve("myid");
        Files.writeString(file, "3\n");
        variables.put("ZOO_MY_ID", "4");
        assertThat(ContainerEnvironment.prepare(variables).warnings())
                .containsExactly("File " + file + " contains 3, so ZOO_MY_ID=4 has no effect.");
        assertThat(file).hasContent("3");
    }

    @Test
    void namesADirectoryThatItCannotWrite() throws IOException {
        Files.writeString(dir.resolve("conf"), "a file where the directory should be");
        assertThatThrownBy(() -> ContainerEnvironment.prepare(variables))
                .isInstanceOf(InvalidOptionException.class)
                .hasMessageContaining("File " + dir.resolve("conf/zoo.cfg") + " cannot be written")
                .hasMessageContaining(
                        "Mount a volume at ZOO_CONF_DIR, or give the container's user write access to it.");
    }

    /** The reference page has a row for each variable. */
    @Test
    void theReferencePageListsEachVariable() throws IOException {
        String manual = Files.readString(Path.of("..", "docs", "reference", "server-options.md"));
        List<String> missing = new ArrayList<>();
        for (ContainerVariable variable : ContainerVariable.values()) {
            String standard = variable.defaultValue().isEmpty() ? "" : "`" + variable.defaultValue() + "`";
            if (!manual.contains("| `" + variable + "` | " + standard + " |")) {
                missing.add("| `" + variable + "` | " + standard + " |");
            }
        }
        assertThat(missing)
                .as("missing rows in docs/reference/server-options.md")
                .isEmpty();
    }

    private ServerOptions loaded() {
        Path file = ContainerEnvironment.prepare(variables).configFile();
        return ConfigLoader.load(file, new Properties(), true).options();
    }

    @Test
    void membersWithOnlyATlsPortGetNoPlaintextPort() {
        variables.put("ZOO_SERVERS", "server.1=a:2888:3888:PARTICIPANT server.2=b:2888:3888 server.3=c:2888:3888");
        variables.put("ZOO_CFG_EXTRA", "secureClientPort=2281 ssl.keyStore.location=k.p12 ssl.clientAuth=none");
        assertThat(loaded().hasPlainPort()).isFalse();
    }

    @Test
    void aSingleServerThatIsNotStandaloneIsAnEnsembleOfOne() {
        variables.put("ZOO_STANDALONE_ENABLED", "false");
        ServerOptions options = loaded();
        assertThat(options.ensembleConfig().orElseThrow().voters()).containsExactly(1L);
        assertThat(options.clientPort()).isEqualTo(2181);
    }

    @Test
    void acceptsACommentInMyidAndTheVariablesOfTheScripts() throws IOException {
        Files.writeString(Files.createDirectories(dir.resolve("data")).resolve("myid"), "2\n# rack 4\n");
        variables.put("ZOO_MY_ID", "2");
        variables.put("ZOO_NOEXEC", "1");
        variables.put("ZOO_LOG_FILE", "zk.log");
        assertThat(ContainerEnvironment.prepare(variables).warnings()).isEmpty();
    }
}
