package dev.baton.testing.containers;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Image;
import dev.baton.server.BatonServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.images.builder.ImageFromDockerfile;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.MountableFile;

/**
 * Builds the image of Baton's server from the libraries on the class path. The name of the image depends on their
 * content, so the next run finds it.
 */
final class BatonImage {
    /**
     * System property with the name of a local image that has Java 17 or later, and a shell. It replaces the two images
     * that the Dockerfile names.
     */
    static final String BASE_PROPERTY = "baton.test.baseImage";

    private static final Logger LOG = LoggerFactory.getLogger(BatonImage.class);
    private static final int EXECUTABLE = 0755;

    /** The directory in which the Dockerfile expects all files of the server. */
    private static final String MODULE = "reference-server/";

    private static final String DOCKERFILE = "Dockerfile";

    private static final List<String> FILES = List.of(
            "image/assemble.sh",
            "image/docker-entrypoint.sh",
            "image/bin/nc",
            "image/bin/zkCli.sh",
            "image/bin/zkEnv.sh",
            "image/bin/zkServer.sh");

    /** One class of each library that the server needs. The native transport of Netty is not among them. */
    private static final List<String> LIBRARIES = List.of(
            "dev.baton.server.BatonServer",
            "dev.baton.server.tree.DataTree",
            "dev.baton.wire.io.WireReader",
            "io.netty.util.ReferenceCounted",
            "io.netty.buffer.ByteBuf",
            "io.netty.channel.Channel",
            "io.netty.channel.epoll.Epoll",
            "io.netty.channel.unix.Socket",
            "io.netty.channel.uring.IoUring",
            "io.netty.handler.codec.ByteToMessageDecoder",
            "io.netty.handler.codec.http.HttpServerCodec",
            "io.netty.handler.ssl.SslHandler",
            "io.netty.resolver.NameResolver",
            "com.fasterxml.jackson.core.JsonFactory",
            "org.slf4j.Logger",
            "ch.qos.logback.core.Context",
            "ch.qos.logback.classic.Logger",
            "picocli.CommandLine");

    private static final String LABEL = labelOf(Path.of("").toAbsolutePath());

    private static @Nullable DockerImageName known;

    private BatonImage() {}

    /** Returns the label of all images that the builds of a project leave. */
    static String labelOf(Path project) {
        return "dev.baton.testing.project=" + Integer.toHexString(project.hashCode());
    }

    /** Returns the image. The first call builds it if the Docker engine does not have it. Other calls wait for that. */
    static synchronized DockerImageName get() {
        DockerImageName image = known;
        if (image == null) {
            image = findOrBuild();
            known = image;
        }
        return image;
    }

    private static DockerImageName findOrBuild() {
        List<Path> libraries = libraries();
        DockerImageName name = DockerImageName.parse("baton:" + tag(libraries));
        if (!DockerEngine.has(name.toString())) {
            LOG.info("building the image {}. Later runs use it again, until the class path changes", name);
            build(name.toString(), libraries);
            removeOthers(name.toString());
        }
        return name;
    }

    /** Deletes what earlier builds have left for other class paths of this project. */
    private static void removeOthers(String name) {
        DockerClient docker = DockerClientFactory.lazyClient();
        String current = docker.inspectImageCmd(name).exec().getId();
        for (Image image : docker.listImagesCmd().withLabelFilter(LABEL).exec()) {
            if (!image.getId().equals(current)) {
                try {
                    docker.removeImageCmd(image.getId()).exec();
                } catch (ConflictException | NotFoundException e) {
                    LOG.debug("another test run uses or deletes the image {}", image.getId());
                }
            }
        }
    }

    /** Returns the jars and the directories of classes that the image contains. */
    static List<Path> libraries() {
        return LIBRARIES.stream().flatMap(name -> placeOf(name).stream()).toList();
    }

    private static Optional<Path> placeOf(String className) {
        try {
            CodeSource source = Class.forName(className, false, BatonServer.class.getClassLoader())
                    .getProtectionDomain()
                    .getCodeSource();
            return Optional.of(Path.of(source.getLocation().toURI()));
        } catch (ClassNotFoundException optional) {
            return Optional.empty();
        } catch (URISyntaxException e) {
            throw new IllegalStateException("cannot find the file that contains " + className, e);
        }
    }

    /**
     * Returns a checksum of everything that the image depends on. That includes the label of the project, so no other
     * project deletes the image between two uses.
     */
    private static String tag(List<Path> libraries) {
        CRC32 sum = new CRC32();
        sum.update(System.getProperty(BASE_PROPERTY, "").getBytes(StandardCharsets.UTF_8));
        sum.update(dockerfile().getBytes(StandardCharsets.UTF_8));
        FILES.forEach(file -> resource(file).updateChecksum(sum));
        for (Path library : libraries) {
            try (Stream<Path> files = Files.walk(library)) {
                for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                    sum.update(Files.readAllBytes(file));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return "test-" + Long.toHexString(sum.getValue());
    }

    private static MountableFile resource(String file) {
        String directory = BatonImage.class.getPackageName().replace('.', '/') + "/";
        return MountableFile.forClasspathResource(directory + file, EXECUTABLE);
    }

    /** Returns the Dockerfile with a label in each stage, because the engine keeps an image of each. */
    private static String dockerfile() {
        try (InputStream in = BatonImage.class.getResourceAsStream(DOCKERFILE)) {
            String text = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
            return text.replaceAll("(?m)^FROM .*$", "$0\nLABEL " + LABEL);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the images that the Dockerfile names. */
    static List<String> baseImages() {
        return Pattern.compile("(?m)^ARG \\w+=(\\S+)$")
                .matcher(dockerfile())
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private static void build(String name, List<Path> libraries) {
        ImageFromDockerfile image = new ImageFromDockerfile(name, false);
        FILES.forEach(file -> image.withFileFromTransferable(MODULE + file, resource(file)));
        image.withFileFromString(MODULE + DOCKERFILE, dockerfile());
        List<String> classPath = new ArrayList<>();
        for (Path library : libraries) {
            // Directories of classes in a build can have the same name.
            String copy = classPath.size() + "-" + library.getFileName();
            image.withFileFromPath(MODULE + "target/lib/" + copy, library);
            classPath.add(Files.isDirectory(library) ? copy + "/" : copy);
        }
        image.withFileFromTransferable(MODULE + "target/baton-server.jar", Transferable.of(startJar(classPath)))
                .withDockerfilePath(MODULE + DOCKERFILE);
        String base = System.getProperty(BASE_PROPERTY);
        if (base != null) {
            image.withBuildArg("JDK", base).withBuildArg("BASE", base);
        }
        try {
            image.get();
        } catch (RuntimeException e) {
            throw new IllegalStateException(
                    "cannot build the image of Baton's server: " + e.getMessage() + ". The build needs the images "
                            + (base == null ? String.join(" and ", baseImages()) : base)
                            + ". If the Docker engine cannot pull images, give it one with Java 17 and a shell, and set the"
                            + " system property " + BASE_PROPERTY + " to its name.",
                    e);
        }
    }

    /** Returns a jar without classes that names the libraries and the main class. */
    private static byte[] startJar(List<String> classPath) {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, "dev.baton.server.main.BatonServerMain");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, String.join(" ", classPath));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarOutputStream jar = new JarOutputStream(bytes, manifest)) {
            jar.putNextEntry(new JarEntry("META-INF/services/ch.qos.logback.classic.spi.Configurator"));
            jar.write("dev.baton.server.main.ConsoleLogging\n".getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
