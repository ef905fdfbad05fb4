package dev.baton.testing.containers;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;
import org.testcontainers.DockerClientFactory;

/**
 * Determines whether container tests can run on this machine. They need a Docker engine, and either the Dockerfile's
 * public base images or the local image that {@code -Dbaton.test.baseImage} names.
 */
final class ContainerLayer {
    private static final int PULL_MINUTES_MAX = 10;

    /** Queries the Docker engine lazily, and only once. */
    private static final class Here {
        static final ContainerLayer LAYER = new ContainerLayer(
                Optional.ofNullable(System.getProperty(BatonImage.BASE_PROPERTY)),
                DockerEngine::problem,
                DockerEngine::has,
                ContainerLayer::pull);
    }

    private final Optional<String> localImage;
    private final Optional<String> notRun;

    ContainerLayer(
            Optional<String> localImage,
            Supplier<Optional<String>> engineProblem,
            Predicate<String> has,
            Predicate<String> pull) {
        this.localImage = localImage;
        this.notRun = engineProblem
                .get()
                .or(() -> missingImage(has, pull))
                .map(reason -> "no container can start: " + reason);
    }

    static ContainerLayer here() {
        return Here.LAYER;
    }

    /** Returns the image that replaces the public ones, if the build names one. */
    Optional<String> localImage() {
        return localImage;
    }

    /** Returns an image with Java and a shell. */
    String baseImage() {
        return localImage.orElseGet(() -> BatonImage.baseImages().get(0));
    }

    /** Returns why tests with containers cannot run here, or an empty value if they can. */
    Optional<String> notRun() {
        return notRun;
    }

    private Optional<String> missingImage(Predicate<String> has, Predicate<String> pull) {
        List<String> needed = localImage.map(List::of).orElseGet(BatonImage::baseImages);
        Predicate<String> available = localImage.isPresent() ? has : has.or(pull);
        return needed.stream()
                .filter(available.negate())
                .findFirst()
                .map(image -> "the Docker engine has no image " + image
                        + (localImage.isPresent() ? "" : ", and cannot pull it")
                        + ". Name a local image with Java 25 and a shell by -D" + BatonImage.BASE_PROPERTY + "=...");
    }

    /** Tries only once, because Testcontainers would keep retrying when no registry is reachable. */
    private static boolean pull(String image) {
        try {
            return DockerClientFactory.lazyClient()
                    .pullImageCmd(image)
                    .start()
                    .awaitCompletion(PULL_MINUTES_MAX, TimeUnit.MINUTES);
        } catch (RuntimeException e) {
            LoggerFactory.getLogger(ContainerLayer.class).warn("cannot pull {}: {}", image, e.getMessage());
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the engine pulled " + image, e);
        }
    }
}
