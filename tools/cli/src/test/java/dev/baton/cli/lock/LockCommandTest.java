package dev.baton.cli.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.cli.ExitCode;
import dev.baton.cli.config.RunningJvm;
import dev.baton.cli.config.Settings;
import dev.baton.cli.main.BatonMain;
import dev.baton.cli.process.Watchdog;
import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.server.BatonServer;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The programs that a script starts must have stopped when the next client gets the lock. */
@EnabledOnOs(OS.LINUX)
@Timeout(180)
class LockCommandTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Starts a program that would run for ten minutes, and that reports its process ID. */
    private static final String PROGRAM =
            "sh -c 'echo $$ >\"$0/new\"; mv \"$0/new\" \"$0/pid\"; exec sleep 600' \"$0\"";

    @TempDir
    Path dir;

    private final StringWriter output = new StringWriter();
    private final List<ProcessHandle> processes = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();
    private BatonServer server;
    private String servers;

    @BeforeEach
    void start() {
        server = BatonServer.start(ServerOptions.DEFAULT
                .withDataDir(dir.resolve("data"))
                .withClientPort(0)
                .with(OptionTable.CLIENT_PORT_ADDRESS, "127.0.0.1")
                .with("forceSync", "no")
                .with("preAllocSize", "64")
                .withSessionTimeouts(Duration.ofSeconds(4), Duration.ofSeconds(10)));
        servers = "127.0.0.1:" + server.clientPort();
    }

    @AfterEach
    void stop() {
        processes.forEach(ProcessHandle::destroyForcibly);
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {PROGRAM + "; true", "(" + PROGRAM + " &); sleep 600", "env -i " + PROGRAM + "; true"})
    void anInterruptEndsTheProgramsOfAScript(String script) throws Exception {
        FutureTask<Integer> command = new FutureTask<>(() -> run(script));
        Thread thread = new Thread(command);
        thread.start();
        ProcessHandle program = program();

        thread.interrupt();

        assertStoppedForNextHolder(program);
        assertThat(command.get()).isNotZero();
    }

    @Test
    void aScriptThatIsKilledLeavesNoProgramBehind() throws Exception {
        FutureTask<Integer> command = new FutureTask<>(() -> run(PROGRAM + "; true"));
        new Thread(command).start();
        ProcessHandle program = program();

        program.parent().orElseThrow().destroyForcibly();

        assertStoppedForNextHolder(program);
        assertThat(command.get()).isEqualTo(128 + 9);
    }

    @Test
    void aCommandThatExitsMayLeaveADaemonBehind() throws IOException {
        assertThat(run(PROGRAM + " >/dev/null 2>&1 & exit 3")).as("%s", output).isEqualTo(3);

        assertThat(isRunning(program())).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"TERM", "KILL"})
    @Tag("extended")
    void aSignalEndsAProgramThatIgnoresSigterm(String signal) throws Exception {
        Process baton = launch("trap '' TERM; (" + PROGRAM + " &); sleep 600");
        ProcessHandle program = program();

        kill(signal, Long.toString(baton.pid()));

        assertStoppedForNextHolder(program);
    }

    @Test
    @Tag("extended")
    void aSignalToTheProcessGroupEndsAProgramWhoseScriptExitsAtOnce() throws Exception {
        Process baton = launch("trap 'exit 0' TERM; setsid " + PROGRAM + " & wait");
        ProcessHandle program = program();

        kill("TERM", "-" + baton.pid());

        assertStoppedForNextHolder(program);
    }

    @Test
    @Tag("extended")
    void aScriptMayCleanUpUnderTheLock() throws Exception {
        Process baton = launch("trap 'sleep 1 && touch \"$0/clean\"; exit' TERM; " + PROGRAM);
        ProcessHandle program = program();

        baton.destroy();

        assertStoppedForNextHolder(program);
        assertThat(dir.resolve("clean")).exists();
    }

    /** A second signal would end the cleanup. */
    @Test
    @Tag("extended")
    void aScriptMayCleanUpAfterASignalToTheProcessGroup() throws Exception {
        Process baton = launch("trap 'trap - TERM; sleep 1 && touch \"$0/clean\"; exit' TERM; " + PROGRAM);
        ProcessHandle program = program();

        kill("TERM", "-" + baton.pid());

        assertStoppedForNextHolder(program);
        assertThat(dir.resolve("clean")).exists();
    }

    /** Supervisors kill a whole group, and Ctrl-Z stops one. Programs such as {@code timeout} leave that group. */
    @ParameterizedTest
    @ValueSource(strings = {"KILL", "STOP"})
    @Tag("extended")
    void aProgramOutsideTheProcessGroupDoesNotOutliveTheLock(String signal) throws Exception {
        Process baton = launch("setsid " + PROGRAM + "; true");
        ProcessHandle program = program();
        baton.descendants().forEach(processes::add);

        kill(signal, "-" + baton.pid());

        assertStoppedForNextHolder(program);
    }

    @Test
    @Tag("extended")
    void theWatchdogSparesACommandThatRunsForSeveralLeasesAndItsDaemon() throws Exception {
        Process baton = launch(PROGRAM + " & sleep 25; exit 3");
        ProcessHandle daemon = program();
        await().atMost(PATIENCE).until(() -> watchdog(baton).isPresent());
        ProcessHandle watchdog = watchdog(baton).orElseThrow();

        assertThat(baton.waitFor()).isEqualTo(3);

        await().atMost(PATIENCE).until(() -> !isRunning(watchdog));
        assertThat(isRunning(daemon)).isTrue();
    }

    @Test
    @Tag("extended")
    void aSignalDuringTheWaitGivesUpThePlaceInTheQueue() throws Exception {
        try (BatonClient client = BatonClient.connect(servers);
                LockHandle held = Mutex.on(client, "/lock").acquire(PATIENCE)) {
            Process baton = launch("true");
            await().atMost(PATIENCE)
                    .until(() -> client.getChildren("/lock").names().size() == 2);

            baton.destroy();
            baton.waitFor();

            assertThat(client.getChildren("/lock").names()).hasSize(1);
            assertThat(held.isHeld()).isTrue();
        }
    }

    @Test
    @Tag("extended")
    void anOutageEndsAProgramThatIgnoresSigterm() throws Exception {
        FutureTask<Integer> command = new FutureTask<>(() -> run("trap '' TERM; " + PROGRAM + "; true"));
        new Thread(command).start();
        ProcessHandle program = program();

        server.close();

        assertThat(command.get()).isEqualTo(ExitCode.FAILED);
        assertThat(isRunning(program)).isFalse();
        assertThat(output.toString()).contains("May lose the lock /lock");
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    @Tag("extended")
    void theWatchdogDoesNotDependOnTheOptionsForOtherJvms(String variable) throws Exception {
        environment.put(variable, "-XX:+UseG1GC");
        Process baton = launch("printenv " + variable + " >\"$0/options\"; " + PROGRAM);
        ProcessHandle program = program();

        baton.destroyForcibly();

        assertStoppedForNextHolder(program);
        assertThat(dir.resolve("options")).hasContent("-XX:+UseG1GC");
    }

    @Test
    @Tag("extended")
    void aWatchdogThatDoesNotStartIsReported() throws Exception {
        String classPath = RunningJvm.classPath();
        FutureTask<Integer> command = new FutureTask<>(() -> run(PROGRAM));
        ProcessHandle program;
        try {
            // This is what the watchdog finds after an upgrade has removed the jar.
            System.setProperty("java.class.path", dir.resolve("removed.jar").toString());
            new Thread(command).start();
            program = program();
        } finally {
            System.setProperty("java.class.path", classPath);
        }

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(output.toString()).contains("The watchdog", Watchdog.class.getName()));
        assertThat(isRunning(program)).isTrue();
        program.destroy();
        command.get();
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"", "C", "xx_XX.UTF-8"})
    @Tag("extended")
    void theLauncherPassesTheEnvironmentOnUnchanged(@Nullable String locale) throws Exception {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Main-Class", BatonMain.class.getName());
        manifest.getMainAttributes()
                .putValue(
                        "Class-Path",
                        Stream.of(RunningJvm.classPath().split(":"))
                                .map(entry -> Path.of(entry).toUri().toString())
                                .collect(Collectors.joining(" ")));
        Path jar = dir.resolve("baton.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        ProcessBuilder builder = new ProcessBuilder("bin/baton", "lock", "--connect", servers, "/lock", "--", "env")
                .redirectError(dir.resolve("log").toFile());
        Map<String, String> variables = builder.environment();
        variables.clear();
        Stream.of("JAR", "JAVA", "SHARED_CLASSES", "home", "archive", "cache", "version", "versions")
                .forEach(name -> variables.put(name, "mine"));
        variables.put("PATH", System.getenv("PATH"));
        variables.put("JAVA_HOME", System.getProperty("java.home"));
        variables.put("BATON_JAR", jar.toString());
        if (locale != null) {
            variables.put("LC_ALL", locale);
        }

        List<String> seen = builder.start().inputReader(StandardCharsets.UTF_8).readAllLines();

        assertThat(seen)
                .as(Files.readString(dir.resolve("log")))
                .filteredOn(line -> !line.matches("(BATON_FENCING_TOKEN|BATON_RUN_\\w+|PWD|SHLVL|_)=.*"))
                .containsExactlyInAnyOrderElementsOf(variables.entrySet().stream()
                        .map(variable -> variable.getKey() + "=" + variable.getValue())
                        .toList());
    }

    private int run(String script) {
        PrintWriter out = new PrintWriter(output, true);
        Settings settings = new Settings(Map.of("BATON_CONNECT", servers), dir);
        return BatonMain.run(settings, out, out, "lock", "/lock", "--", "sh", "-c", script, dir.toString());
    }

    /** Runs the command in a JVM that leads its own process group. */
    private Process launch(String script) throws IOException {
        List<String> words =
                new ArrayList<>(List.of("setsid", RunningJvm.program().toString()));
        words.addAll(List.of("-cp", RunningJvm.classPath(), BatonMain.class.getName()));
        words.addAll(List.of("lock", "--connect", servers, "/lock", "--", "sh", "-c", script, dir.toString()));
        ProcessBuilder builder = new ProcessBuilder(words)
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("log").toFile());
        builder.environment().putAll(environment);
        Process baton = builder.start();
        processes.add(baton.toHandle());
        return baton;
    }

    private static Optional<ProcessHandle> watchdog(Process baton) {
        return baton.descendants()
                .filter(process -> process.info().commandLine().orElse("").contains(Watchdog.class.getName()))
                .findFirst();
    }

    private static void kill(String signal, String target) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + signal + " " + target)
                        .start()
                        .waitFor())
                .isZero();
    }

    private ProcessHandle program() throws IOException {
        Path file = dir.resolve("pid");
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(10)).until(() -> Files.exists(file));
        ProcessHandle program =
                ProcessHandle.of(Long.parseLong(Files.readString(file).strip())).orElseThrow();
        processes.add(program);
        return program;
    }

    private void assertStoppedForNextHolder(ProcessHandle program) throws InterruptedException {
        try (BatonClient next = BatonClient.connect(servers)) {
            boolean overlaps = Mutex.on(next, "/lock").withLock(PATIENCE, lease -> isRunning(program));
            assertThat(overlaps).as("the program runs under the next holder").isFalse();
        }
    }

    /** A zombie has no command. */
    private static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && process.info().command().isPresent();
    }
}
