package dev.baton.testing.containers;

import com.github.dockerjava.api.exception.NotFoundException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.ImageNameSubstitutor;

/** Explains why Testcontainers cannot use the Docker engine. Its own messages do not always name the missing image. */
final class DockerEngine {
    /** Testcontainers may need this image to find the engine's address when the tests themselves run in a container. */
    private static final DockerImageName TINY_IMAGE = DockerImageName.parse("alpine:3.17");

    private static final Pattern IMAGE = Pattern.compile("imageName=([^,)]+)");

    /** The supported versions of Testcontainers that use version 1.32 of the engine's API. */
    private static final Pattern REFUSED_BY_DOCKER_29 = Pattern.compile("1\\.20\\.\\d+|1\\.21\\.[0-3]|2\\.0\\.[01]");

    /**
     * The reason why containers cannot start, if any. Computed only once, because Testcontainers spends minutes trying
     * to pull a missing image.
     */
    private static final Optional<String> PROBLEM = findProblem();

    private DockerEngine() {}

    /** Returns why containers cannot be started here, or empty if they can. */
    static Optional<String> problem() {
        return PROBLEM;
    }

    /**
     * Checks that containers can be started.
     *
     * @throws IllegalStateException if they cannot; the message names the missing image
     */
    static void check() {
        PROBLEM.ifPresent(problem -> {
            throw new IllegalStateException("no container can start: " + problem);
        });
    }

    private static Optional<String> findProblem() {
        DockerClientFactory factory = DockerClientFactory.instance();
        try {
            factory.getTransportConfig();
        } catch (IllegalStateException e) {
            return Optional.of(describeNoEngine(DockerClientFactory.TESTCONTAINERS_VERSION));
        }
        try {
            factory.client();
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(describe(e));
        }
    }

    /**
     * Explains why a version of Testcontainers has found no engine. Its exception is the same whether there is none or
     * the engine has refused it.
     *
     * @param version the version, or null if Testcontainers has been repackaged
     */
    static String describeNoEngine(@Nullable String version) {
        return version != null && REFUSED_BY_DOCKER_29.matcher(version).matches()
                ? "Testcontainers " + version
                        + " has found no Docker engine that it can use. Docker 29 and later refuse"
                        + " its API version as too old: upgrade to Testcontainers 1.21.4, or to 2.0.2 or later"
                : "Testcontainers has found no Docker engine that it can use; its log says what it has tried";
    }

    /** Describes a failure, naming the image that Testcontainers could not pull and a workaround. */
    static String describe(RuntimeException failure) {
        String variable = "TESTCONTAINERS_RYUK_DISABLED=true";
        Matcher named = IMAGE.matcher(String.valueOf(failure.getMessage()));
        String image = named.find() ? named.group(1) : "";
        // Compare by name, because Testcontainers shades the library that defines this exception.
        if (failure.getClass().getSimpleName().equals("ConditionTimeoutException")) {
            image = ImageNameSubstitutor.instance().apply(TINY_IMAGE).toString();
            variable = "TESTCONTAINERS_TINYIMAGE_CONTAINER_IMAGE to a local image with a shell";
        }
        if (image.isEmpty()) {
            return "Testcontainers cannot use the Docker engine: " + failure.getMessage();
        }
        return "the Docker engine has no image " + image + ", and cannot pull it. Load the image into the engine,"
                + " or set the environment variable " + variable;
    }

    /** Returns whether the engine has an image locally, so that no pull is needed. */
    static boolean has(String image) {
        try {
            DockerClientFactory.lazyClient().inspectImageCmd(image).exec();
            return true;
        } catch (NotFoundException e) {
            return false;
        }
    }
}
