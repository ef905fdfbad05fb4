package dev.baton.testing.harness;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A server that tests start and stop. It keeps its port and its directory across {@link #stop}, {@link #kill} and
 * {@link #start}. Apache's servers are separate processes. Baton's servers run in this JVM if the settings allow it.
 *
 * <p>Only the read-only methods are thread-safe.
 */
public final class ServerUnderTest implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofSeconds(60);

    private final ServerProduct kind;
    private final ServerSettings settings;
    private volatile int port;
    private final Path home;
    private volatile @Nullable RunningServer running;
    private volatile String host = "127.0.0.1";
    private List<String> launcher = List.of();

    ServerUnderTest(ServerProduct kind, ServerSettings settings) {
        this(kind, settings, Ports.free());
    }

    /** Uses a given port, which other members or clients already know. */
    ServerUnderTest(ServerProduct kind, ServerSettings settings, int port) {
        this.kind = kind;
        this.settings = settings;
        this.port = port;
        try {
            this.home = Files.createTempDirectory("baton-test-home-");
            Files.createDirectories(settings.dataDir());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns a server of another product that takes over this server's port and directory. This server must be
     * stopped.
     */
    ServerUnderTest as(ServerProduct other) {
        return successor(other, settings);
    }

    /** Returns this server with other settings. It must be stopped. */
    ServerUnderTest with(ServerSettings changed) {
        return successor(kind, changed);
    }

    private ServerUnderTest successor(ServerProduct nextKind, ServerSettings nextSettings) {
        if (alive()) {
            throw new IllegalStateException(this + " is running");
        }
        ServerLogs.unregister(this);
        return new ServerUnderTest(nextKind, nextSettings, port);
    }

    public ServerProduct kind() {
        return kind;
    }

    /** Records that a reconfiguration has moved the server to this port. */
    void movedTo(int newPort) {
        port = newPort;
    }

    /** Sets the command that launches the process from now on, and the host at which clients reach it. */
    void runElsewhere(List<String> command, String clientHost) {
        launcher = command;
        host = clientHost;
    }

    public String host() {
        return host;
    }

    public int port() {
        return port;
    }

    public String connectString() {
        return host + ":" + port;
    }

    /** Returns the main configuration file, which is rewritten on each start. */
    public Path configFile() {
        return home.resolve("zoo.cfg");
    }

    public Path dataDir() {
        return settings.dataDir();
    }

    /** Returns the directory of the log and snapshot files. */
    public Path filesDir() {
        return settings.dataDir().resolve("version-2");
    }

    /** Starts the server and waits until it serves. */
    public ServerUnderTest start() {
        spawn();
        return awaitServing();
    }

    /** Starts the process with a file descriptor limit, as {@code ulimit -n} would set, and waits until it serves. */
    public ServerUnderTest startWithDescriptors(int countMax) {
        spawn(List.of("sh", "-c", "ulimit -n " + countMax + " && exec \"$0\" \"$@\""), useArchive());
        return awaitServing();
    }

    private ServerUnderTest awaitServing() {
        await("start of " + this)
                .atMost(START_LIMIT)
                .pollInterval(Duration.ofMillis(25))
                .until(this::servesOrDied);
        if (!alive()) {
            throw new IllegalStateException(this + " died at start:\n" + log());
        }
        return this;
    }

    /** Starts the server without waiting for it to serve. */
    public void spawn() {
        if (kind == ServerProduct.APACHE || settings.ownProcess()) {
            spawn(launcher, useArchive());
            return;
        }
        if (alive()) {
            throw new IllegalStateException(this + " is running already");
        }
        running = EmbeddedServer.start(writeConfig(), settings.properties(), log());
        ServerLogs.register(this);
    }

    private String useArchive() {
        // Writing the archive costs a start, which pays off only with the many processes of the extended tier.
        return ServerProduct.isExtendedTier() ? "-XX:SharedArchiveFile=" + ClassArchive.of(kind) : "-Xshare:auto";
    }

    /** Runs a server briefly, so that its JVM writes the archive on exit. */
    static void writeClassArchive(ServerProduct kind, Path archive) {
        try (ServerUnderTest server = new ServerUnderTest(kind, ServerSettings.forSuites())) {
            server.spawn(List.of(), "-XX:ArchiveClassesAtExit=" + archive);
            server.awaitServing().stop();
        }
    }

    private void spawn(List<String> command, String archiveOption) {
        boolean isMember = settings.config().keySet().stream().anyMatch(key -> key.startsWith("server."));
        if (isMember && !ServerProduct.isExtendedTier()) {
            throw new IllegalStateException(
                    "A test that starts an ensemble of processes needs @Tag(\"extended\") and -Pextended");
        }
        if (alive()) {
            throw new IllegalStateException(this + " is running already");
        }
        Path config = writeConfig();
        List<String> args = new ArrayList<>(List.of(
                "-Xmx" + settings.heapMegabytes() + "m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xshare:auto",
                archiveOption));
        settings.properties().forEach((key, value) -> args.add("-D" + key + "=" + value));
        String logging = System.getProperty("logback.configurationFile");
        if (logging != null) {
            args.add("-Dlogback.configurationFile=" + logging);
        }
        Path jar = settings.jar();
        args.addAll(jar == null ? kind.launch(config) : List.of("-jar", jar.toString(), config.toString()));
        running = ServerProcess.start(command, args, home.resolve("server.log"));
        ServerLogs.register(this);
    }

    private Path writeConfig() {
        Path config = configFile();
        try {
            Files.writeString(config, settings.zooCfg(host, port));
            return config;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether the server is running. */
    public boolean alive() {
        RunningServer current = running;
        return current != null && current.alive();
    }

    /** Returns whether the server serves clients. */
    public boolean serves() {
        return alive() && fourLetterWord("srvr").contains("Mode: ");
    }

    private boolean servesOrDied() {
        // While it starts, Apache ZooKeeper can leave a connection open forever, so give up early and ask again.
        return !alive() || FourLetterWords.ask(connectString(), "srvr", 1_000).contains("Mode: ");
    }

    /** Kills the server, as in a crash, and waits for it to exit. */
    public void kill() {
        RunningServer current = running;
        if (current != null) {
            current.kill();
        }
    }

    /** Shuts the server down gracefully, as SIGTERM does, and waits for it to exit. */
    public void stop() {
        started().stop();
    }

    /** Suspends the server until {@link #resume}, as SIGSTOP does. */
    void pause() {
        started().pause();
    }

    /** Resumes a paused server. */
    void resume() {
        started().resume();
    }

    private RunningServer started() {
        RunningServer current = running;
        if (current == null) {
            throw new IllegalStateException(this + " was never started");
        }
        return current;
    }

    /**
     * Simulates a full disk: writes beyond the first {@code sizeBytes} of a file fail from now on. The next process has
     * no such limit.
     *
     * @return false if the system has no tool for this
     */
    public boolean runOutOfDisk(long sizeBytes) {
        return ProcessSignals.limitFiles(pid(), sizeBytes);
    }

    /**
     * Prevents the process from opening any more files or connections, until it is restarted.
     *
     * @return false if the system has no tool for this
     */
    public boolean runOutOfDescriptors() {
        return ProcessSignals.takeDescriptors(pid());
    }

    /** Waits for the server to exit on its own. */
    public void awaitEnd(Duration timeout) {
        await("end of " + this)
                .atMost(timeout)
                .pollInterval(Duration.ofMillis(25))
                .until(() -> !alive());
    }

    public long pid() {
        return started().pid();
    }

    /** Returns the log of the server, or the last part of a long log. */
    public String log() {
        RunningServer current = running;
        return current == null ? "" : current.output();
    }

    /** Returns the reply to a four-letter word, or an empty string if the server does not reply. */
    public String fourLetterWord(String word) {
        return FourLetterWords.ask(connectString(), word);
    }

    /** Returns the last zxid that the server has applied. */
    public long lastZxid() {
        return FourLetterWords.lastZxid(connectString());
    }

    /** Returns a value from the reply to {@code mntr}. */
    public String monitored(String key) {
        return FourLetterWords.monitored(connectString(), key);
    }

    /** Kills the server and removes its files. */
    @Override
    public void close() {
        kill();
        ServerLogs.unregister(this);
        deleteTree(home);
        deleteTree(settings.dataDir());
    }

    static void deleteTree(Path root) {
        if (!Files.exists(root)) {
            return;
        }
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return kind + " server at " + connectString();
    }
}
