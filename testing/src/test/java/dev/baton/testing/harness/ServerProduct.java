package dev.baton.testing.harness;

import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The two kinds of server that the suites compare. Each server runs in a separate process, started as an operator
 * starts it.
 */
public enum ServerProduct {
    /** The released Apache ZooKeeper server jar, which defines the expected behavior. */
    APACHE {
        @Override
        List<String> launch(Path config) {
            // With -Dbaton.zookeeper.jars=DIRECTORY, the jars of another release replace those of the build.
            String other = System.getProperty("baton.zookeeper.jars");
            String classPath = other == null
                    ? libraries()
                    : Arrays.stream(libraries().split(File.pathSeparator))
                            .filter(jar -> !new File(jar).getName().startsWith("zookeeper-"))
                            .collect(Collectors.joining(
                                    File.pathSeparator, other + File.separator + "*" + File.pathSeparator, ""));
            return List.of("-cp", classPath, "org.apache.zookeeper.server.quorum.QuorumPeerMain", config.toString());
        }
    },
    /** Baton's runnable jar, or its classes if the build has not created the jar yet. */
    BATON {
        @Override
        List<String> launch(Path config) {
            return runnableJar()
                    .map(jar -> List.of("-jar", jar.toString(), config.toString()))
                    .orElseGet(
                            () -> List.of("-cp", System.getProperty("java.class.path"), BATON_MAIN, config.toString()));
        }
    };

    /**
     * Returns the jars on the class path, excluding this build's modules. A {@link ClassArchive} cannot be created from
     * class directories, and every change to a module would invalidate the archive.
     */
    public static String libraries() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> entry.endsWith(".jar") && !entry.contains(BUILD_DIRECTORY))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static final String BUILD_DIRECTORY = File.separator + "target" + File.separator;
    private static final String BATON_MAIN = "dev.baton.server.main.BatonServerMain";

    /** Returns the kinds of server for which {@link #isTested()} is true. */
    public static List<ServerProduct> tested() {
        return Arrays.stream(values()).filter(ServerProduct::isTested).toList();
    }

    /**
     * Returns whether this build runs all suites on this kind of server. Without the {@code extended} profile, only the
     * client and recipe suites run on Apache ZooKeeper, and only on a standalone server.
     */
    public boolean isTested() {
        return this == BATON || isExtendedTier();
    }

    static boolean isExtendedTier() {
        return Boolean.getBoolean("baton.extended") || Boolean.getBoolean("baton.full");
    }

    /** Returns the part of the command line that follows the JVM options. */
    abstract List<String> launch(Path config);

    /** Returns the command that starts this server. The name of the configuration file must follow. */
    public String commandLine() {
        List<String> launch = launch(Path.of("zoo.cfg"));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return java + " -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:SharedArchiveFile=" + ClassArchive.of(this) + " "
                + String.join(" ", launch.subList(0, launch.size() - 1));
    }

    /** Returns a server of this kind with the given settings. The test must start it. */
    public ServerUnderTest server(ServerSettings settings) {
        return new ServerUnderTest(this, settings);
    }

    /** Returns a server of this kind with the default test settings, in a new directory. The test must start it. */
    public ServerUnderTest server() {
        return server(ServerSettings.forSuites());
    }

    /**
     * Returns Baton's runnable jar if this build has already created it. In that case the class path contains the
     * module's own jar, and both are in the same directory.
     *
     * <p>If the class path contains classes instead, any jar there is a stale one from an earlier build.
     * {@code -Dbaton.server.jar=FILE} tests another build, for example to see a new test fail with the previous
     * version.
     */
    private static Optional<Path> runnableJar() {
        String other = System.getProperty("baton.server.jar");
        if (other != null) {
            return Optional.of(Path.of(other));
        }
        try {
            Path place = Path.of(Class.forName(BATON_MAIN, false, ServerProduct.class.getClassLoader())
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            Path jar = place.resolveSibling("baton-server.jar");
            return Files.isRegularFile(place) && Files.exists(jar) ? Optional.of(jar) : Optional.empty();
        } catch (ClassNotFoundException | URISyntaxException e) {
            throw new IllegalStateException("Baton's server is not on the class path", e);
        }
    }
}
