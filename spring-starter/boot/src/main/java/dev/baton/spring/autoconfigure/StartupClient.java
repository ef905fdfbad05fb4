package dev.baton.spring.autoconfigure;

import dev.baton.client.BatonClient;
import dev.baton.data.InternalApi;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.BoundPropertiesTrackingBindHandler;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;

/** Creates a client from the properties alone, before any beans exist. */
@InternalApi
public final class StartupClient {
    private final BatonProperties properties;
    private final BatonConnectionDetails details;
    private final DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry();
    private final Set<String> encrypted = new TreeSet<>();

    /**
     * Binds the properties without contacting a server.
     *
     * @param testServer replaces the connection properties, unless it is null
     */
    public StartupClient(Binder binder, @Nullable BatonConnectionDetails testServer) {
        BindHandler findEncrypted = new BoundPropertiesTrackingBindHandler(property -> {
            String value = property.getValue().toString();
            if (value.startsWith("{cipher}") || value.startsWith("ENC(")) {
                encrypted.add(property.getName().toString());
            }
        });
        properties = binder.bindOrCreate("baton", Bindable.of(BatonProperties.class), findEncrypted);
        SslProperties.Bundles configured =
                binder.bindOrCreate("spring.ssl", SslProperties.class).getBundle();
        configured.getPem().forEach((name, pem) -> bundles.registerBundle(name, PropertiesSslBundle.get(pem)));
        configured.getJks().forEach((name, jks) -> bundles.registerBundle(name, PropertiesSslBundle.get(jks)));
        details = testServer != null ? testServer : new PropertiesBatonConnectionDetails(properties, bundles);
    }

    /** Returns whether the client connects to a test server instead of using the connection properties. */
    public boolean usesTestServer() {
        return !(details instanceof PropertiesBatonConnectionDetails);
    }

    /**
     * Returns the names of the connection properties that are still encrypted, because Spring Cloud or Jasypt has not
     * run yet.
     */
    public Set<String> encryptedProperties() {
        return Collections.unmodifiableSet(encrypted);
    }

    /** Returns the addresses of the servers. */
    public String connectString() {
        return details.getConnectString();
    }

    /** Returns a new client, which the caller must close. */
    public BatonClient connect() {
        return ClientFactory.connect(properties, details, bundles, List.of());
    }
}
