package dev.baton.spring.autoconfigure;

import dev.baton.client.AuthInfo;
import dev.baton.client.SaslOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/** Connection details backed by the {@code baton.*} properties. */
final class PropertiesBatonConnectionDetails implements BatonConnectionDetails {
    private final BatonProperties properties;
    private final @Nullable SslBundles bundles;
    private volatile @Nullable SslBundle bundle;

    PropertiesBatonConnectionDetails(BatonProperties properties, @Nullable SslBundles bundles) {
        this.properties = properties;
        this.bundles = bundles;
    }

    @Override
    public String getConnectString() {
        return properties.connectString();
    }

    @Override
    public List<AuthInfo> getAuth() {
        List<AuthInfo> auth = new ArrayList<>();
        for (int i = 0; i < properties.auth().size(); i++) {
            BatonProperties.Auth entry = properties.auth().get(i);
            String credentials = entry.credentials();
            if (credentials == null) {
                throw new BatonConfigurationException(
                        "baton.auth[" + i + "].credentials",
                        null,
                        "the property is missing",
                        "Set the credentials for the scheme " + entry.scheme()
                                + ". For digest, the format is user:password.");
            }
            auth.add(AuthInfo.of(entry.scheme(), credentials.getBytes(StandardCharsets.UTF_8)));
        }
        return auth;
    }

    @Override
    public @Nullable SaslOptions getSasl() {
        BatonProperties.Sasl sasl = properties.sasl();
        BatonProperties.Kerberos kerberos = sasl.kerberos();
        boolean byPassword = sasl.username() != null || sasl.password() != null;
        boolean byKeytab = kerberos.principal() != null || kerberos.keytab() != null;
        if (byPassword ? byKeytab || kerberos.ticketCache() : byKeytab && kerberos.ticketCache()) {
            throw new BatonConfigurationException(
                    "baton.sasl",
                    null,
                    "more than one login method is configured",
                    "Set either username and password, or kerberos.principal and kerberos.keytab, or"
                            + " kerberos.ticket-cache.");
        }
        if (byPassword) {
            return SaslOptions.digestMd5(required("username", sasl.username()), required("password", sasl.password()));
        }
        if (byKeytab) {
            Path keytab = required("kerberos.keytab", kerberos.keytab());
            String principal = required("kerberos.principal", kerberos.principal());
            if (!Files.isReadable(keytab)) {
                throw new BatonConfigurationException(
                        "baton.sasl.kerberos.keytab",
                        keytab.toString(),
                        "the file does not exist or is not readable",
                        "Correct the path or the permissions of the file.");
            }
            return SaslOptions.kerberos(principal, keytab);
        }
        return kerberos.ticketCache() ? SaslOptions.kerberosTicketCache() : null;
    }

    private static <T> T required(String name, @Nullable T value) {
        if (value == null) {
            throw new BatonConfigurationException(
                    "baton.sasl." + name,
                    null,
                    "the property is missing",
                    "Set it, or remove the other properties of baton.sasl.");
        }
        return value;
    }

    @Override
    public @Nullable SslBundle getSslBundle() {
        SslBundle known = bundle;
        if (known != null || !properties.ssl().isOn()) {
            return known;
        }
        String name = properties.ssl().bundle();
        SslBundle found = name == null ? SystemSslManagers.bundle() : named(name);
        bundle = found;
        return found;
    }

    private SslBundle named(String name) {
        if (bundles == null) {
            throw noBundle(name, null);
        }
        try {
            bundles.addBundleUpdateHandler(name, reloaded -> bundle = reloaded);
            return bundles.getBundle(name);
        } catch (NoSuchSslBundleException e) {
            throw noBundle(name, e);
        }
    }

    private static BatonConfigurationException noBundle(String name, @Nullable Throwable cause) {
        return new BatonConfigurationException(
                "baton.ssl.bundle",
                name,
                "there is no SSL bundle with this name",
                "Define spring.ssl.bundle.pem." + name + " or spring.ssl.bundle.jks." + name
                        + ", or use the name of an existing bundle.",
                cause);
    }

    @Override
    public String describeSource() {
        return "baton.connect-string";
    }
}
