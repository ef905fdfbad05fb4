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
 * Builds the Baton server image from the libraries on the class path. The image is named after their content, so later
 * runs reuse it.
 */
final class BatonImage {
    /**
     * The system property that names a local image with a shell and Java 25 or later. That image replaces both base
     * images in the Dockerfile.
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
            "image/bin/zkEnv.sh",
            "image/bin/zkServer.sh");

    /**
     * One class from each library that the server needs, not including Netty's native transport. In the published kit,
     * Netty's names are relocated and lead to the kit's own jar. They come first, so that the image runs the server in that
     * jar even if {@code baton-server} is on the class path too.
     */
    private static final List<String> LIBRARIES = List.of(
            "io.netty.util.ReferenceCounted",
            "io.netty.buffer.ByteBuf",
            "io.netty.channel.Channel",
            "io.netty.channel.epoll.Epoll",
            "io.netty.channel.unix.Socket",
            "io.netty.handler.codec.ByteToMessageDecoder",
            "io.netty.handler.codec.http.HttpServerCodec",
            "io.netty.handler.ssl.SslHandler",
            "io.netty.resolver.NameResolver",
            "dev.baton.server.BatonServer",
            "dev.baton.server.tree.DataTree",
            "dev.baton.wire.io.WireReader",
            "com.fasterxml.jackson.core.JsonFactory",
            "org.apache.commons.io.IOUtils",
            "org.slf4j.Logger",
            "ch.qos.logback.core.Context",
            "ch.qos.logback.classic.Logger",
            "picocli.CommandLine");

    private static final String LABEL = labelOf(Path.of("").toAbsolutePath());

    private static @Nullable DockerImageName known;

    private BatonImage() {}

    /** Returns the label that marks all images built for a project. */
    static String labelOf(Path project) {
        return "dev.baton.testing.project=" + Integer.toHexString(project.hashCode());
    }

    /**
     * Returns the image, building it on the first call if the Docker engine does not have it. Concurrent calls wait.
     */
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
            LOG.info("building the image {}. Later runs reuse it until the class path changes", name);
            build(name.toString(), libraries);
            removeOthers(name.toString());
        }
        return name;
    }

    /** Deletes the images that earlier builds of this project left behind for other class paths. */
    private static void removeOthers(String name) {
        DockerClient docker = DockerClientFactory.lazyClient();
        String current = docker.inspectImageCmd(name).exec().getId();
        for (Image image : docker.listImagesCmd().withLabelFilter(LABEL).exec()) {
            if (!image.getId().equals(current)) {
                try {
                    docker.removeImageCmd(image.getId()).exec();
                } catch (ConflictException | NotFoundException e) {
                    LOG.debug("another test run is using or deleting the image {}", image.getId());
                }
            }
        }
    }

    /** Returns the jars and class directories to put in the image. */
    static List<Path> libraries() {
        return LIBRARIES.stream()
                .flatMap(name -> placeOf(name).stream())
                .distinct()
                .toList();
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
            throw new IllegalStateException("cannot locate the JAR or directory that contains " + className, e);
        }
    }

    /**
     * Returns a checksum of everything that the image depends on. That includes the project's label, so that another
     * project cannot delete the image between two uses.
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

    /** Returns the Dockerfile with a label added to every stage, because the engine keeps an image for each. */
    private static String dockerfile() {
        try (InputStream in = BatonImage.class.getResourceAsStream(DOCKERFILE)) {
            String text = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
            return text.replaceAll("(?m)^FROM .*$", "$0\nLABEL " + LABEL);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the Dockerfile's base images. */
    static List<String> baseImages() {
        return Pattern.compile("(?m)^ARG \\w+=(\\S+)$")
                .matcher(dockerfile())
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    @SuppressWarnings("deprecation") // the replacement of withDockerfilePath needs the Dockerfile on a disk
    private static void build(String name, List<Path> libraries) {
        ImageFromDockerfile image = new ImageFromDockerfile(name, false);
        FILES.forEach(file -> image.withFileFromTransferable(MODULE + file, resource(file)));
        image.withFileFromString(MODULE + DOCKERFILE, dockerfile());
        List<String> classPath = new ArrayList<>();
        for (Path library : libraries) {
            // Prefix an index, because the class directories of different modules can have the same name.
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
                    "cannot build the Baton server image: " + e.getMessage() + ". The build needs the images "
                            + (base == null ? String.join(" and ", baseImages()) : base)
                            + ". If the Docker engine cannot pull images, load one that has Java 25 and a shell,"
                            + " and set the system property " + BASE_PROPERTY + " to its name.",
                    e);
        }
    }

    /** Returns a manifest-only jar that lists the libraries and the main class. */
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
