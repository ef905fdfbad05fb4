package dev.baton.spring.autoconfigure;

import dev.baton.client.AuthInfo;
import dev.baton.client.SaslOptions;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/**
 * The server addresses and credentials required to connect to an ensemble. A bean of this type replaces the properties
 * {@code baton.connect-string}, {@code baton.auth}, {@code baton.sasl} and {@code baton.ssl}. A container with
 * {@code @ServiceConnection} provides such a bean.
 *
 * <p>{@code spring.config.import=baton:} runs before any bean exists, so it connects with the properties, or to the
 * container in a static field of the test class. Startup fails if this bean names a different ensemble.
 */
public interface BatonConnectionDetails extends ConnectionDetails {
    /** Returns the servers and an optional chroot: {@code host:port,host:port/chroot}. */
    String getConnectString();

    /** Returns the credentials that the client sends on each connection. */
    default List<AuthInfo> getAuth() {
        return List.of();
    }

    /** Returns the SASL options, or null to connect without SASL. */
    default @Nullable SaslOptions getSasl() {
        return null;
    }

    /** Returns the SSL bundle, or null to connect without TLS. */
    default @Nullable SslBundle getSslBundle() {
        return null;
    }

    /** Returns whether {@code baton.ssl}, if it enables TLS, takes precedence over {@link #getSslBundle()}. */
    default boolean usesSslProperties() {
        return false;
    }

    /** Describes where the connect string comes from. Error messages show this text after "set by". */
    default String describeSource() {
        return "a bean of type " + getClass().getName();
    }
}
