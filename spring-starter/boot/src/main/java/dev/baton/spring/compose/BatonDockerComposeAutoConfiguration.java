package dev.baton.spring.compose;

import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import dev.baton.spring.internal.ServiceConnectionDetails;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionDetailsFactory;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;

/**
 * Connects the client to the Docker Compose services that have a {@code baton} image or the label
 * {@code org.springframework.boot.service-connection: zookeeper}, or else to those with a {@code zookeeper} image that
 * publish port 2181. Multiple services are treated as members of one ensemble.
 */
@AutoConfiguration(before = BatonAutoConfiguration.class)
@ConditionalOnClass(DockerComposeConnectionDetailsFactory.class)
@ConditionalOnBean(ComposeConnectionDetailsFactory.Member.class)
public final class BatonDockerComposeAutoConfiguration {
    BatonDockerComposeAutoConfiguration() {}

    @Bean
    @Primary
    BatonConnectionDetails batonComposeConnectionDetails(List<ComposeConnectionDetailsFactory.Member> members) {
        // A client that moved between two unrelated ensembles would take its locks in either one.
        var preferred = members.stream().filter(member -> member.meantForBaton).toList();
        return new Ensemble(preferred.isEmpty() ? members : preferred);
    }

    private record Ensemble(List<ComposeConnectionDetailsFactory.Member> members) implements ServiceConnectionDetails {
        @Override
        public String getConnectString() {
            return members.stream()
                    .map(ComposeConnectionDetailsFactory.Member::getConnectString)
                    .collect(Collectors.joining(","));
        }

        @Override
        public @Nullable SslBundle getSslBundle() {
            return members.get(0).getSslBundle();
        }

        @Override
        public boolean isFromCompose() {
            return true;
        }

        @Override
        public String describeSource() {
            return members.stream()
                    .map(ComposeConnectionDetailsFactory.Member::describeSource)
                    .collect(Collectors.joining(", "));
        }
    }
}
