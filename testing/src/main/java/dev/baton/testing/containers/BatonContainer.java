package dev.baton.testing.containers;

import org.testcontainers.utility.DockerImageName;

/**
 * A Baton server in a container. The {@code baton} image is built from the server's {@code Dockerfile}. The container
 * exposes port 2181 for clients.
 *
 * <pre>{@code
 * try (BatonContainer server = new BatonContainer("baton:0.1.0")) {
 *     server.start();
 *     BatonClient client = BatonClient.connect(server.getConnectString());
 * }
 * }</pre>
 */
public class BatonContainer extends ServerContainer<BatonContainer> {
    private static final DockerImageName DEFAULT_IMAGE_NAME = DockerImageName.parse("baton");

    /** Creates a container from an image named {@code baton}, with any tag. */
    public BatonContainer(String imageName) {
        this(DockerImageName.parse(imageName));
    }

    /**
     * Creates a container from an image named {@code baton}, or from a
     * {@linkplain DockerImageName#asCompatibleSubstituteFor(String) compatible substitute}.
     */
    public BatonContainer(DockerImageName imageName) {
        super(imageName);
        imageName.assertCompatibleWith(DEFAULT_IMAGE_NAME);
    }
}
