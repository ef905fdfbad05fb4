package dev.baton.testing.containers;

import org.testcontainers.utility.DockerImageName;

/**
 * An Apache ZooKeeper server in a container. It runs the official image {@code zookeeper}, version 3.5 or later. The
 * container exposes port 2181 for clients.
 */
public class ZookeeperContainer extends ServerContainer<ZookeeperContainer> {
    private static final DockerImageName DEFAULT_IMAGE_NAME = DockerImageName.parse("zookeeper");

    /** Creates a container from an image named {@code zookeeper}, with any tag. */
    public ZookeeperContainer(String imageName) {
        this(DockerImageName.parse(imageName));
    }

    /**
     * Creates a container from an image named {@code zookeeper}, or from a
     * {@linkplain DockerImageName#asCompatibleSubstituteFor(String) compatible substitute}.
     */
    public ZookeeperContainer(DockerImageName imageName) {
        super(imageName);
        imageName.assertCompatibleWith(DEFAULT_IMAGE_NAME);
    }
}
