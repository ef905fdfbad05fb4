package dev.baton.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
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
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Unpacks the archive and uses its scripts, on a Java runtime with only the modules that the server needs. The processes
 * get no environment variables except those of this test.
 */
class ArchiveIT {
    /** The modules of the container image; the command line needs no others. */
    private static final String MODULES =
            "java.base,java.logging,java.management,java.naming,java.security.sasl,java.xml,"
                    + "jdk.jfr,jdk.management,jdk.unsupported,jdk.crypto.ec,jdk.httpserver";

    private static final Duration START_MAX = Duration.ofSeconds(120);

    /** Java names this source for each class that it takes from the archive of the scripts. */
    private static final String FROM_ARCHIVE = "source: shared objects file (top)";

    /** A relative link of Markdown, without its heading. */
    private static final Pattern LINK = Pattern.compile("]\\(([^)#:\\s]+)[)#]");

    @TempDir
    private static Path runtimes;

    @TempDir
    private Path dir;

    private Path home;
    private int port;

    @BeforeAll
    static void link() throws IOException {
        String jlink = Path.of(System.getProperty("java.home"), "bin", "jlink").toString();
        run(runtimes, jlink, "--add-modules", MODULES, "--output", java().toString());
        // Runtimes from a package have an archive of the classes of Java. The scripts add those of Baton.
        run(runtimes, java().resolve("bin/java").toString(), "-Xshare:dump");
    }

    private static Path java() {
        return runtimes.resolve("Java 17");
    }

    @BeforeEach
    void unpack() throws IOException {
        Path archive;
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
        port = freePort();
        Files.writeString(home.resolve("conf/jvm.options"), "-Xlog:class+load\n", StandardOpenOption.APPEND);
        Path config = home.resolve("conf/zoo.cfg");
        Files.writeString(
                config,
                Files.readString(config)
                                .replace("clientPort=2181", "clientPort=" + port)
                                .replace("dataDir=data", "dataDir=" + dir.resolve("data"))
                        + "admin.serverPort=" + freePort() + "\n");
    }

    @AfterEach
    void stop() {
        assertThat(run(script("zkServer.sh"), "stop")).contains("STOPPED");
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    private String script(String name) {
        return home.resolve("bin").resolve(name).toString();
    }

    private String run(String... command) {
        return run(dir, command);
    }

    /** Runs a command to its end and returns its output. */
    private static String run(Path dir, String... command) {
        try {
            Path output = Files.createTempFile(dir, "output", ".txt");
            ProcessBuilder builder = new ProcessBuilder(command)
                    .directory(dir.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile());
            builder.environment().clear();
            builder.environment().put("PATH", "/usr/bin:/bin");
            builder.environment().put("HOME", dir.toString());
            builder.environment().put("JAVA_HOME", java().toString());
            Process process = builder.start();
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
                        .contains("A standalone server has no spare member."));
        // The environment has no locale, as in a cron job.
        String create = "'%s' create --connect %s /a \"$(printf 'gr\\303\\274n')\"".formatted(script("baton"), server);
        assertThat(run("sh", "-c", create)).contains("/a");
        assertThat(run(script("zkCli.sh"), "-server", server, "get", "/a")).contains("gr\u00fcn");
        assertThat(run(script("baton"), "doctor", home.resolve("conf/zoo.cfg").toString()))
                .contains("purge", "the working directory of the server")
                .doesNotContain("ERROR", "is not known");
        onlyATerminalChangesTheOutput(server);
        if (Boolean.getBoolean("baton.full")) {
            eachAnswerTakesLessThanASecond(server);
        }
        Path log = home.resolve("logs/zookeeper.out");
        assertThat(Files.readString(log)).contains("serving mode=standalone", FROM_ARCHIVE);
        List<Path> archives = archives();
        assertThat(archives).hasSize(2);

        ProcessHandle crashed = ProcessHandle.of(
                        Long.parseLong(Files.readString(home.resolve("logs/zookeeper_server.pid"))
                                .strip()))
                .orElseThrow();
        crashed.destroyForcibly();
        await().atMost(START_MAX).until(() -> !crashed.isAlive());
        // After a reboot, another process can have the number of the server. This start also writes log files.
        Process other = new ProcessBuilder("sleep", "600").start();
        Files.writeString(home.resolve("logs/zookeeper_server.pid"), String.valueOf(other.pid()));
        Files.writeString(
                home.resolve("conf/jvm.options"),
                "-Dlogback.configurationFile=conf/logback.xml\n",
                StandardOpenOption.APPEND);
        try {
            assertThat(run(script("zkServer.sh"), "restart")).contains("STOPPED", "STARTED");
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

    /** The program {@code script} gives a command a terminal. */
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

    /** Measures whole processes with their archive of classes, and takes the best of three. */
    private void eachAnswerTakesLessThanASecond(String server) {
        String lines = "status;get /a;find /;du /;export /a >a.ndjson;import a.ndjson /b;deleteall /b;digest <a.ndjson;"
                + "lock /lock -- true;doctor \"$1\";status --connect 127.0.0.1:1;get /a --connect 127.0.0.1:1;leader --connect 127.0.0.1:1";
        Map<String, Long> millis = new LinkedHashMap<>();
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
                // A command that fails at once must not count as a fast answer.
                assertThat(output)
                        .as(line)
                        .containsIgnoringCase(line.endsWith("127.0.0.1:1") ? "connection refused" : "exit=0");
            }
        }
        System.out.println("Milliseconds of the commands: " + millis);
        assertThat(millis).allSatisfy((line, best) -> assertThat(best).as(line).isLessThan(1000));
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

    /** Returns the archives of the server and of the command line. */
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
}
