package dev.baton.testing.containers;

import org.testcontainers.utility.DockerImageName;

/**
 * An ensemble of Apache ZooKeeper servers in containers, with three members by default. It runs the official image
 * {@code zookeeper}, version 3.8 or later.
 *
 * <p>The Java in that image may be too old for the proxy that injects faults, so the proxy runs on
 * {@code eclipse-temurin:25-jdk}, or on the image that the system property {@code baton.test.baseImage} names.
 */
public final class ZookeeperEnsemble extends ContainerEnsemble<ZookeeperEnsemble> {
    private final DockerImageName image;

    /** Creates an ensemble from an image, for example {@code zookeeper:3.9}. */
    public ZookeeperEnsemble(String imageName) {
        this.image = DockerImageName.parse(imageName);
    }

    @Override
    DockerImageName image() {
        return image;
    }

    @Override
    DockerImageName proxyImage() {
        return DockerImageName.parse(System.getProperty(
                BatonImage.BASE_PROPERTY, BatonImage.baseImages().getFirst()));
    }

    @Override
    ZookeeperEnsemble self() {
        return this;
    }
}
