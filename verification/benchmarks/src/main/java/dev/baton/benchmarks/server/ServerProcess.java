package dev.baton.benchmarks.server;

import dev.baton.benchmarks.load.LoadFailedException;
import dev.baton.benchmarks.load.RawConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** One server process. Its data directory survives restarts. Not thread-safe. */
public final class ServerProcess implements Deployment {
    private static final Duration START_WITHIN = Duration.ofSeconds(300);
    private static final int PROBE_MILLIS_MIN = 250;
    private static final int PROBE_MILLIS_MAX = 30_000;
    private static final long PROBE_PAUSE_NANOS = 2_000_000;
    private static final int LOG_LINES_SHOWN = 20;

    private final ServerKind kind;
    private final ServerOptions options;
    private final Path directory;
    private final int port;
    private Process process;
    private long startNanos;

    private ServerProcess(ServerKind kind, ServerOptions options, Path directory, int port) throws IOException {
        this.kind = kind;
        this.options = options;
        this.directory = directory;
        this.port = port;
        this.process = launch();
    }

    /** Starts a server on an empty data directory, without waiting for it to serve. */
    public static ServerProcess start(ServerKind kind, ServerOptions options) throws IOException {
        return start(kind, options, Duration.ofSeconds(2));
    }

    /** Starts a server with the given {@code tickTime}. It grants session timeouts of 2 to 20 ticks. */
    public static ServerProcess start(ServerKind kind, ServerOptions options, Duration tick) throws IOException {
        return start(kind, options, Ports.free(), 0, List.of("tickTime=" + tick.toMillis()));
    }

    /**
     * Starts an ensemble member on an empty data directory, without waiting for it to serve.
     *
     * @param id the member's id, or 0 for a standalone server
     * @param lines additional lines of its zoo.cfg, besides the directory and the client port
     */
    static ServerProcess start(ServerKind kind, ServerOptions options, int port, int id, List<String> lines)
            throws IOException {
        Files.createDirectories(options.home());
        Path directory = Files.createTempDirectory(options.home(), kind.name().toLowerCase(Locale.ROOT) + "-");
        Files.writeString(directory.resolve("zoo.cfg"), configuration(directory, port, options, lines));
        Files.writeString(directory.resolve("logback.xml"), logging());
        if (id != 0) {
            Files.createDirectories(directory.resolve("data"));
            Files.writeString(directory.resolve("data").resolve("myid"), Integer.toString(id));
        }
        return new ServerProcess(kind, options, directory, port);
    }

    /** Returns the zoo.cfg. It uses defaults wherever possible, as operators do. */
    private static String configuration(Path directory, int port, ServerOptions options, List<String> lines) {
        String admin = options.adminServer() ? "admin.serverPort=" + Ports.free() : "admin.enableServer=false";
        return """
                dataDir=%s
                clientPort=%d
                maxClientCnxns=0
                %s
                4lw.commands.whitelist=*
                %s
                """.formatted(directory.resolve("data"), port, admin, String.join("\n", lines));
    }

    private static String logging() {
        return """
                <configuration>
                  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
                  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
                    <encoder><pattern>%d %-5level %logger{24} - %msg%n</pattern></encoder>
                  </appender>
                  <root level="WARN"><appender-ref ref="stdout"/></root>
                </configuration>
                """;
    }

    private Process launch() throws IOException {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options.jvmOptions());
        boolean member = options.likeScripts() || Files.exists(dataDir().resolve("myid"));
        if (options.likeScripts()) {
            command.addAll(kind.scriptOptions(options));
        }
        if (!options.likeScripts() || kind == ServerKind.APACHE) {
            command.add("-Dlogback.configurationFile=" + directory.resolve("logback.xml"));
        }
        command.addAll(List.of("-cp", options.classPathOf(kind), kind.mainClass(member)));
        command.add(directory.resolve("zoo.cfg").toString());
        startNanos = System.nanoTime();
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()))
                .start();
    }

    /** Returns the directory with the server's data. */
    public Path dataDir() {
        return directory.resolve("data");
    }

    private Path logFile() {
        return directory.resolve("server.log");
    }

    @Override
    public ServerKind kind() {
        return kind;
    }

    public int port() {
        return port;
    }

    @Override
    public int port(int lane) {
        return port;
    }

    @Override
    public List<ServerProcess> processes() {
        return List.of(this);
    }

    public long pid() {
        return process.pid();
    }

    /**
     * Waits until the server replies to a request in a new session.
     *
     * @param firstRequest the frame of the request
     * @return the time since the start of the process
     * @throws LoadFailedException if the process exits or does not serve in time
     */
    public Duration awaitServing(byte[] firstRequest) {
        int answerWithinMillis = PROBE_MILLIS_MIN;
        long askedNanos = System.nanoTime();
        while (System.nanoTime() - askedNanos < START_WITHIN.toNanos()) {
            if (!process.isAlive()) {
                throw new LoadFailedException(
                        kind.label() + " server exited with code " + process.exitValue() + logTail());
            }
            // A starting server may accept a connection and never reply, so the timeout starts short. It then grows,
            // since a server on a busy machine may need longer.
            try (var connection = RawConnection.open(port, answerWithinMillis)) {
                connection.call(firstRequest);
                return Duration.ofNanos(System.nanoTime() - startNanos);
            } catch (SocketTimeoutException noAnswer) {
                answerWithinMillis = Math.min(PROBE_MILLIS_MAX, answerWithinMillis * 2);
            } catch (IOException notYet) {
                LockSupport.parkNanos(PROBE_PAUSE_NANOS);
            }
        }
        throw new LoadFailedException(kind.label() + " server is not serving after " + START_WITHIN + logTail());
    }

    @Override
    public String logTail() {
        try {
            List<String> lines = Files.readAllLines(logFile(), StandardCharsets.UTF_8);
            List<String> tail = lines.subList(Math.max(0, lines.size() - LOG_LINES_SHOWN), lines.size());
            return tail.isEmpty() ? "" : System.lineSeparator() + String.join(System.lineSeparator(), tail);
        } catch (IOException e) {
            return "";
        }
    }

    @Override
    public long cpuNanos() {
        return ProcessFiles.cpuNanos(pid());
    }

    @Override
    public long writtenBytes() {
        return ProcessFiles.writtenBytes(pid());
    }

    /** Waits for some time, and returns the share of one core that the process has used meanwhile, in percent. */
    public double cpuPercentDuring(Duration time) throws InterruptedException {
        long cpuBefore = cpuNanos();
        long nanosBefore = System.nanoTime();
        TimeUnit.NANOSECONDS.sleep(time.toNanos());
        return 100.0 * (cpuNanos() - cpuBefore) / (System.nanoTime() - nanosBefore);
    }

    /** Returns the bytes of physical memory that the process uses now. */
    public long residentBytes() {
        return ProcessFiles.status(pid(), "VmRSS") * 1024;
    }

    /** Returns the number of snapshot files. By default, neither server deletes any. */
    public long snapshots() {
        try (Stream<Path> files = Files.list(dataDir().resolve("version-2"))) {
            return files.filter(file -> file.getFileName().toString().startsWith("snapshot."))
                    .count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the number of threads in the process, including the JVM's own. */
    public long threads() {
        return ProcessFiles.status(pid(), "Threads");
    }

    /** Returns the bytes of live objects after a full garbage collection. */
    public long liveHeapBytes() throws IOException, InterruptedException {
        return ProcessFiles.liveHeapBytes(pid());
    }

    /**
     * Returns the reported mode: {@code leader}, {@code follower} or {@code standalone}, or an empty string while the
     * server is not serving.
     */
    String mode() {
        return reported("srvr", "Mode:");
    }

    /** Returns the number of sessions that are connected to this server. */
    public long sessions() {
        return ask("cons").lines().filter(line -> line.contains("sid=")).count();
    }

    /** Sends a four-letter word, and returns the rest of the reply line that starts with the prefix. */
    private String reported(String word, String prefix) {
        return ask(word)
                .lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()).strip())
                .findFirst()
                .orElse("");
    }

    private String ask(String word) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), PROBE_MILLIS_MAX);
            socket.setSoTimeout(PROBE_MILLIS_MAX);
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException notThere) {
            return "";
        }
    }

    /** Shuts the server down gracefully. */
    public void stop() throws InterruptedException {
        process.destroy();
        if (!process.waitFor(120, TimeUnit.SECONDS)) {
            throw new LoadFailedException(kind.label() + " server did not shut down gracefully" + logTail());
        }
    }

    /** Kills the server. */
    public void kill() throws InterruptedException {
        process.destroyForcibly();
        process.waitFor();
    }

    /** Starts a stopped or killed server again on the same data. */
    public void restart() throws IOException {
        process = launch();
    }

    @Override
    public void close() {
        process.destroyForcibly();
        try {
            process.waitFor();
            ProcessFiles.deleteTree(directory);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
