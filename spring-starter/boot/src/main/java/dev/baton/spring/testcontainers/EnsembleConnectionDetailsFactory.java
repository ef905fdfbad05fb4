package dev.baton.spring.testcontainers;

import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import dev.baton.spring.internal.ServiceConnectionDetails;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;

/** Creates connection details for an {@link EnsembleContainer}. */
final class EnsembleConnectionDetailsFactory
        extends ContainerConnectionDetailsFactory<EnsembleContainer, BatonConnectionDetails> {
    EnsembleConnectionDetailsFactory() {
        super(ANY_CONNECTION_NAME);
    }

    @Override
    protected BatonConnectionDetails getContainerConnectionDetails(
            ContainerConnectionSource<EnsembleContainer> source) {
        return new Details(source);
    }

    private static final class Details extends ContainerConnectionDetails<EnsembleContainer>
            implements ServiceConnectionDetails {
        Details(ContainerConnectionSource<EnsembleContainer> source) {
            super(source);
        }

        @Override
        public String getConnectString() {
            return getContainer().ensemble().connectString();
        }

        @Override
        public @Nullable SslBundle getSslBundle() {
            return usesSslProperties() ? null : super.getSslBundle();
        }

        @Override
        public String describeSource() {
            return "the ensemble of " + getOrigin();
        }
    }
}
