package dev.baton.cli.main;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.baton.cli.BatonCommand;
import dev.baton.cli.ExitCode;
import dev.baton.cli.config.Settings;
import dev.baton.cli.config.Terminal;
import dev.baton.cli.config.Terminal.Stream;
import dev.baton.cli.shell.Completions;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.server.BatonServer;
import dev.baton.server.admin.contract.Json;
import dev.baton.server.options.ServerOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/** Checks that text from other clients and from servers controls neither the operator's terminal nor the shell. */
class UntrustedTextTest {
    private static final String CONTROLS = "a\033]0;title\007\rb\b\u009b2J\177";
    private static final String ESCAPED = "a\\u001b]0;title\\u0007\\u000db\\u0008\\u009b2J\\u007f";

    @TempDir
    static Path dir;

    private static BatonServer server;
    private static BatonClient client;

    private final Map<String, String> environment =
            new HashMap<>(Map.of("BATON_CONNECT", server.connectString(), "BATON_TIMEOUT", "60"));
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @BeforeAll
    static void start() throws IOException {
        server = BatonServer.start(
                ServerOptions.DEFAULT.withDataDir(dir.resolve("data")).withClientPort(0));
        client = BatonClient.connect(server.connectString());
        client.create("/controls", CONTROLS.getBytes(UTF_8));
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
    }

    private static Terminal terminalOn(Stream connected) {
        return stream -> stream == connected ? 80 : 0;
    }

    private int run(Terminal terminal, String... words) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        Settings settings = new Settings(environment, dir, terminal);
        return BatonMain.run(settings, new PrintWriter(out, true), new PrintWriter(err, true), words);
    }

    /** Returns the standard output of a command, if only the given stream goes to a terminal. */
    private String output(Stream onTerminal, String... words) {
        assertThat(run(terminalOn(onTerminal), words)).as("%s", err).isEqualTo(ExitCode.OK);
        return out.toString();
    }

    @ParameterizedTest
    @CsvSource({"TERM, xterm", "TERM, dumb", "NO_COLOR, 1"})
    void dataIsEscapedOnATerminalAndExactInAPipe(String variable, String value) {
        environment.put(variable, value);

        assertThat(output(Stream.OUTPUT, "get", "/controls")).isEqualTo(ESCAPED + "\n");
        assertThat(output(Stream.ERROR, "get", "/controls")).isEqualTo(CONTROLS + "\n");
    }

    @Test
    void ordinaryTextIsUnchangedOnATerminal() {
        String text = "grün:\n\t- 東京 \uD83D\uDE00\r\n\t- C:\\users";
        client.create("/ordinary", text.getBytes(UTF_8));

        assertThat(output(Stream.OUTPUT, "get", "/ordinary")).isEqualTo(text + "\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"json", "ndjson", "yaml"})
    void structuredOutputKeepsItsValueOnATerminal(String format) throws IOException {
        String text = output(Stream.OUTPUT, "get", "/controls", "-o", format);

        assertThat(text).doesNotContainPattern("[\\p{Cc}&&[^\n]]");
        Object parsed = format.equals("yaml")
                ? new Yaml().load(text)
                : Json.readObject(new ByteArrayInputStream(text.getBytes(UTF_8)));
        assertThat(parsed).isEqualTo(Map.of("data", CONTROLS));
    }

    @Test
    void anAclIdCannotForgeAnEntryOnATerminal() {
        String id = "bob\n'world,'anyone:hash";
        List<Acl> acl = List.of(new Acl(Perms.ALL, AclId.ANYONE), new Acl(Perms.READ, new AclId("digest", id)));
        client.create("/acl", null, CreateOptions.DEFAULT.withAcl(acl));

        assertThat(output(Stream.OUTPUT, "getAcl", "/acl").lines())
                .containsExactly("'world,'anyone", ": cdrwa", "'digest,'bob\\u000a'world,'anyone:hash", ": r");
        assertThat(output(Stream.ERROR, "getAcl", "/acl")).contains(id);
    }

    @Test
    void anErrorIsEscapedOnATerminalEvenIfTheOutputIsPiped() {
        assertThat(run(terminalOn(Stream.ERROR), "backup", "verify", CONTROLS)).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains(ESCAPED).doesNotContain("\007");

        assertThat(run(terminalOn(Stream.ERROR), "stat", "/", CONTROLS)).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains(ESCAPED).doesNotContain("\007");
    }

    @Test
    void anErrorFromTheAdminPortStaysOnItsLine() throws IOException {
        HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/", exchange -> {
            byte[] body = "{\"error\":\"busy\\u0007\\nForged line\"}".getBytes(UTF_8);
            exchange.sendResponseHeaders(500, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        http.start();
        try {
            environment.put(
                    "BATON_ADMIN", "http://127.0.0.1:" + http.getAddress().getPort());
            run(terminalOn(Stream.ERROR), "status");
        } finally {
            http.stop(0);
        }
        assertThat(err.toString()).containsPattern("busy.*Forged line").doesNotContain("\007");
    }

    @Test
    void theOwnerOfALockStaysOnItsLine() throws InterruptedException {
        client.create("/the lock", null);
        String owner = "baton-owner/1 pid=1 host=zk1%0AForged%07";
        client.create("/the lock/lock-0000000000", owner.getBytes(UTF_8));

        CompletableFuture<Integer> waiting = CompletableFuture.supplyAsync(
                () -> run(terminalOn(Stream.ERROR), "lock", "/the lock", "--", "true"),
                task -> new Thread(task).start());
        await().atMost(Duration.ofSeconds(30)).until(() -> err.toString().contains("held by"));
        client.delete("/the lock/lock-0000000000");

        assertThat(waiting.join()).isEqualTo(ExitCode.OK);
        assertThat(err.toString()).containsPattern("zk1.*Forged").doesNotContain("\007");
    }

    @Test
    void aSuggestedCommandQuotesThePathOfALock() throws InterruptedException {
        try (LockHandle held = Mutex.on(client, "/lock;reboot").acquire(Duration.ofSeconds(30))) {
            // On a busy machine, the wait can be over before the command has seen the holder.
            await().atMost(Duration.ofSeconds(60)).until(() -> {
                run(Terminal.NONE, "lock", "--wait", "200ms", "/lock;reboot", "--", "true");
                return err.toString().contains("Another client holds");
            });
            assertThat(held.isHeld()).isTrue();
        }
        assertThat(err.toString()).contains(" locks '/lock;reboot'");
    }

    @Test
    void theShellDoesNotCompleteAPathThatWouldBecomeSeveralWords() {
        client.create("/names", null);
        for (String name : List.of("a b", "it's", "x' --connect evil", "x\u2003'--connect=evil")) {
            client.create("/names/" + name, null);
        }
        try (BatonCommand baton =
                new BatonCommand(new Settings(environment, dir), new PrintWriter(out), new PrintWriter(err))) {
            Completions completions =
                    new Completions(baton, new CommandTable(new PrintWriter(out), new PrintWriter(err)));

            // A busy machine can miss the short timeout of a completion.
            List<String> offered = await().atMost(Duration.ofSeconds(60))
                    .until(() -> completions.of(List.of("get", "/names/"), true), paths -> !paths.isEmpty());
            assertThat(offered).containsExactly("/names/a b", "/names/it's");
        }
    }

    @Test
    void bashReadsACompletedPathAsThatPath() throws IOException {
        List<String> paths = List.of("/plain", "/a b", "/$(echo run)", "/x;echo run", "/it's", "/*");
        // The function stands in for the tool, and eval for the operator who presses Enter.
        String script = output(Stream.ERROR, "completion", "bash") + """
                paths=("$@")
                baton() { printf '%s\\n' "${paths[@]}"; }
                COMP_WORDS=(baton get /) COMP_CWORD=2
                _baton 2>/dev/null
                echo "${COMPREPLY[0]}"
                for word in "${COMPREPLY[@]}"; do eval "printf '%s\\n' $word"; done

                baton() { echo "$4" >&3; }
                COMP_WORDS=(baton get "${COMPREPLY[1]}/")
                _baton 3>&1
                """;
        List<String> command = new ArrayList<>(List.of("bash", "-c", script, "bash"));
        command.addAll(paths);

        Process bash = new ProcessBuilder(command).start();
        List<String> lines =
                new String(bash.getInputStream().readAllBytes(), UTF_8).lines().toList();

        assertThat(lines).as("a plain path is inserted as it is").startsWith("/plain");
        assertThat(lines.subList(1, lines.size() - 1)).isEqualTo(paths);
        assertThat(lines).as("completion continues below an escaped path").endsWith("/a b/");
    }
}
