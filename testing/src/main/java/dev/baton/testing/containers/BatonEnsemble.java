package dev.baton.testing.containers;

import org.jspecify.annotations.Nullable;
import org.testcontainers.utility.DockerImageName;

/**
 * An ensemble of Baton servers in containers, with three members by default.
 *
 * <pre>{@code
 * try (BatonEnsemble servers = new BatonEnsemble().withMembers(5)) {
 *     servers.start();
 *     BatonClient client = BatonClient.connect(servers.connectString());
 *     servers.leader().isolateFromMembers();
 * }
 * }</pre>
 *
 * <p>Use {@link #withMemberImage} to mix in Apache ZooKeeper members.
 */
public final class BatonEnsemble extends ContainerEnsemble<BatonEnsemble> {
    private final @Nullable DockerImageName image;

    /**
     * Creates an ensemble whose image is built locally on the first start, from the server on the class path. The
     * members log only if Logback is on the class path too.
     *
     * <p>Building the image requires {@code eclipse-temurin:25-jdk} and {@code debian:12-slim}. Alternatively, set the
     * system property {@code baton.test.baseImage} to a single local image that has a shell and Java 25 or later.
     */
    public BatonEnsemble() {
        this.image = null;
    }

    /** Creates an ensemble from an image that was built with the server's Dockerfile. */
    public BatonEnsemble(String imageName) {
        this.image = DockerImageName.parse(imageName);
    }

    @Override
    DockerImageName image() {
        return image == null ? BatonImage.get() : image;
    }

    @Override
    BatonEnsemble self() {
        return this;
    }
}
