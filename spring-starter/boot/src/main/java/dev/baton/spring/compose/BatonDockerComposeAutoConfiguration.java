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
 * Connects the client to all {@code baton} and {@code zookeeper} services of a Docker Compose file. Multiple services
 * are treated as members of one ensemble.
 */
@AutoConfiguration(before = BatonAutoConfiguration.class)
@ConditionalOnClass(DockerComposeConnectionDetailsFactory.class)
@ConditionalOnBean(ComposeConnectionDetailsFactory.Member.class)
public final class BatonDockerComposeAutoConfiguration {
    BatonDockerComposeAutoConfiguration() {}

    @Bean
    @Primary
    BatonConnectionDetails batonComposeConnectionDetails(List<ComposeConnectionDetailsFactory.Member> members) {
        return new Ensemble(members);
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
        public String describeSource() {
            return members.stream()
                    .map(ComposeConnectionDetailsFactory.Member::describeSource)
                    .collect(Collectors.joining(", "));
        }
    }
}
