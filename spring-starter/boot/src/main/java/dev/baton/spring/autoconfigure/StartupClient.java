package dev.baton.spring.autoconfigure;

import dev.baton.client.BatonClient;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.BoundPropertiesTrackingBindHandler;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;

/** Creates a client from the properties alone, before any beans exist. */
public final class StartupClient {
    private static final ThreadLocal<@Nullable Supplier<Optional<BatonConnectionDetails>>> OF_TEST =
            new ThreadLocal<>();

    private final BatonProperties properties;
    private final BatonConnectionDetails details;
    private final Set<String> encrypted = new TreeSet<>();

    /** Binds the properties without contacting a server. */
    public StartupClient(Binder binder) {
        BindHandler findEncrypted = new BoundPropertiesTrackingBindHandler(property -> {
            String value = property.getValue().toString();
            if (value.startsWith("{cipher}") || value.startsWith("ENC(")) {
                encrypted.add(property.getName().toString());
            }
        });
        properties = binder.bindOrCreate("baton", Bindable.of(BatonProperties.class), findEncrypted);
        DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry();
        SslProperties.Bundles configured =
                binder.bindOrCreate("spring.ssl", SslProperties.class).getBundle();
        configured.getPem().forEach((name, pem) -> bundles.registerBundle(name, PropertiesSslBundle.get(pem)));
        configured.getJks().forEach((name, jks) -> bundles.registerBundle(name, PropertiesSslBundle.get(jks)));
        Supplier<Optional<BatonConnectionDetails>> ofTest = OF_TEST.get();
        BatonConnectionDetails ofProperties = new PropertiesBatonConnectionDetails(properties, bundles);
        details = ofTest == null ? ofProperties : ofTest.get().orElse(ofProperties);
    }

    /**
     * Overrides the connection properties for each application that starts on this thread. Tests need this, because the
     * beans of a test do not exist yet when the application reads its configuration.
     *
     * @param details supplies the connection details of the test's server, if there is one; null to use the properties
     *     again
     */
    public static void useOnThisThread(@Nullable Supplier<Optional<BatonConnectionDetails>> details) {
        if (details == null) {
            OF_TEST.remove();
        } else {
            OF_TEST.set(details);
        }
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
        return ClientFactory.connect(properties, details, List.of());
    }
}
