package dev.baton.testing.containers;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Image;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.images.builder.ImageFromDockerfile;

/** Checks which images test processes need from the Docker engine, and what they leave behind there. */
@NeedsContainers
@Timeout(300)
class DockerEngineIT {
    private static final String OUTPUT = "the result is ";

    /** Sets a short timeout for pulling images. */
    private final Map<String, String> environment = new TreeMap<>(Map.of("TESTCONTAINERS_PULL_TIMEOUT", "1"));

    @TempDir
    private Path project;

    /** Starts an ensemble and does not stop it, as a static field of a Spring test does. */
    static final class NeverStops {
        public static void main(String[] image) {
            new ZookeeperEnsemble(image[0]).start();
            System.out.println(OUTPUT + DockerClientFactory.SESSION_ID);
        }
    }

    /** Builds the image of {@link BatonEnsemble}. */
    static final class BuildsImage {
        public static void main(String[] none) {
            System.out.println(OUTPUT + BatonImage.get());
        }
    }

    /** Lets Testcontainers run its smallest image, as it does to find the address of some engines. */
    static final class RunsTinyImage {
        public static void main(String[] none) {
            try {
                // When the tests run inside a container, even this call needs Testcontainers' helper image.
                DockerClientFactory.instance().client();
                String ran = DockerClientFactory.instance().runInsideDocker(command -> {}, (client, id) -> "it ran");
                System.out.println(OUTPUT + ran);
            } catch (RuntimeException e) {
                System.out.println(OUTPUT + DockerEngine.describe(e));
            }
        }
    }

    /** Starts a server where Testcontainers cannot start its own container. */
    static final class StartsServer {
        public static void main(String[] image) {
            try (ZookeeperContainer server = new ZookeeperContainer(image[0])) {
                server.start();
            } catch (IllegalStateException e) {
                System.out.println(OUTPUT + e.getMessage());
            }
        }
    }

    /** Runs a class in a JVM that has its own project directory, and returns its result. */
    private String run(Class<?> main, String baseImage, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-D" + BatonImage.BASE_PROPERTY + "=" + baseImage,
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(project.toFile()).redirectErrorStream(true);
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.lines()
                .filter(line -> line.startsWith(OUTPUT))
                .findFirst()
                .orElseThrow()
                .substring(OUTPUT.length());
    }

    @Test
    void aMissingImageOfTestcontainersIsNamed() throws IOException, InterruptedException {
        String base = ContainerLayer.here().baseImage();
        environment.put("TESTCONTAINERS_TINYIMAGE_CONTAINER_IMAGE", "registry.invalid/tiny:1");
        assertThat(run(RunsTinyImage.class, base))
                .contains("has no image registry.invalid/tiny:1", "TESTCONTAINERS_TINYIMAGE_CONTAINER_IMAGE");

        environment.remove("TESTCONTAINERS_TINYIMAGE_CONTAINER_IMAGE");
        environment.put("TESTCONTAINERS_RYUK_DISABLED", "false");
        environment.put("TESTCONTAINERS_RYUK_CONTAINER_IMAGE", "registry.invalid/ryuk:1");
        assertThat(run(StartsServer.class, base, "zookeeper:3.9"))
                .contains("no container can start", "has no image registry.invalid/ryuk:1", "RYUK_DISABLED=true");
    }

    @Test
    void anEnsembleThatNoTestStopsLeavesNothing() throws IOException, InterruptedException {
        String session = run(
                NeverStops.class,
                ContainerLayer.here().baseImage(),
                TestImages.zookeeper().toString());
        DockerClient docker = DockerClientFactory.lazyClient();
        Map<String, String> labels = Map.of(DockerClientFactory.TESTCONTAINERS_SESSION_ID_LABEL, session);
        List<String> filter = List.of(DockerClientFactory.TESTCONTAINERS_SESSION_ID_LABEL + "=" + session);
        assertThat(docker.listContainersCmd()
                        .withShowAll(true)
                        .withLabelFilter(labels)
                        .exec())
                .isEmpty();
        assertThat(docker.listNetworksCmd().withFilter("label", filter).exec()).isEmpty();
        assertThat(docker.listVolumesCmd().withFilter("label", filter).exec().getVolumes())
                .isNullOrEmpty();
    }

    @Test
    void theImageForANewClassPathReplacesTheOldOne() throws IOException, InterruptedException {
        DockerClient docker = DockerClientFactory.lazyClient();
        String process = String.valueOf(ProcessHandle.current().pid());
        String base = "baton-base:" + process; // a new base name forces a new image
        docker.tagImageCmd(ContainerLayer.here().baseImage(), "baton-base", process)
                .exec();
        String old = new ImageFromDockerfile("baton:old-" + process, false)
                .withFileFromString(
                        "Dockerfile", "FROM " + base + "\nLABEL " + BatonImage.labelOf(project.toRealPath()) + "\n")
                .get();
        assertThat(DockerEngine.has(old)).isTrue();

        String current = run(BuildsImage.class, base);

        assertThat(DockerEngine.has(old)).isFalse();
        List<Image> left = docker.listImagesCmd()
                .withLabelFilter(BatonImage.labelOf(project.toRealPath()))
                .exec();
        docker.removeImageCmd(current).exec();
        docker.removeImageCmd(base).exec();
        assertThat(left)
                .singleElement()
                .satisfies(image -> assertThat(image.getRepoTags()).containsExactly(current));
    }
}
