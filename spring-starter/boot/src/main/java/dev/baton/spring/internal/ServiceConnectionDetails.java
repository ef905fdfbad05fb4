package dev.baton.spring.internal;

import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import org.springframework.boot.SpringBootVersion;

/** The connection details of a Docker Compose service or a Testcontainers container. */
public interface ServiceConnectionDetails extends BatonConnectionDetails {
    /**
     * Returns true with Spring Boot 3.4, whose service connections have no SSL bundles. Implementations must then not
     * call Spring Boot's {@code getSslBundle} methods, which do not exist.
     */
    @Override
    default boolean usesSslProperties() {
        return SpringBootVersion.getVersion().startsWith("3.4.");
    }

    /** Returns true for Docker Compose, and false for Testcontainers. */
    default boolean isFromCompose() {
        return false;
    }
}
