package dev.baton.spring.compose;

import dev.baton.client.internal.SafeLogger;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import dev.baton.spring.internal.ServiceConnectionDetails;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionDetailsFactory;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionSource;
import org.springframework.boot.ssl.SslBundle;

/**
 * Creates connection details for each Docker Compose service with a {@code baton} or {@code zookeeper} image. For
 * another image, set the label {@code org.springframework.boot.service-connection} to {@code zookeeper}.
 */
final class ComposeConnectionDetailsFactory extends DockerComposeConnectionDetailsFactory<BatonConnectionDetails> {
    private static final SafeLogger LOG = SafeLogger.of(ComposeConnectionDetailsFactory.class);
    private static final String LABEL = "org.springframework.boot.service-connection";
    private static final String SSL_LABELS = "org.springframework.boot.sslbundle.";

    /** Spring Boot's own matching compares whole names, but a published Baton image has its owner in the name. */
    private static final Pattern NAMES = Pattern.compile("(.+/)?baton|((library|bitnami|bitnamilegacy)/)?zookeeper");

    private static final int CLIENT_PORT = 2181;

    ComposeConnectionDetailsFactory() {
        super(source -> isServer(source.getRunningService()));
    }

    private static boolean isServer(RunningService service) {
        String name = service.labels().getOrDefault(LABEL, service.image().getName());
        return NAMES.matcher(name).matches() && (isMeantForBaton(service) || isPublished(service));
    }

    /** Returns false for a ZooKeeper without the label, which may be there for Kafka, Solr or another container. */
    private static boolean isMeantForBaton(RunningService service) {
        return service.labels().containsKey(LABEL) || service.image().getName().endsWith("baton");
    }

    private static boolean isPublished(RunningService service) {
        try {
            var unused = addressOf(service);
            return true;
        } catch (IllegalStateException notPublished) {
            LOG.info(
                    "not connecting to the Docker Compose service {}, because it does not publish port {}",
                    service.name(),
                    CLIENT_PORT);
            return false;
        }
    }

    @SuppressWarnings("removal") // the replacement of get(int) does not exist before Spring Boot 4.2
    private static String addressOf(RunningService service) {
        return service.host() + ":" + service.ports().get(CLIENT_PORT);
    }

    @Override
    protected BatonConnectionDetails getDockerComposeConnectionDetails(DockerComposeConnectionSource source) {
        return new Member(source.getRunningService());
    }

    /** The connection details of one server in a Docker Compose file. */
    static final class Member extends DockerComposeConnectionDetails implements ServiceConnectionDetails {
        final boolean meantForBaton;
        private final String name;
        private final String address;
        private final @Nullable SslBundle bundle;
        private final boolean hasSslLabels;

        Member(RunningService service) {
            super(service);
            this.name = service.name();
            this.address = addressOf(service);
            this.meantForBaton = isMeantForBaton(service);
            this.bundle = usesSslProperties() ? null : getSslBundle(service);
            this.hasSslLabels = service.labels().keySet().stream().anyMatch(label -> label.startsWith(SSL_LABELS));
        }

        @Override
        public String getConnectString() {
            return address;
        }

        @Override
        public @Nullable SslBundle getSslBundle() {
            if (hasSslLabels && usesSslProperties()) {
                throw new BatonConfigurationException(
                        "baton.ssl.bundle",
                        null,
                        describeSource() + " asks for TLS, but Spring Boot 3.4 ignores the labels " + SSL_LABELS + "*",
                        "Set baton.ssl.bundle to an SSL bundle with the same certificates, or use Spring Boot 3.5.");
            }
            return bundle;
        }

        @Override
        public String describeSource() {
            return "the service " + name + " of the Docker Compose file";
        }
    }
}
