package dev.baton.testing.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The immutable settings of a server.
 *
 * @param dataDir the directory of the log and the snapshots
 * @param config the lines of zoo.cfg except dataDir and clientPort
 * @param properties the system properties, as operators set them with -D
 * @param heapMegabytes the maximum heap of a separate process
 * @param ownProcess whether a Baton server runs in a separate process, as Apache's servers always do
 * @param jar the runnable jar of another build of Baton, or null for the server of this build
 */
public record ServerSettings(
        Path dataDir,
        Map<String, String> config,
        Map<String, String> properties,
        int heapMegabytes,
        boolean ownProcess,
        @Nullable Path jar) {
    /** The user and the password of the super user that {@link #forSuites()} configures. */
    public static final String SUPER = "super:secret";

    /** Base64(SHA-1({@link #SUPER})). */
    private static final String SUPER_DIGEST = Digests.idOf(SUPER);

    /** The interval at which the test servers check for expired container and TTL znodes. */
    static final long CONTAINER_CHECK_MILLIS = 300;

    /** The minimum session timeout that the test servers grant. */
    public static final int SESSION_TIMEOUT_MILLIS_MIN = 1_000;

    /** The maximum session timeout that the test servers grant. */
    public static final int SESSION_TIMEOUT_MILLIS_MAX = 60_000;

    public ServerSettings {
        config = Map.copyOf(config);
        properties = Map.copyOf(properties);
    }

    /**
     * Returns the default test settings: all features that a suite can use, frequent container checks, short ticks and
     * a new directory.
     */
    public static ServerSettings forSuites() {
        return forSuites(freshDirectory());
    }

    /** Like {@link #forSuites()}, but with the given directory. */
    public static ServerSettings forSuites(Path dataDir) {
        Map<String, String> config = new LinkedHashMap<>();
        config.put("tickTime", "500");
        config.put("minSessionTimeout", String.valueOf(SESSION_TIMEOUT_MILLIS_MIN));
        config.put("maxSessionTimeout", String.valueOf(SESSION_TIMEOUT_MILLIS_MAX));
        config.put("maxClientCnxns", "0");
        config.put("admin.enableServer", "false");
        config.put("4lw.commands.whitelist", "*");
        config.put("extendedTypesEnabled", "true");
        config.put("enforceQuota", "true");
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("zookeeper.DigestAuthenticationProvider.superDigest", SUPER_DIGEST);
        properties.put("znode.container.checkIntervalMs", String.valueOf(CONTAINER_CHECK_MILLIS));
        properties.put("zookeeper.preAllocSize", "1024");
        return new ServerSettings(dataDir, config, properties, 256, false, null);
    }

    public ServerSettings withConfig(String key, String value) {
        Map<String, String> changed = new LinkedHashMap<>(config);
        changed.put(key, value);
        return new ServerSettings(dataDir, changed, properties, heapMegabytes, ownProcess, jar);
    }

    public ServerSettings withoutConfig(String key) {
        Map<String, String> changed = new LinkedHashMap<>(config);
        changed.remove(key);
        return new ServerSettings(dataDir, changed, properties, heapMegabytes, ownProcess, jar);
    }

    /**
     * Returns these settings with a system property added. A property that the JDK itself reads needs a separate
     * process.
     */
    public ServerSettings withProperty(String key, String value) {
        Map<String, String> changed = new LinkedHashMap<>(properties);
        changed.put(key, value);
        boolean javas = Stream.of("java", "jdk.", "sun.").anyMatch(key::startsWith);
        return new ServerSettings(dataDir, config, changed, heapMegabytes, ownProcess || javas, jar);
    }

    public ServerSettings withDataDir(Path directory) {
        return new ServerSettings(directory, config, properties, heapMegabytes, ownProcess, jar);
    }

    /** Returns these settings for a separate process with a limited heap. */
    public ServerSettings withHeapMegabytes(int megabytes) {
        return new ServerSettings(dataDir, config, properties, megabytes, true, jar);
    }

    /** Returns these settings for a separate process, which a test needs in order to kill it or limit its resources. */
    public ServerSettings inOwnProcess() {
        return new ServerSettings(dataDir, config, properties, heapMegabytes, true, jar);
    }

    /**
     * Returns these settings for a separate process that runs another build of Baton, or this build if the jar is null.
     */
    public ServerSettings withJar(@Nullable Path runnableJar) {
        return new ServerSettings(dataDir, config, properties, heapMegabytes, true, runnableJar);
    }

    /** Returns the text of zoo.cfg. */
    String zooCfg(String host, int port) {
        StringJoiner text = new StringJoiner("\n", "", "\n");
        text.add("dataDir=" + dataDir);
        text.add("clientPort=" + port);
        text.add("clientPortAddress=" + host);
        config.forEach((key, value) -> text.add(key + "=" + value));
        return text.toString();
    }

    private static Path freshDirectory() {
        try {
            return Files.createTempDirectory("baton-test-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
