package dev.baton.spring.embedded;

import dev.baton.data.InternalApi;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the embedded server.
 *
 * @param enabled Whether to start an embedded server, for development. Requires dev.baton:baton-testing on the class
 *     path. Startup fails if baton.connect-string is also set, unless that has a lower precedence.
 * @param port Port of the embedded server on the loopback address. 0 means any free port.
 * @param dataDir Data directory of the embedded server. The default is a temporary directory that the server deletes
 *     when it stops.
 */
@ConfigurationProperties("baton.embedded")
@InternalApi
public record BatonEmbeddedProperties(
        @DefaultValue("false") boolean enabled,
        @DefaultValue("0") int port,
        @Nullable Path dataDir) {}
