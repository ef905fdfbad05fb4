package dev.baton.server.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the scripts in the layout of the archive. A shell script stands in for Java and prints its arguments. */
@EnabledOnOs(OS.LINUX)
@Timeout(300)
@Tag("extended")
class ScriptsTest {
    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final String FLAG = "-Dzookeeper.sessionRequireClientSASLAuth=true";

    /** A stand-in for the java executable. When started in the background, it runs until it is stopped. */
    private static final String JAVA = """
            #!/bin/sh
            printf '%s\\n' "$@"
            env | grep '^BATON_'
            case "$*" in
                *-Dbaton.pidfile=*)
                    tail -f /dev/null &
                    trap 'kill $!; exit 143' TERM
                    echo 'INFO listening address=*:2181'
                    wait ;;
            esac
            """;

    @TempDir
    private Path dir;

    private final Map<String, String> environment = new HashMap<>();
    private final List<Long> started = new ArrayList<>();
    private List<String> shell = List.of("/bin/sh");
    private Path home;
    private Path conf;
    private Path data;

    private record Result(int exitCode, String output) {}

    @BeforeEach
    void install() throws IOException {
        home = dir.resolve("an archive");
        conf = Files.createDirectories(home.resolve("conf"));
        data = dir.resolve("the data");
        Files.createDirectories(home.resolve("bin"));
        for (String source : List.of("image/bin", "../tools/cli/bin")) {
            try (Stream<Path> files = Files.list(Path.of(source))) {
                for (Path file : files.toList()) {
                    Files.copy(file, home.resolve("bin").resolve(file.getFileName()));
                }
            }
        }
        Path lib = Files.createDirectories(home.resolve("lib"));
        for (String file : List.of("baton-server.jar", "baton-server.jsa", "baton.jar", "baton.jsa")) {
            Files.createFile(lib.resolve(file));
        }
        Files.writeString(conf.resolve("zoo.cfg"), "#dataDir=/old\r\n dataDir = " + data + " \r\n");
        Path java = Files.writeString(
                Files.createDirectories(dir.resolve("jdk/bin")).resolve("java"), JAVA);
        assertThat(java.toFile().setExecutable(true)).isTrue();
        assertThat(home.resolve("bin/baton").toFile().setExecutable(true)).isTrue();
        environment.putAll(Map.of("JAVA_HOME", dir + "/jdk", "PATH", System.getenv("PATH"), "USER", "zk"));
    }

    @AfterEach
    void stopServers() {
        started.forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroy));
    }

    private Result run(String script, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(shell);
        command.add(home.resolve("bin").resolve(script).toString());
        command.addAll(List.of(arguments));
        Path output = dir.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        return new Result(builder.start().waitFor(), Files.readString(output));
    }

    private String succeed(String script, String... arguments) throws IOException, InterruptedException {
        Result result = run(script, arguments);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private String fail(String script, String... arguments) throws IOException, InterruptedException {
        Result result = run(script, arguments);
        assertThat(result.exitCode()).as(result.output()).isNotZero();
        return result.output();
    }

    private List<String> javaArguments() throws IOException, InterruptedException {
        return succeed("zkServer.sh", "start-foreground").lines().toList();
    }

    private static Path require(String program) {
        Optional<Path> found = Stream.of(System.getenv("PATH").split(":"))
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(found.isPresent(), program + " is not installed");
        return found.get();
    }

    /** Restricts the scripts to busybox tools, as in a minimal base image. */
    private void useOnlyBusybox() throws IOException {
        Path busybox = require("busybox");
        Path tools = Files.createDirectory(dir.resolve("tools"));
        for (String tool : "cat dirname env grep mkdir ps readlink rm sed sleep tail tr uname".split(" ", -1)) {
            Files.createSymbolicLink(tools.resolve(tool), busybox);
        }
        shell = List.of(busybox.toString(), "sh");
        environment.put("PATH", tools.toString());
    }

    static Stream<String> settings() {
        return Stream.of(
                "export SERVER_JVMFLAGS=" + FLAG,
                "if [[ -d / ]]; then JVMFLAGS=" + FLAG + "; fi",
                "SERVER_JVMFLAGS+=' " + FLAG + "'",
                "flags=(" + FLAG + "); declare JVMFLAGS=${flags[*]}",
                "source /dev/null; JVMFLAGS=" + FLAG,
                "[ -f \"$ZOOCFGDIR/zoo.cfg\" ] && [ -d \"$ZOOKEEPER_PREFIX/lib\" ] && JVMFLAGS=" + FLAG,
                "JVMFLAGS=" + FLAG + "\n[ -f /missing ] && . /missing");
    }

    @ParameterizedTest
    @MethodSource("settings")
    void bothFilesWithSettingsMayUseBash(String content) throws IOException, InterruptedException {
        require("bash");
        for (String name : List.of("zookeeper-env.sh", "java.env")) {
            Path file = Files.writeString(conf.resolve(name), content + "\n");
            assertThat(javaArguments()).as(name).contains(FLAG);
            Files.delete(file);
        }
    }

    @ParameterizedTest
    @MethodSource("settings")
    void withoutBashASettingAppliesOrTheServerDoesNotStart(String content) throws IOException, InterruptedException {
        useOnlyBusybox();
        Files.writeString(conf.resolve("zookeeper-env.sh"), content + "\n");
        if (content.contains("+=") || content.contains("=(")) {
            assertThat(fail("zkServer.sh", "start-foreground")).contains("zookeeper-env.sh without bash");
        } else {
            assertThat(javaArguments()).contains(FLAG);
        }
    }

    @Test
    void aBrokenFileWithSettingsPreventsTheStart() throws IOException, InterruptedException {
        Path file = Files.writeString(conf.resolve("zookeeper-env.sh"), "if true\nJVMFLAGS=" + FLAG + "\n");
        assertThat(fail("zkServer.sh", "start-foreground")).contains("Cannot use " + file);
        Files.delete(file);
        Files.createSymbolicLink(file, Path.of("missing"));
        assertThat(fail("zkServer.sh", "start-foreground")).contains("Cannot read " + file);
    }

    @Test
    void theJmxVariablesApply() throws IOException, InterruptedException {
        environment.putAll(Map.of("JMXPORT", "9999", "JMXHOSTNAME", "zk1"));
        assertThat(javaArguments())
                .contains("-Dcom.sun.management.jmxremote.port=9999", "-Djava.rmi.server.hostname=zk1");
        environment.put("JMXDISABLE", "true");
        assertThat(javaArguments()).noneMatch(argument -> argument.contains("jmx"));
    }

    @Test
    void theCommandHasApachesMainClassLoggingAndLibraries() throws IOException, InterruptedException {
        Path logback = Files.createFile(conf.resolve("logback.xml"));
        Path plugin = Files.createFile(home.resolve("lib/plugin.jar"));
        environment.put("CLASSPATH", "/extra.jar");
        assertThat(javaArguments())
                .contains(
                        "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                        "-Dlogback.configurationFile=" + logback,
                        "-Dzookeeper.log.dir=" + home.resolve("logs"),
                        home.resolve("lib/baton-server.jar") + ":" + plugin + ":" + conf + ":/extra.jar");
        assertThat(succeed("zkServer.sh", "print-cmd")).contains("\"" + conf.resolve("zoo.cfg") + "\"");
    }

    @Test
    void theImageCreatesAConfigurationOnlyInZooConfDir() throws IOException, InterruptedException {
        // Without this jar, the scripts assume the layout of the image.
        Files.delete(home.resolve("lib/baton-server.jar"));
        Path empty = Files.createDirectory(dir.resolve("empty"));
        environment.putAll(Map.of("ZOO_CONF_DIR", conf.toString(), "ZOOCFGDIR", empty + "/"));
        assertThat(javaArguments()).doesNotContain("--environment").contains(empty + "//zoo.cfg");
        environment.put("ZOO_CONF_DIR", empty.toString());
        assertThat(javaArguments()).contains("--environment");
    }

    @Test
    void aWrongJavaHomeFallsBackToThePath() throws IOException, InterruptedException {
        environment.putAll(Map.of("JAVA_HOME", "/missing", "PATH", dir + "/jdk/bin:" + System.getenv("PATH")));
        assertThat(javaArguments()).contains(conf.resolve("zoo.cfg").toString());
        assertThat(succeed("zkCli.sh", "ls", "/").lines()).contains("ls");
    }

    @Test
    void statusGetsTheSystemPropertiesButNotThePortsOfTheServer() throws IOException, InterruptedException {
        environment.put("SERVER_JVMFLAGS", FLAG + " -Dcom.sun.management.jmxremote.port=9999 -javaagent:exporter.jar");
        environment.put("CLIENT_JVMFLAGS", "-Dzookeeper.ssl.keyStore.location=client.p12");
        assertThat(succeed("zkServer.sh", "status"))
                .contains(FLAG, "client.p12", "--tls")
                .doesNotContain("9999", "exporter.jar");
    }

    @Test
    void statusKeepsTheOptionsFileOutOfTheProcessList() throws IOException, InterruptedException {
        String password = "-Dzookeeper.ssl.keyStore.password=secret";
        Files.write(conf.resolve("jvm.options"), List.of(password, "-Dcom.sun.management.jmxremote.port=9999"));
        assertThat(succeed("zkServer.sh", "status")).contains("@/dev/stdin").doesNotContain("secret");

        Files.writeString(dir.resolve("jdk/bin/java"), "#!/bin/sh\ncat\n");
        assertThat(succeed("zkServer.sh", "status")).contains(password).doesNotContain("9999");
    }

    private long readPid() throws IOException {
        long pid = Long.parseLong(Files.readString(data.resolve("zookeeper_server.pid")));
        started.add(pid);
        return pid;
    }

    /**
     * Returns whether a process is running. In a container, an exited process can remain as a zombie, which is
     * recognized by its empty command line.
     */
    private static boolean isRunning(long pid) {
        try {
            return Files.readAllBytes(Path.of("/proc/" + pid + "/cmdline")).length > 0;
        } catch (IOException e) {
            return false;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void thePidFileIsInTheDataDirectory(boolean busybox) throws IOException, InterruptedException {
        if (busybox) {
            useOnlyBusybox();
        }
        Path other = Files.move(conf.resolve("zoo.cfg"), conf.resolve("other.cfg"));
        assertThat(succeed("zkServer.sh", "start", "other.cfg")).contains("Starting zookeeper ... STARTED");
        long first = readPid();
        await().atMost(LIMIT).until(() -> Files.readString(outputFile()).contains("listening"));
        assertThat(fail("zkServer.sh", "start", other.toString())).contains("already running as process " + first);

        assertThat(succeed("zkServer.sh", "restart", "other.cfg", "--strict")).contains("STOPPED", "STARTED");
        long second = readPid();
        assertThat(isRunning(first)).isFalse();
        await().atMost(LIMIT).until(() -> Files.readString(outputFile()).contains("listening"));
        assertThat(outputFile()).content().contains("--strict");

        assertThat(succeed("zkServer.sh", "stop", "other.cfg")).contains("Stopping zookeeper ... STOPPED");
        assertThat(isRunning(second)).isFalse();
        assertThat(succeed("zkServer.sh", "stop", "other.cfg"))
                .contains("no zookeeper to stop")
                .doesNotContain("STOPPED");
    }

    private Path outputFile() throws IOException {
        try (Stream<Path> files = Files.list(home.resolve("logs"))) {
            return files.filter(file -> file.toString().matches(".*/zookeeper-zk-server-.+\\.out"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"QuorumPeerMain", "-Dbaton.pidfile=/of/another/server QuorumPeerMain", "editor"})
    void stopEndsAServerOfApachesScriptButNoOtherProcess(String command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("/bin/sh", "-c", "echo; read line", command).start();
        try {
            assertThat(process.getInputStream().read()).isEqualTo('\n');
            Files.writeString(
                    Files.createDirectory(data).resolve("zookeeper_server.pid"), Long.toString(process.pid()));
            boolean apache = command.equals("QuorumPeerMain");
            assertThat(succeed("zkServer.sh", "stop").contains("STOPPED")).isEqualTo(apache);
            assertThat(isRunning(process.pid())).isEqualTo(!apache);
        } finally {
            process.destroy();
        }
    }

    @Test
    void startDoesNotCreateADataDirectoryThatMustExist() throws IOException, InterruptedException {
        environment.put("ZOO_DATADIR_AUTOCREATE_DISABLE", "1");
        assertThat(fail("zkServer.sh", "start")).contains("FAILED TO START", "zkServer-initialize.sh");
        assertThat(data).doesNotExist();
    }

    @Test
    void initializeDeletesDataOnlyIfForced() throws IOException, InterruptedException {
        succeed("zkServer-initialize.sh", "--myid=2");
        assertThat(data.resolve("initialize")).exists();
        Path log = Files.createFile(data.resolve("version-2/log.1"));
        assertThat(fail("zkServer-initialize.sh", "--myid", "3")).contains("--force");
        assertThat(data.resolve("myid")).hasContent("2");
        succeed("zkServer-initialize.sh", "--myid", "3", "--force");
        assertThat(data.resolve("myid")).hasContent("3");
        assertThat(log).doesNotExist();
    }

    @Test
    void initializeWritesItsMarkerWhereTheServerLooksForIt() throws IOException, InterruptedException {
        Files.writeString(conf.resolve("zoo.cfg"), "dataDir=data\ndataLogDir=log\n");
        succeed("zkServer-initialize.sh");
        assertThat(dir.resolve("log/initialize")).exists();
    }

    /** Returns the ways to write the option KEY=VALUE that a properties file allows. */
    static Stream<String> spellings() {
        return Stream.of(
                "KEY VALUE",
                "KEY : VALUE \r\n",
                "\uFEFFKEY=VALUE\n",
                "KEY=\\\r\n    VALUE\r\n",
                "KEY=\\VALUE\n",
                "# a comment \\\nKEY=VALUE\n",
                "other=ends in \\\\\nKEY=VALUE\n",
                "KEY=VALUE\nother=\\\n  KEY=false\n");
    }

    @ParameterizedTest
    @MethodSource("spellings")
    void theScriptsFindTheDataDirectoryOfTheServer(String spelling) throws IOException, InterruptedException {
        Files.writeString(
                conf.resolve("zoo.cfg"), spelling.replace("KEY", "dataDir").replace("VALUE", data.toString()));
        String expected = "could not find file " + data.resolve("zookeeper_server.pid");
        assertThat(succeed("zkServer.sh", "stop")).contains(expected);
        useOnlyBusybox();
        assertThat(succeed("zkServer.sh", "stop")).contains(expected);
    }

    @ParameterizedTest
    @MethodSource("spellings")
    void theShellDoesNotFallBackToPlaintext(String spelling) throws IOException, InterruptedException {
        // Use upper case, because a backslash before a lowercase "t" would mean a tab in a properties file.
        Files.writeString(
                dir.resolve("client.cfg"),
                spelling.replace("KEY", "zookeeper.client.secure").replace("VALUE", "TRUE"));
        assertThat(succeed("zkCli.sh", "-client-configuration", "client.cfg", "ls", "/")
                        .lines())
                .contains("BATON_TLS=TRUE");
    }

    @Test
    void theShellReadsTheTlsSwitchFromAFileInUtf16() throws IOException, InterruptedException {
        Files.writeString(
                dir.resolve("client.cfg"), "\uFEFFzookeeper.client.secure=true\r\n", StandardCharsets.UTF_16LE);
        assertThat(succeed("zkCli.sh", "-client-configuration", "client.cfg", "ls", "/")
                        .lines())
                .contains("BATON_TLS=true");
    }

    @Test
    void theShellPassesPasswordsAsTheClientReadsThem() throws IOException, InterruptedException {
        Files.writeString(dir.resolve("client.cfg"), "zookeeper.ssl.keyStore.password=a\\=b\\\\c\n");
        environment.put("CLIENT_JVMFLAGS", "-Dzookeeper.client.secure=true -Dzookeeper.ssl.trustStore.password=d\\e\\");
        assertThat(succeed("zkCli.sh", "-client-configuration", "client.cfg", "ls", "/"))
                .contains("BATON_TLS_PASSWORD=a=b\\c\n", "BATON_TLS_TRUST_PASSWORD=d\\e\\\n");

        Files.writeString(dir.resolve("password"), "secret\r\n");
        environment.put("JVMFLAGS", "-Dzookeeper.ssl.keyStore.passwordPath=password");
        assertThat(succeed("zkCli.sh", "ls", "/")).contains("BATON_TLS_PASSWORD=secret\n");
    }

    @Test
    void theShellIgnoresCmdAndRunsItsOwnCommandsAlone() throws IOException, InterruptedException {
        assertThat(succeed("zkCli.sh", "-cmd", "get", "/a").lines())
                .containsSequence(home.resolve("lib/baton.jar").toString(), "get", "/a");
        Files.writeString(home.resolve("bin/baton"), "#!/bin/sh\necho \"$BATON_CONNECT $*\"; cat; exit 3\n");
        assertThat(run("zkCli.sh", "-server", "zk1", "quit")).isEqualTo(new Result(3, "zk1 shell\nquit\n"));
    }

    @Test
    void aLocaleThatIsNotInstalledIsReplaced() throws IOException, InterruptedException {
        require("locale");
        Files.writeString(dir.resolve("jdk/bin/java"), "#!/bin/sh\necho \"LC_ALL=$LC_ALL\"\n");
        environment.put("LANG", "C.UTF-8");
        assertThat(succeed("baton", "version").lines()).contains("LC_ALL=");
        environment.put("LC_PAPER", "xx_XX.UTF-8");
        assertThat(succeed("baton", "version").lines()).contains("LC_ALL=C.UTF-8");
    }

    /** The variables are meant for the server, or for other programs of the machine. */
    @ParameterizedTest
    @CsvSource({
        "JAVA_TOOL_OPTIONS, -XX:+UseG1GC -Xms128m",
        "JDK_JAVA_OPTIONS, -XX:+UseZGC -Xms128m",
        "_JAVA_OPTIONS, -XX:+UseParallelGC",
        "BATON_JAVA_OPTS, -XX:+UseG1GC"
    })
    void javaStartsWithTheOptionsInTheEnvironment(String variable, String options)
            throws IOException, InterruptedException {
        // The real Java checks the options, and prints its version instead of running the program.
        Files.writeString(
                dir.resolve("jdk/bin/java"),
                "#!/bin/sh\nfor word; do shift; case $word in -X*) set -- \"$@\" \"$word\" ;; esac; done\nexec '"
                        + System.getProperty("java.home") + "/bin/java' \"$@\" -version\n");
        Files.delete(home.resolve("lib/baton.jsa"));
        Files.delete(home.resolve("lib/baton-server.jsa"));
        environment.put(variable, options);

        succeed("baton", "version");
        succeed("zkCli.sh", "ls", "/");
        succeed("zkServer.sh", "version");
        succeed("zkServer.sh", "status");
    }

    @Test
    void cleanupFailsUnlessTheServerPurges() throws IOException, InterruptedException {
        assertThat(succeed("zkCleanup.sh", "-n", "3")).contains("when the disk is nearly full");
        Files.writeString(conf.resolve("zoo.cfg"), "autopurge.purgeInterval=12\n");
        assertThat(succeed("zkCleanup.sh", "-n", "3")).contains("every 12h");
        Files.writeString(conf.resolve("zoo.cfg"), "autopurge.purgeInterval=30m\n");
        assertThat(succeed("zkCleanup.sh", "-n", "3")).contains("every 30m");
        Files.writeString(conf.resolve("zoo.cfg"), "autopurge.purgeInterval=0ms\n");
        assertThat(fail("zkCleanup.sh", "-n", "3")).contains("autopurge.purgeInterval=1");
    }

    @Test
    void theShellReadsTheFilesWithSettings() throws IOException, InterruptedException {
        Files.writeString(dir.resolve("password"), "secret\n");
        Files.writeString(dir.resolve("jaas.conf"), "Client {\n};\n");
        Files.writeString(
                dir.resolve("client.cfg"), "zookeeper.ssl.keyStore.location = file.p12\r\nzookeeper.ssl.crl=true\r\n");
        Files.writeString(conf.resolve("java.env"), """
                CLIENT_JVMFLAGS='-Dzookeeper.client.secure=true -Dzookeeper.ssl.keyStore.location=flag.p12'
                JVMFLAGS='-Dzookeeper.ssl.keyStore.passwordPath=password -Djava.security.auth.login.config=jaas.conf'
                """);
        assertThat(succeed("zkCli.sh", "-client-configuration", "client.cfg", "ls", "/")
                        .lines())
                .contains("BATON_TLS=true", "BATON_TLS_CERTIFICATE=file.p12", "BATON_TLS_PASSWORD=secret")
                .anyMatch(line -> line.contains("does not support SASL"))
                .anyMatch(line -> line.contains("ignores zookeeper.ssl.crl"));
        Files.writeString(dir.resolve("client.cfg"), "zookeeper.ssl.client.keyStore.location=client-only.pem\n");
        assertThat(succeed("zkCli.sh", "-client-configuration", "client.cfg", "ls", "/"))
                .contains("BATON_TLS_CERTIFICATE=client-only.pem")
                .doesNotContain("secret");
        assertThat(fail("zkCli.sh", "-client-configuration", "missing.cfg", "ls", "/"))
                .contains("missing.cfg");
    }

    @Test
    void ncCanCheckAPortThatSendsNothing() throws IOException, InterruptedException {
        shell = List.of(require("bash").toString());
        try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getByName("127.0.0.1"))) {
            succeed("nc", "-vz", "127.0.0.1", Integer.toString(silent.getLocalPort()), "-w60");
        }
        fail("nc", "-z", "127.0.0.1", "1");
    }
}
