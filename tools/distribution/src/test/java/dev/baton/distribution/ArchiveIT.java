package dev.baton.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.baton.client.BatonClient;
import dev.baton.client.Transaction;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.server.PortReservation;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Unpacks the archive and uses its scripts, on a Java runtime with only the modules that the server needs. The processes
 * get no environment variables except those of this test.
 */
@Tag("extended")
class ArchiveIT {
    /** The modules of the container image; the command line needs no others. */
    private static final String MODULES =
            "java.base,java.logging,java.management,java.naming,java.security.sasl,java.xml,"
                    + "jdk.jfr,jdk.management,jdk.unsupported,jdk.httpserver";

    private static final Duration START_MAX = Duration.ofSeconds(120);

    /** The source that the JVM logs for each class that it loads from the scripts' CDS archive. */
    private static final String FROM_ARCHIVE = "source: shared objects file (top)";

    /** Matches a relative Markdown link, without its anchor. */
    private static final Pattern LINK = Pattern.compile("]\\(([^)#:\\s]+)[)#]");

    private static final String PROGRESS = ": \\d+ %|: \\d+ s elapsed";
    private static final int ZNODES = 20_000;

    /** A command that only starts and exits, and so shows how fast this host is. */
    private static final String BASELINE = "--version";

    /** How many times as long as the baseline another command may take to answer. */
    private static final int BASELINES_MAX = 3;

    /** The digest of {@code super:secret}. */
    private static final String SUPER_DIGEST = "super:lK75jTNcA+U9vtVEw5vB51mj/w4=";

    @TempDir
    private static Path runtimes;

    @TempDir
    private Path dir;

    private final List<PortReservation> ports = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();

    /** The best time measured for each command line. */
    private final Map<String, Long> millis = new LinkedHashMap<>();

    private Path archive;
    private Path home;
    private int port;

    @BeforeAll
    static void link() throws IOException {
        String jlink = Path.of(System.getProperty("java.home"), "bin", "jlink").toString();
        run(runtimes, jlink, "--add-modules", MODULES, "--output", java().toString());
        // Packaged runtimes include a CDS archive of the JDK's classes, to which the scripts add Baton's.
        run(runtimes, java().resolve("bin/java").toString(), "-Xshare:dump");
    }

    private static Path java() {
        return runtimes.resolve("Java 25");
    }

    @BeforeEach
    void unpack() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("target"))) {
            archive = files.filter(file -> file.toString().endsWith(".tar.gz"))
                    .findFirst()
                    .orElseThrow();
        }
        Path place = Files.createDirectory(dir.resolve("a place"));
        run("tar", "xzf", archive.toAbsolutePath().toString(), "-C", place.toString());
        try (Stream<Path> files = Files.list(place)) {
            home = files.findFirst().orElseThrow();
        }
        port = reservePort();
        Files.writeString(home.resolve("conf/jvm.options"), "-Xlog:class+load\n", StandardOpenOption.APPEND);
        Path config = home.resolve("conf/zoo.cfg");
        Files.writeString(
                config,
                Files.readString(config)
                                .replace("clientPort=2181", "clientPort=" + port)
                                .replace("dataDir=data", "dataDir=" + dir.resolve("data"))
                        + "admin.serverPort=" + reservePort() + "\n");
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
        assertThat(run(script("zkServer.sh"), "stop")).containsAnyOf("STOPPED", "no zookeeper to stop");
        ports.forEach(PortReservation::close);
    }

    private int reservePort() {
        PortReservation reservation = PortReservation.open();
        ports.add(reservation);
        return reservation.port();
    }

    private String script(String name) {
        return home.resolve("bin").resolve(name).toString();
    }

    private String run(String... command) {
        return run(dir, command);
    }

    private static ProcessBuilder process(Path dir, String... command) {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(dir.toFile()).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("PATH", "/usr/bin:/bin");
        builder.environment().put("HOME", dir.toString());
        builder.environment().put("JAVA_HOME", java().toString());
        return builder;
    }

    /** Runs a command to completion and returns its output. */
    private static String run(Path dir, String... command) {
        try {
            Path output = Files.createTempFile(dir, "output", ".txt");
            Process process =
                    process(dir, command).redirectOutput(output.toFile()).start();
            if (!process.waitFor(START_MAX.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new AssertionError(List.of(command) + " does not end");
            }
            return Files.readString(output, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    @Test
    void theScriptsStartAndExamineAServer() throws IOException {
        assertThat(run(script("zkServer.sh"), "start")).contains("STARTED");
        String server = "localhost:" + port;
        await().atMost(START_MAX)
                .untilAsserted(() -> assertThat(run(script("baton"), "status", "--connect", server))
                        .contains("standalone server, tolerates no failure"));
        // The environment has no locale, as in a cron job.
        String create = "'%s' create --connect %s /a \"$(printf 'gr\\303\\274n')\"".formatted(script("baton"), server);
        assertThat(run("sh", "-c", create)).contains("/a");
        assertThat(run(script("zkCli.sh"), "-server", server, "get", "/a")).contains("gr\u00fcn");
        assertThat(run(script("baton"), "doctor", home.resolve("conf/zoo.cfg").toString()))
                .contains("purge", "the working directory of server process")
                .doesNotContain("ERROR", "is not known");
        onlyATerminalChangesTheOutput(server);
        if (Boolean.getBoolean("baton.full")) {
            eachAnswerIsPrompt(server);
        }
        Path log;
        try (Stream<Path> files = Files.list(home.resolve("logs"))) {
            log = files.filter(file -> file.toString().endsWith(".out"))
                    .findFirst()
                    .orElseThrow();
        }
        assertThat(Files.readString(log)).contains("serving mode=standalone", FROM_ARCHIVE);
        List<Path> archives = archives();
        assertThat(archives).hasSize(2);

        ProcessHandle crashed = ProcessHandle.of(
                        Long.parseLong(Files.readString(dir.resolve("data/zookeeper_server.pid"))
                                .strip()))
                .orElseThrow();
        crashed.destroyForcibly();
        await().atMost(START_MAX).until(() -> !crashed.isAlive());
        // After a reboot, another process may have the server's old process id. This start also writes log files.
        Process other = new ProcessBuilder("sleep", "600").start();
        Files.writeString(dir.resolve("data/zookeeper_server.pid"), String.valueOf(other.pid()));
        Files.writeString(
                home.resolve("conf/jvm.options"),
                "-Dlogback.configurationFile=conf/logback-files.xml\n",
                StandardOpenOption.APPEND);
        try {
            assertThat(run(script("zkServer.sh"), "restart")).contains("no zookeeper to stop", "STARTED");
            assertThat(other.isAlive()).isTrue();
        } finally {
            other.destroy();
        }
        Path logFile = home.resolve("logs/baton.log");
        await().atMost(START_MAX)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(Files.readString(logFile)).contains("serving mode=standalone"));
        assertThat(Files.readString(log)).contains(FROM_ARCHIVE).doesNotContain("[warning]", "DEBUG");
        assertThat(archives()).isEqualTo(archives);

        Path jar = home.resolve("lib/baton-server.jar");
        Files.setLastModifiedTime(jar, FileTime.from(Instant.EPOCH));
        assertThat(classArchive(java().resolve("bin/java"), jar)).startsWith("-XX:SharedArchiveFile=");
        assertThat(archives()).hasSize(3).containsAll(archives);
    }

    /** Uses the {@code script} program to run a command on a terminal. */
    private void onlyATerminalChangesTheOutput(String server) {
        if (!Files.isExecutable(Path.of("/usr/bin/script"))) {
            System.err.println("Not run: the check of terminals needs the program script.");
            return;
        }
        String line =
                "stty cols 60; b='%s'; \"$b\" status --connect 127.0.0.1:1; echo PIPE; \"$b\" status --connect 127.0.0.1:1 | cat;"
                        + " \"$b\" du --connect %s >/dev/null";
        String[] output = run("script", "-qc", line.formatted(script("baton"), server), "/dev/null")
                .split("PIPE|Counting", -1);
        assertThat(output).hasSizeGreaterThan(2);
        assertThat(output[0]).contains("LAG", "\033[31mUNREACHABLE").doesNotContain("VERSION");
        assertThat(output[1]).contains("VERSION").doesNotContain("\033[31m");
    }

    /** Measures whole processes with their CDS archive, and takes the best of three runs. */
    private void eachAnswerIsPrompt(String server) {
        String lines = BASELINE
                + ";status;get /a;find /;du /;export /a >a.ndjson;import a.ndjson /b;deleteall /b;digest <a.ndjson;"
                + "lock /lock -- true;doctor \"$1\";status --connect 127.0.0.1:1;get /a --connect 127.0.0.1:1;leader --connect 127.0.0.1:1";
        for (int round = 0; round < 3; round++) {
            for (String line : lines.split(";", -1)) {
                long start = System.nanoTime();
                String output = run(
                        "sh",
                        "-c",
                        "BATON_CONNECT=" + server + " \"$0\" " + line + "; echo exit=$?",
                        script("baton"),
                        home.resolve("conf/zoo.cfg").toString());
                millis.merge(line, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start), Math::min);
                // Check the output too, so that a command that fails immediately does not pass as fast.
                assertThat(output)
                        .as(line)
                        .containsIgnoringCase(line.endsWith("127.0.0.1:1") ? "connection refused" : "exit=0");
            }
        }
        assertPrompt();
    }

    /**
     * Measures long-running commands from process start to their first output on a terminal. The ensemble has three
     * voters, one of which is down. The best of three runs counts.
     */
    @Test
    @EnabledIfSystemProperty(named = "baton.full", matches = "true")
    void eachFirstAnswerIsPrompt() throws Exception {
        assumeTrue(
                Files.isExecutable(Path.of("/usr/bin/script")),
                "not run: script, which provides a terminal, is not installed");
        run(script("baton"), "--version"); // writes the CDS archive
        int adminPort = reservePort();
        startTwoOfThree(adminPort);
        Files.writeString(
                dir.resolve("environment"),
                "export BATON_CONNECT=127.0.0.1:%d BATON_ADMIN=http://127.0.0.1:%d BATON_AUTH=digest:super:secret"
                        .formatted(port, adminPort));
        try (BatonClient client = BatonClient.connect("127.0.0.1:" + port);
                ServerSocket silent = new ServerSocket(0)) {
            assertThat(client.awaitConnected(START_MAX)).isTrue();
            client.create("/big", null);
            for (int first = 0; first < ZNODES; first += 500) {
                Transaction some = client.transaction();
                for (int i = first; i < first + 500; i++) {
                    some = some.create("/big/" + i, new byte[1000]);
                }
                some.commit();
            }
            String undo = "undo /big --from member1 --at 0x" + Long.toHexString(client.lastZxid());
            String add = "member add --wait --timeout 2 'server.4=127.0.0.1:2:3;127.0.0.1:%d'";
            for (int round = 0; round < 3; round++) {
                time(BASELINE, "\\d", ".", 0);
                LockHandle held = Mutex.on(client, "/held").acquire(START_MAX);
                time("lock /held -- echo mine", "Waiting for /held: held by ", process -> held.release(), "mine", 0);
                time("status", "UNREACHABLE", "UNREACHABLE", 7);
                time("status --watch", "UNREACHABLE", ArchiveIT::pressControlC, "UNREACHABLE", 130);
                time(add.formatted(1), "Waiting for the new member", "Refused: the new member is not serving", 1);
                time(
                        add.formatted(silent.getLocalPort()),
                        "Waiting for the new member",
                        "Refused: the new member is not serving",
                        1);
                time("backup save --data-dir member1 files.zip", PROGRESS, "files.zip", 0);
                time("backup save http.zip", PROGRESS, "http.zip", 0);
                time("backup verify files.zip", PROGRESS, "The backup is valid: ", 0);
                time("restore files.zip --to restored", PROGRESS, "Restored ", 0);
                time("deleteall --yes /big", PROGRESS, "Deleting /big", 0);
                assertThat(client.exists("/big")).isEmpty();
                time(undo + " --dry-run", PROGRESS, (ZNODES + 1) + " znodes to create", 0);
                time(undo + " --yes", PROGRESS, "Done: " + (ZNODES + 1) + " znodes to create", 0);
                run("rm", "-r", "restored", "files.zip", "http.zip");
            }
        }
        assertPrompt();
    }

    /** Starts two of three members. Members without data first wait a while for the third, which might have data. */
    private void startTwoOfThree(int adminPort) throws IOException {
        StringBuilder common = new StringBuilder(Files.readString(home.resolve("conf/zoo.cfg"))
                .replaceAll("(?m)^(clientPort|dataDir|admin.serverPort)=.*$", ""));
        common.append("reconfigEnabled=true\nadmin.rateLimiterIntervalInMS=0\nDigestAuthenticationProvider.superDigest="
                + SUPER_DIGEST + "\n");
        for (int id = 1; id <= 3; id++) {
            common.append("server.%d=127.0.0.1:%d:%d;127.0.0.1:%d\n"
                    .formatted(id, reservePort(), reservePort(), id == 1 ? port : reservePort()));
        }
        for (int id = 1; id <= 2; id++) {
            Path data = Files.createDirectory(dir.resolve("member" + id));
            Files.writeString(data.resolve("myid"), id + "\n");
            Path config = Files.writeString(
                    data.resolve("zoo.cfg"),
                    common + "dataDir=" + data + "\nadmin.serverPort=" + (id == 1 ? adminPort : reservePort()) + "\n");
            String jar = home.resolve("lib/baton-server.jar").toString();
            processes.add(process(dir, java().resolve("bin/java").toString(), "-jar", jar, config.toString())
                    .redirectOutput(data.resolve("output").toFile())
                    .start());
        }
    }

    private void time(String line, String first, String last, int exitCode) throws Exception {
        time(line, first, process -> {}, last, exitCode);
    }

    /**
     * Runs a command on a terminal, and records the time of its first output.
     *
     * @param first a regular expression for the first output
     * @param then runs after that output
     * @param last a string that the output contains once the command has exited
     */
    private void time(String line, String first, Consumer<Process> then, String last, int exitCode) throws Exception {
        Path output = dir.resolve("terminal");
        String command = "stty cols 200; . ./environment; exec '" + script("baton") + "' " + line;
        Pattern answer = Pattern.compile(first);
        long start = System.nanoTime();
        Process process = process(dir, "script", "-qefc", command, "/dev/null")
                .redirectOutput(output.toFile())
                .start();
        processes.add(process);
        await(line)
                .pollInterval(Duration.ofMillis(10))
                .atMost(START_MAX)
                .until(() -> !process.isAlive()
                        || answer.matcher(Files.readString(output)).find());
        millis.merge(line, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start), Math::min);
        then.accept(process);
        assertThat(process.waitFor(START_MAX.toSeconds(), TimeUnit.SECONDS))
                .as(line)
                .isTrue();
        assertThat(Files.readString(output)).as(line).containsPattern(answer).contains(last);
        assertThat(process.exitValue()).as(line).isEqualTo(exitCode);
    }

    private static void pressControlC(Process terminal) {
        PrintStream keys = new PrintStream(terminal.getOutputStream(), false, StandardCharsets.UTF_8);
        keys.write(3);
        keys.flush();
    }

    private void assertPrompt() {
        System.out.println("Milliseconds of the commands: " + millis);
        assertThat(millis)
                .allSatisfy((line, best) -> assertThat(best).as(line).isLessThan(BASELINES_MAX * millis.get(BASELINE)));
    }

    @Test
    void eachLinkLeadsToAFileOfTheArchive() throws IOException {
        List<Path> pages;
        try (Stream<Path> files = Files.walk(home)) {
            pages = files.filter(file -> file.toString().endsWith(".md")).toList();
        }
        List<Path> targets = new ArrayList<>();
        for (Path page : pages) {
            String text = Files.readString(page).replaceAll("(?ms)^```.*?^```|`[^`\n]*`", "");
            LINK.matcher(text)
                    .results()
                    .forEach(link ->
                            targets.add(page.resolveSibling(link.group(1)).normalize()));
        }
        assertThat(targets).hasSizeGreaterThan(100);
        assertThat(targets)
                .filteredOn(target -> !target.startsWith(home) || !Files.exists(target))
                .isEmpty();
    }

    /** Returns the CDS archives of the server and the CLI. */
    private List<Path> archives() throws IOException {
        try (Stream<Path> files = Files.list(dir.resolve(".cache/baton"))) {
            return files.sorted().toList();
        }
    }

    private String classArchive(Path java, Path jar) {
        String line = "JAVA='%s' JAR='%s'; . '%s'; echo \"$SHARED_CLASSES\"";
        return run("sh", "-euc", line.formatted(java, jar, script("class-archive.sh")))
                .strip();
    }

    @Test
    void theShellUsesTheTlsSettingsOfZooKeepersClient() throws IOException {
        Path file = Files.writeString(
                dir.resolve("client.cfg"),
                "zookeeper.client.secure=true\nzookeeper.ssl.trustStore.location=/etc/trust.p12\n");
        Files.writeString(home.resolve("bin/baton"), "#!/bin/sh\necho \"$@\"\nenv\n");
        assertThat(run(script("zkCli.sh"), "-client-configuration", file.toString(), "-server", "zk1:2281", "ls", "/")
                        .lines())
                .contains("ls /", "BATON_CONNECT=zk1:2281", "BATON_TLS=true", "BATON_TLS_TRUST=/etc/trust.p12")
                .noneMatch(line -> line.startsWith("BATON_TLS_CERTIFICATE"));
    }

    @Test
    void theScriptsNeedNoArchiveOfClasses() throws IOException {
        Path jar = home.resolve("lib/baton-server.jar");
        assertThat(classArchive(Path.of("/bin/false"), jar)).isEqualTo("-Xshare:auto");
        assertThat(archives()).singleElement().asString().endsWith(".new");
        Files.delete(archives().get(0));
        Files.delete(dir.resolve(".cache/baton"));
        Files.createFile(dir.resolve(".cache/baton"));
        assertThat(classArchive(java().resolve("bin/java"), jar)).isEqualTo("-Xshare:auto");
        Path beside = Files.createFile(home.resolve("lib/baton-server.jsa"));
        assertThat(classArchive(java().resolve("bin/java"), jar)).isEqualTo("-XX:SharedArchiveFile=" + beside);
    }

    @Test
    void everyUserCanReadTheArchiveAndOnlyRootCanChangeIt() {
        assertThat(run(
                                "tar",
                                "--numeric-owner",
                                "-tvzf",
                                archive.toAbsolutePath().toString())
                        .lines())
                .isNotEmpty()
                .allMatch(line -> line.matches("(-rw-r--r--|[-d]rwxr-xr-x) 0/0 .*"));
    }

    @Test
    void theUpgradeGuideReplacesWhatTheInstallationGuideSetsUp() throws IOException {
        Files.copy(archive, dir.resolve(archive.getFileName()));
        run(
                "sh",
                "-c",
                "mkdir -p opt baton-NEW/bin && echo new >baton-NEW/bin/baton && tar czf baton-NEW.tar.gz baton-NEW");
        unpackAsIn("run-the-server.md");
        assertThat(dir.resolve("opt/baton/bin/baton")).isExecutable();
        unpackAsIn("upgrade-the-server.md");
        assertThat(dir.resolve("opt/baton/bin/baton")).hasContent("new");
    }

    /** Runs a guide's commands that write to {@code /opt}, but in the test's directory. */
    private void unpackAsIn(String guide) throws IOException {
        String commands = Pattern.compile("(tar|ln) [^`\n]* /opt\\S*?(?=[`\n])")
                .matcher(Files.readString(Path.of("../../docs/how-to", guide)))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.joining("\n"));
        assertThat(run("sh", "-ec", commands.replace(" /opt", " \"$PWD\"/opt"))).isEmpty();
    }

    @Test
    void theSystemdUnitAllowsALogOnAnotherDisk() {
        assertThat(home.resolve("systemd/baton.service")).content().doesNotContain("ProtectSystem=strict");
    }
}
