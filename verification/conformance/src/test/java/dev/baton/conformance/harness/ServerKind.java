package dev.baton.conformance.harness;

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
public enum ServerKind {
    /** The published server jar of Apache ZooKeeper, which defines the expected behaviour. */
    APACHE {
        @Override
        List<String> launch(Path config) {
            return List.of("-cp", libraries(), "org.apache.zookeeper.server.quorum.QuorumPeerMain", config.toString());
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
     * Returns the libraries of the class path, without the modules of this build. Folders would prevent a {@link
     * ClassArchive}, and each change of a module would make it useless.
     */
    static String libraries() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> entry.endsWith(".jar") && !entry.contains(BUILD_DIRECTORY))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static final String BUILD_DIRECTORY = File.separator + "target" + File.separator;
    private static final String BATON_MAIN = "dev.baton.server.main.BatonServerMain";

    /** Returns the part of the command line after the options of the JVM. */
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

    /** Returns a server of this kind with the settings of the suites in a new directory. The test must start it. */
    public ServerUnderTest server() {
        return server(ServerSettings.forSuites());
    }

    /**
     * Returns Baton's runnable jar if this build has already created it. Then the class path has the module's own jar,
     * and both are in one folder.
     *
     * <p>If the class path has classes instead, a jar there comes from an earlier build and is outdated.
     * {@code -Dbaton.server.jar=FILE} tests another build, for example to see a new test fail with the previous version.
     */
    private static Optional<Path> runnableJar() {
        String other = System.getProperty("baton.server.jar");
        if (other != null) {
            return Optional.of(Path.of(other));
        }
        try {
            Path place = Path.of(Class.forName(BATON_MAIN, false, ServerKind.class.getClassLoader())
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
