package dev.baton.spring.testcontainers;

import dev.baton.testing.TestEnsemble;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.lifecycle.Startable;
import org.testcontainers.utility.DockerImageName;

/**
 * Adapts an ensemble to a single container, as {@code @ServiceConnection} requires. Starting or stopping the container
 * starts or stops the ensemble.
 *
 * <pre>{@code
 * @ServiceConnection
 * static final EnsembleContainer SERVERS = new EnsembleContainer(new BatonEnsemble());
 * }</pre>
 */
public final class EnsembleContainer extends GenericContainer<EnsembleContainer> {
    /** A placeholder: no container is started from this image. */
    private static final String IMAGE = "baton:ensemble";

    private final Startable lifecycle;
    private final TestEnsemble servers;

    /**
     * Creates the container without starting the ensemble.
     *
     * @param ensemble an ensemble in containers, for example a {@code BatonEnsemble}
     */
    public EnsembleContainer(Startable ensemble) {
        super(DockerImageName.parse(IMAGE));
        if (!(ensemble instanceof TestEnsemble known)) {
            throw new IllegalArgumentException(ensemble + " is not a TestEnsemble");
        }
        this.lifecycle = ensemble;
        this.servers = known;
    }

    /** Returns the ensemble, for example to inject faults. */
    public TestEnsemble ensemble() {
        return servers;
    }

    @Override
    public String getDockerImageName() {
        return IMAGE;
    }

    @Override
    public void start() {
        lifecycle.start();
    }

    @Override
    public void stop() {
        lifecycle.stop();
    }
}
