package dev.baton.cli.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.ExitCode;
import dev.baton.cli.config.Settings;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests the behavior that needs no server. The tests with servers are in the {@code integration-tests} module. */
class BatonMainTest {
    /** An address at which no server listens. */
    private static final String NOWHERE = "127.0.0.1:1";

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(Settings settings, String... words) {
        return BatonMain.run(settings, new PrintWriter(out, true), new PrintWriter(err, true), words);
    }

    private int run(String... words) {
        return run(new Settings(Map.of(), Path.of("/nonexistent")), words);
    }

    @Test
    void theHelpNamesAllCommands() {
        assertThat(run("--help")).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("status", "shell", "locks", "deleteall");
    }

    @ParameterizedTest
    @CsvSource({"--aut, digest:super:secret", "--connect, --auth=digest:super:secret", "auth, digest:super:secret"})
    void aUsageErrorDoesNotRepeatThePassword(String mistake, String credentials) {
        assertThat(run("status", mistake, credentials)).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains(mistake).doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource({"ls /", "status"})
    void aMistypedTlsSettingDoesNotFallBackToPlaintext(String command) {
        Map<String, String> environment = Map.of("BATON_TLS", "yes", "BATON_CONNECT", NOWHERE);
        assertThat(run(new Settings(environment, Path.of("/nonexistent")), command.split(" ")))
                .isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("BATON_TLS", "expected true or false");
    }

    @Test
    void withoutArgumentsItPrintsTheCommandsByTask() {
        assertThat(run()).isEqualTo(ExitCode.OK);
        assertThat(out.toString())
                .containsSubsequence(
                        "Check the ensemble:", "  status ", "Back up and recover:", "  undo ", "--connect");
        assertThat(out.toString().lines()).allMatch(line -> line.length() <= 80, "fits a terminal");
        assertThat(err.toString()).isEmpty();

        assertThat(run("help", "undo")).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("Usage: baton undo");
    }

    @ParameterizedTest
    @CsvSource({"backup, verify", "log, blame", "settings, rollback"})
    void aMissingSubcommandFailsAndListsTheSubcommands(String command, String subcommand) {
        assertThat(run(command)).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).containsPattern("(?m)^  " + subcommand + " +[A-Z]");
    }

    /** The command lines are valid, so each command fails only because there is no server. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "get /a --timeout 200ms",
                "lock --wait 5m /a -- true",
                "restart --rolling --exec true --wait 1h30m",
                "create -t 5m /a",
                "backup follow --data-dir a --every 1h30m ."
            })
    void everyOptionThatTakesADurationAcceptsUnits(String line) {
        Settings settings = new Settings(
                Map.of("BATON_CONNECT", NOWHERE, "BATON_ADMIN", "http://" + NOWHERE), Path.of("/nonexistent"));
        assertThat(run(settings, line.split(" "))).as(err::toString).isIn(ExitCode.NOT_CONNECTED, ExitCode.FAILED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "undo /a --from missing --at 5m",
                "at 5m get /a --from missing",
                "restore missing --to missing --at 5m",
                "log diff --from missing 5m..now"
            })
    void everyPointInTimeCanBeRelative(String line) {
        run(new Settings(Map.of("BATON_CONNECT", NOWHERE), Path.of("/nonexistent")), line.split(" "));
        assertThat(err.toString()).startsWith("Interpreting '5m' as 20");
    }

    @Test
    void theHelpOfEachCommandHasAnExample() {
        BatonCommand baton = new BatonCommand(
                new Settings(Map.of(), Path.of("/nonexistent")), new PrintWriter(out), new PrintWriter(err));
        CommandLine line = new CommandTable(new PrintWriter(out), new PrintWriter(err)).parser(baton);
        line.getSubcommands().forEach((name, command) -> {
            if (!command.getCommandSpec().usageMessage().hidden()) {
                assertThat(command.getUsageMessage()).as(name).contains("Example", "  ");
            }
        });
    }

    @Test
    void aWrongCommandLineIsReported() {
        assertThat(run("nonsense")).isEqualTo(ExitCode.USAGE);
        assertThat(run("get")).isEqualTo(ExitCode.USAGE);
        assertThat(run("status", "--output", "xml")).isEqualTo(ExitCode.USAGE);
        assertThat(run("status", "--connect", NOWHERE, "--admin", "127.0.0.1:8080"))
                .isEqualTo(ExitCode.USAGE);
        assertThat(run(new Settings(Map.of("BATON_TIMEOUT", "soon"), Path.of("/nonexistent")), "status"))
                .isEqualTo(ExitCode.USAGE);
        assertThat(run("status", "--connect", NOWHERE, "--auth", "super")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString())
                .contains("Unknown command 'nonsense'.", "cannot parse duration 'soon'", "Cannot parse --auth");
        assertThat(run("create", "/a", "b", "world:anyone:z", "--connect", NOWHERE, "--timeout", "0.2"))
                .isEqualTo(ExitCode.NOT_CONNECTED);
    }

    @Test
    void usageErrorsNameTheArgumentAndWhatWasExpected() {
        assertThat(errorsOf("member", "remove", "x")).contains("Invalid value for NUMBER: 'x' is not a valid integer");
        assertThat(errorsOf("log", "foo")).contains("Unknown subcommand 'foo': expected one of ", "blame");
        assertThat(errorsOf("get", "/a", "/b")).contains("Unexpected argument '/b'.");
    }

    private String errorsOf(String... words) {
        StringWriter errors = new StringWriter();
        Settings settings = new Settings(Map.of(), Path.of("/nonexistent"));
        assertThat(BatonMain.run(settings, new PrintWriter(out), new PrintWriter(errors, true), words))
                .isEqualTo(ExitCode.USAGE);
        return errors.toString();
    }

    @Test
    void aWrongCommandLineIsFollowedByTheRightOne() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintWriter errors = new PrintWriter(new OutputStreamWriter(bytes, StandardCharsets.UTF_8), true);
        BatonMain.run(new Settings(Map.of(), Path.of("/nonexistent")), new PrintWriter(out), errors, "staus");
        assertThat(bytes.toString(StandardCharsets.UTF_8))
                .contains(
                        "Did you mean: baton status",
                        "Usage: baton [OPTIONS] COMMAND",
                        "'baton --help' to list all commands");
    }

    @Test
    void anUnreachableServerIsShown() {
        assertThat(run("status", "--connect", NOWHERE)).isEqualTo(ExitCode.NOT_CONNECTED);
        assertThat(out.toString()).contains(NOWHERE, "UNREACHABLE", "No server is reachable.");
    }

    @Test
    void eachCommandSaysAtOnceThatNoServerListens() {
        Settings settings = new Settings(
                Map.of("BATON_CONNECT", NOWHERE, "BATON_ADMIN", "http://" + NOWHERE), Path.of("/nonexistent"));
        String commands =
                "status,shell,locks,lock /a -- true,sessions,kick 0x1,leader,leader move,member,doctor,get /a,find,du,"
                        + "export /a,import -,deleteall /a,restart --rolling --exec true,backup save b.zip,undo /a --at 0x1 --from a";
        // Some commands quote the operating system, which has its own language.
        String refusal =
                catchThrowable(() -> new Socket("127.0.0.1", 1).close()).getMessage();
        for (String command : commands.split(",", -1)) {
            out.getBuffer().setLength(0);
            err.getBuffer().setLength(0);
            long start = System.nanoTime();
            assertThat(run(settings, command.split(" "))).as(command).isEqualTo(ExitCode.NOT_CONNECTED);
            // The timeout is 10 s. ArchiveIT measures whole processes.
            assertThat(Duration.ofNanos(System.nanoTime() - start)).as(command).isLessThan(Duration.ofSeconds(8));
            assertThat(out + "" + err).as(command).contains(NOWHERE).containsAnyOf("connection refused", refusal);
        }
    }

    @Test
    void aTimeoutLetsACommandWaitForTheStartOfAServer() {
        assertThat(run("get", "/a", "--connect", NOWHERE, "--timeout", "0.2")).isEqualTo(ExitCode.NOT_CONNECTED);
        assertThat(err.toString()).containsSubsequence("connection refused. Waiting", "within 0.2 s");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "get /a",
                "status",
                "doctor",
                "kick 10.0.0.1",
                "leader move",
                "leader move --if-leader",
                "member remove 4",
                "restart --rolling --exec true",
                "lock /a -- true",
                "import -",
                "backup save ."
            })
    @Tag("extended")
    void withoutATerminalACommandSaysWhatItWaitsFor(String command) throws IOException {
        try (ServerSocket silent = new ServerSocket(0)) {
            String address = "127.0.0.1:" + silent.getLocalPort();
            Map<String, String> environment =
                    Map.of("BATON_CONNECT", address, "BATON_ADMIN", "http://" + address, "BATON_TIMEOUT", "5");
            assertThat(run(new Settings(environment, Path.of("/nonexistent")), command.split(" ")))
                    .isNotEqualTo(ExitCode.OK);
            assertThat(err.toString())
                    .containsPattern("Waiting for .*" + address)
                    .doesNotContain("\r", "\033");
        }
    }

    private String statusAt(int columns, Map<String, String> environment) {
        out.getBuffer().setLength(0);
        run(
                new Settings(environment, Path.of("/nonexistent"), stream -> columns),
                "status",
                "--connect",
                "127.0.0.1:1");
        return out.toString();
    }

    @Test
    void aNarrowTerminalLeavesOutColumnsFromTheRight() {
        assertThat(statusAt(0, Map.of())).contains("DISK FREE  VERSION\n");
        assertThat(statusAt(86, Map.of())).contains("DISK FREE  VERSION\n");
        assertThat(statusAt(85, Map.of())).contains("DISK FREE\n");
        for (int columns : List.of(52, 20)) {
            assertThat(statusAt(columns, Map.of())).containsPattern("^MEMBER +ROLE +ADDRESS +STATE +LAG\n");
        }
    }

    @Test
    void onlyATerminalShowsColors() {
        assertThat(statusAt(80, Map.of())).contains("\033[31mUNREACHABLE\033[0m  -", "\033[31mNo server is reachable.");
        assertThat(statusAt(80, Map.of("NO_COLOR", "1"))).doesNotContain("\033");
        assertThat(statusAt(80, Map.of("TERM", "dumb"))).doesNotContain("\033");
        assertThat(statusAt(0, Map.of())).doesNotContain("\033");
    }

    @Test
    void theStatusRepeatsUntilItsReaderEnds() {
        Writer reader = new FilterWriter(out) {
            @Override
            public void flush() throws IOException {
                if (out.toString().split("No server is reachable", -1).length > 3) {
                    throw new IOException("broken pipe");
                }
            }
        };
        Settings settings = new Settings(Map.of("BATON_CONNECT", NOWHERE), Path.of("/nonexistent"));
        BatonMain.run(settings, new PrintWriter(reader), new PrintWriter(err), "status", "--watch", "10ms");
        assertThat(out.toString().lines())
                .filteredOn(line -> line.startsWith("MEMBER"))
                .hasSize(3);
    }

    @Test
    void theDigestIsThatOfZooKeeper() {
        InputStream before = System.in;
        try {
            System.setIn(new ByteArrayInputStream("secret\n".getBytes(StandardCharsets.UTF_8)));
            assertThat(run("digest")).isEqualTo(ExitCode.OK);
            assertThat(out.toString()).isEqualTo("super:lK75jTNcA+U9vtVEw5vB51mj/w4=\n");
            assertThat(run("digest")).as("without a password").isEqualTo(ExitCode.USAGE);
            assertThat(run("digest", "super:secret")).isEqualTo(ExitCode.USAGE);
            assertThat(err.toString()).doesNotContain("secret");
        } finally {
            System.setIn(before);
        }
    }

    @Test
    void aMissingFileIsNamed(@TempDir Path dir) {
        String missing = dir.resolve("missing.zip").toString();
        assertThat(run("backup", "verify", missing)).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).isEqualToIgnoringNewLines("File not found: " + missing);
    }

    @Test
    void aBackupDoesNotTakeTheNameOfAMissingDirectory(@TempDir Path dir) {
        String missing = dir.resolve("backups").toString();
        assertThat(run("backup", "save", "--data-dir", dir.toString(), missing)).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("The directory " + missing + " does not exist. Create it");
    }

    @Test
    void theServersCanComeFromTheEnvironmentOrAFile(@TempDir Path home) throws IOException {
        Settings variable = new Settings(Map.of("BATON_CONNECT", "127.0.0.1:2"), home);
        run(variable, "status", "--output", "ndjson");
        assertThat(out.toString()).contains("\"address\":\"127.0.0.1:2\"");

        Files.createDirectories(home.resolve(".baton"));
        Files.writeString(home.resolve(".baton/config"), "connect=127.0.0.1:3\noutput=ndjson\n");
        run(new Settings(Map.of(), home), "status");
        assertThat(out.toString()).contains("\"address\":\"127.0.0.1:3\"");

        run(variable, "status", "--connect", "127.0.0.1:4", "--output", "ndjson");
        assertThat(out.toString()).contains("\"address\":\"127.0.0.1:4\"");
    }

    @Test
    void completionKnowsCommandsAndOptions() {
        run("complete", "--", "get");
        assertThat(out.toString().lines()).containsExactly("get", "getAcl", "getAllChildrenNumber", "getEphemerals");
        run("complete", "--", "ls", "-");
        assertThat(out.toString().lines()).contains("-R", "-s", "--connect");
    }
}
