package dev.baton.testing.containers;

import dev.baton.data.InternalApi;
import dev.baton.testing.ContainerProvider;
import dev.baton.testing.ServerKind;
import dev.baton.testing.TestEnsemble;
import java.util.Optional;

/** Starts the ensembles of {@code @BatonTest(backend = CONTAINERS)}. */
@InternalApi
public final class TestcontainersProvider implements ContainerProvider {
    /** The system property that names the Apache ZooKeeper image. */
    static final String ZOOKEEPER_PROPERTY = "baton.test.zookeeperImage";

    private static final String ZOOKEEPER = "zookeeper:3.9";

    @Override
    public Optional<String> unavailableReason() {
        if (DockerEngine.problem().isPresent()) {
            return DockerEngine.problem();
        }
        String base = System.getProperty(BatonImage.BASE_PROPERTY);
        return base == null || DockerEngine.has(base)
                ? Optional.empty()
                : Optional.of("the Docker engine has no image " + base + " (set by " + BatonImage.BASE_PROPERTY + ")");
    }

    /** {@inheritDoc} In a mixed ensemble, the last member runs Apache ZooKeeper. */
    @Override
    public TestEnsemble start(int members, ServerKind server) {
        String zookeeper = System.getProperty(ZOOKEEPER_PROPERTY, ZOOKEEPER);
        ContainerEnsemble<?> ensemble = switch (server) {
            case BATON -> new BatonEnsemble();
            case ZOOKEEPER -> new ZookeeperEnsemble(zookeeper);
            case MIXED -> new BatonEnsemble().withMemberImage(members, zookeeper);
        };
        ensemble.withMembers(members).withGrowingTokens().start();
        return ensemble;
    }
}
