package dev.baton.testing.containers;

import dev.baton.server.BatonServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.images.builder.ImageFromDockerfile;
import org.testcontainers.utility.DockerImageName;

/** Builds the test images from the base images once per JVM, and deletes them when it exits. */
public final class TestImages {
    private static final List<String> APACHE_LIBRARIES = List.of(
            "/org/apache/zookeeper/",
            "/io/netty/",
            "/org/slf4j/",
            "/ch/qos/logback/",
            "/io/dropwizard/",
            "/org/xerial/",
            "/commons-io/");
    private static final String TAG = "test-" + ProcessHandle.current().pid();
    private static final Path SERVER_MODULE = serverModule();
    private static final Path COMMAND_LINE_MODULE = SERVER_MODULE.resolveSibling("tools/cli");

    private TestImages() {}

    /** Returns the image from Baton's Dockerfile. */
    public static DockerImageName baton() {
        return Baton.IMAGE;
    }

    /** Returns the image of {@link BatonEnsemble} under another name, for tests that replace it. */
    static DockerImageName nextBaton() {
        return NextBaton.IMAGE;
    }

    /** Returns an image with the Apache ZooKeeper server jar and a test script that starts it. */
    public static DockerImageName zookeeper() {
        return Zookeeper.IMAGE;
    }

    private static final class Baton {
        static final DockerImageName IMAGE = build(
                new ImageFromDockerfile("baton:" + TAG, false)
                        .withFileFromPath("Dockerfile", SERVER_MODULE.resolve("Dockerfile"))
                        .withFileFromPath("reference-server/image", SERVER_MODULE.resolve("image"))
                        .withFileFromPath(
                                "reference-server/target/baton-server.jar", runnable(SERVER_MODULE, "baton-server.jar"))
                        .withFileFromPath("tools/cli/bin", COMMAND_LINE_MODULE.resolve("bin"))
                        .withFileFromPath("tools/cli/target/baton.jar", runnable(COMMAND_LINE_MODULE, "baton.jar")),
                ContainerLayer.here().localImage().map(TestImages::withBash));
    }

    /** Adds the host's bash to a local image, to match the public base image, which includes bash. */
    private static String withBash(String localImage) {
        return build(bash(), Optional.of(localImage)).asCanonicalNameString();
    }

    private static ImageFromDockerfile bash() {
        Path bash = Path.of("/bin/bash");
        ImageFromDockerfile image = new ImageFromDockerfile("baton-bash:" + TAG, false)
                .withFileFromPath("root/bin/bash", bash)
                .withFileFromString("Dockerfile", "ARG BASE\nFROM ${BASE}\nUSER 0\nCOPY root /\n");
        for (Path library : librariesOf(bash)) {
            image.withFileFromPath("root" + library, library);
        }
        return image;
    }

    /** Returns the libraries that a program needs, except those of the C library, which the base image has. */
    private static List<Path> librariesOf(Path program) {
        try {
            Process ldd = new ProcessBuilder("ldd", program.toString()).start();
            String listed = new String(ldd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return Pattern.compile("=> (/\\S+)")
                    .matcher(listed)
                    .results()
                    .map(found -> Path.of(found.group(1)))
                    .filter(library -> !library.getFileName().toString().startsWith("libc."))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class NextBaton {
        static final DockerImageName IMAGE = build(
                new ImageFromDockerfile("baton:next-" + ProcessHandle.current().pid(), false)
                        .withFileFromString("Dockerfile", "ARG BASE\nFROM ${BASE}\nLABEL release=next\n"),
                Optional.of(BatonImage.get().toString()));
    }

    private static final class Zookeeper {
        static final DockerImageName IMAGE =
                build(apache(), Optional.of(ContainerLayer.here().baseImage()));
    }

    /** Finds the server module. The depth of the working directory differs between modules. */
    private static Path serverModule() {
        for (Path dir = Path.of("").toAbsolutePath(); dir != null; dir = dir.getParent()) {
            Path module = dir.resolve("reference-server");
            if (Files.isRegularFile(module.resolve("Dockerfile"))) {
                return module;
            }
        }
        throw new IllegalStateException(
                "no server's Dockerfile above " + Path.of("").toAbsolutePath());
    }

    /** Builds an image. If no base image is given, the Dockerfile's default applies. */
    private static DockerImageName build(ImageFromDockerfile image, Optional<String> base) {
        base.ifPresent(given -> image.withBuildArg("JDK", given).withBuildArg("BASE", given));
        image.withBuildImageCmdModifier(command -> command.withLabels(SessionRecorder.recordLabel()));
        String name = image.get();
        // Remove the image ourselves: Testcontainers would use a helper container, whose image is unavailable without a
        // registry.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> remove(name)));
        return DockerImageName.parse(name);
    }

    private static void remove(String name) {
        DockerClientFactory.lazyClient().removeImageCmd(name).withForce(true).exec();
    }

    private static ImageFromDockerfile apache() {
        ImageFromDockerfile image = new ImageFromDockerfile("zookeeper:" + TAG, false)
                .withFileFromClasspath("Dockerfile", "apache-zookeeper/Dockerfile")
                .withFileFromClasspath("start.sh", "apache-zookeeper/start.sh");
        for (String entry : System.getProperty("java.class.path").split(System.getProperty("path.separator"))) {
            if (entry.endsWith(".jar") && APACHE_LIBRARIES.stream().anyMatch(entry::contains)) {
                Path jar = Path.of(entry);
                image.withFileFromPath("lib/" + jar.getFileName(), jar);
            }
        }
        return image;
    }

    /**
     * Returns a module's runnable jar. Fails if the class path has the server's classes directory instead of its
     * library jar, because any runnable jar is then left over from an earlier build.
     */
    private static Path runnable(Path module, String name) {
        try {
            Path place = Path.of(BatonServer.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            Path jar = module.resolve("target").resolve(name);
            if (!Files.isRegularFile(place) || !Files.exists(jar)) {
                throw new IllegalStateException(name + " is not packaged yet; these tests run in 'mvn verify'");
            }
            return jar;
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
