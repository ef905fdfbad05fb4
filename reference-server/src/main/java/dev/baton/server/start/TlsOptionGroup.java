package dev.baton.server.start;

import dev.baton.server.net.tls.MemberCertificateCheck;
import dev.baton.server.net.tls.StoreFile;
import dev.baton.server.net.tls.TlsMaterial;
import dev.baton.server.net.tls.TlsMaterialException;
import dev.baton.server.net.tls.TlsSettings;
import dev.baton.server.net.tls.TlsSettings.ClientAuth;
import dev.baton.server.net.tls.TlsSettings.Revocation;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.ServerOption;
import dev.baton.server.options.ServerOptions;
import dev.baton.wire.certificate.KeyFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The options for TLS with one kind of peer: clients or other members. Both kinds have the same options under different
 * names.
 *
 * @param serverTrust replaces {@code trust} for accepted connections, if it is set
 */
record TlsOptionGroup(
        Store key,
        Store trust,
        Store serverTrust,
        ServerOption<String> clientAuth,
        ServerOption<String> protocol,
        ServerOption<List<String>> enabledProtocols,
        ServerOption<List<String>> cipherSuites,
        ServerOption<Boolean> crl,
        ServerOption<Boolean> ocsp) {
    private static final String NEWEST = "TLSv1.3";
    private static final String OLDEST = "TLSv1.2";

    /** The options for one file with keys or certificates. */
    record Store(
            ServerOption<String> location,
            ServerOption<String> type,
            ServerOption<String> password,
            ServerOption<String> passwordPath,
            @Nullable ServerOption<String> keyPath) {

        /** Describes a trust store, which has no private key. */
        Store(
                ServerOption<String> location,
                ServerOption<String> type,
                ServerOption<String> password,
                ServerOption<String> passwordPath) {
            this(location, type, password, passwordPath, null);
        }

        boolean isSet(ServerOptions options) {
            return !options.get(location).isEmpty();
        }

        /**
         * Returns the file that the options name.
         *
         * @throws InvalidOptionException if its type is not known
         */
        StoreFile file(ServerOptions options) {
            Path file = Path.of(options.get(location));
            String named = options.get(type);
            String chosen = named.isEmpty() ? KeyFiles.typeOf(file) : named;
            if (chosen == null) {
                throw new InvalidOptionException("Option " + location + ": value '" + file
                        + "' has an unknown file extension. Expected .jks, .p12 or .pem, or any extension if " + type
                        + " is one of " + String.join(", ", StoreFile.TYPES) + ".");
            }
            String path = options.get(passwordPath);
            String key = keyPath == null ? "" : options.get(keyPath);
            if (!key.isEmpty() && !chosen.equals("PEM")) {
                throw new InvalidOptionException("Option " + keyPath + ": a separate key file works only with PEM, but "
                        + location + " has the type " + chosen + ".");
            }
            return new StoreFile(
                    file,
                    chosen,
                    options.get(password),
                    path.isEmpty() ? null : Path.of(path),
                    key.isEmpty() ? null : Path.of(key));
        }
    }

    ClientAuth clientAuth(ServerOptions options) {
        return ClientAuth.valueOf(options.get(clientAuth).toUpperCase(Locale.ROOT));
    }

    private List<String> protocols(ServerOptions options) {
        List<String> enabled = options.get(enabledProtocols);
        if (!enabled.isEmpty()) {
            return enabled;
        }
        return options.get(protocol).equals(NEWEST) ? List.of(NEWEST, OLDEST) : List.of(OLDEST);
    }

    private Revocation revocation(ServerOptions options) {
        if (options.get(ocsp)) {
            return Revocation.ONLINE;
        }
        return options.get(crl) ? Revocation.LISTS : Revocation.UNCHECKED;
    }

    /** Returns the trust store for accepted connections, or null if none is configured. */
    @Nullable
    Store acceptingTrust(ServerOptions options) {
        if (serverTrust.isSet(options)) {
            return serverTrust;
        }
        return trust.isSet(options) ? trust : null;
    }

    /**
     * Returns the keys and certificates for accepted connections. Without a trust store, an optional certificate is
     * not requested.
     *
     * @throws InvalidOptionException as {@link #material} does
     */
    TlsMaterial accepting(ServerOptions options, ClientAuth auth) {
        Store trusted = auth == ClientAuth.NONE ? null : acceptingTrust(options);
        return material(options, key, trusted, trusted == null && auth == ClientAuth.WANT ? ClientAuth.NONE : auth);
    }

    /**
     * Returns the keys and certificates in the given stores. This method reads each file once to check it.
     *
     * @param trusted the trusted certificates, or null to trust none
     * @throws InvalidOptionException if a file cannot be used; the message names its option
     */
    TlsMaterial material(ServerOptions options, Store own, @Nullable Store trusted, ClientAuth auth) {
        TlsSettings settings = settings(options, own, trusted, auth);
        MemberCertificateCheck check = PeerSecurityMapper.certificateCheck(options);
        TlsMaterial material = new TlsMaterial(settings, check != null && check.covers(settings.key()) ? check : null);
        ServerOption<?> asked = own.location();
        try {
            material.checkKey();
            if (trusted != null) {
                asked = trusted.location();
                material.checkTrust();
            }
            asked = cipherSuites;
            material.engine();
        } catch (TlsMaterialException e) {
            throw new InvalidOptionException("Option " + asked + ": " + e.getMessage() + ".");
        } catch (IllegalArgumentException e) {
            throw new InvalidOptionException(
                    "Option " + cipherSuites + ": value '" + cipherSuites.format(options.get(cipherSuites))
                            + "' is invalid: " + e.getMessage() + ". Expected " + cipherSuites.allowed() + ".");
        }
        return material;
    }

    TlsSettings settings(ServerOptions options, Store own, @Nullable Store trusted, ClientAuth auth) {
        return new TlsSettings(
                own.file(options),
                trusted == null ? null : trusted.file(options),
                auth,
                protocols(options),
                options.get(cipherSuites),
                revocation(options));
    }
}
