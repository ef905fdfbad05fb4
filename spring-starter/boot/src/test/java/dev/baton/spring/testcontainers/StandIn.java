package dev.baton.spring.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;

import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.DockerImageName;

/** A fake container that points to a server that the test has already started. */
final class StandIn extends GenericContainer<StandIn> {
    static volatile String address = "127.0.0.1:1";

    private final String image;

    StandIn(String image) {
        super(DockerImageName.parse(image));
        this.image = image;
    }

    /** Returns the name without a request to a Docker engine. */
    @Override
    public String getDockerImageName() {
        return image;
    }

    @Override
    public void start() {
        // Nothing to start: the server is already running.
    }

    @Override
    public void stop() {
        // Nothing to stop: the test owns the server.
    }

    @Override
    public String getHost() {
        return address.substring(0, address.indexOf(':'));
    }

    @Override
    public Integer getMappedPort(int port) {
        assertThat(port).isEqualTo(2181);
        return Integer.valueOf(address.substring(address.indexOf(':') + 1));
    }
}
