package dev.baton.server.start;

import dev.baton.server.net.tls.MemberCertificateCheck;
import dev.baton.server.net.tls.StoreFile;
import dev.baton.server.net.tls.TlsMaterial;
import dev.baton.server.net.tls.TlsMaterialException;
import dev.baton.server.net.tls.TlsSettings;
import dev.baton.server.net.tls.TlsSettings.ClientAuth;
import dev.baton.server.net.tls.TlsSettings.Revocation;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.PeerOptions;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOption;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.options.TlsOptionGroup;
import dev.baton.server.options.TlsOptionGroup.Store;
import dev.baton.wire.certificate.KeyFiles;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Converts the TLS options for clients or for other members into keys, certificates and settings. */
record TlsMapper(TlsOptionGroup tls) {
    static final TlsMapper CLIENTS = new TlsMapper(SecurityOptions.TLS);
    static final TlsMapper MEMBERS = new TlsMapper(PeerOptions.TLS);

    /**
     * Returns the file that the options name for a store.
     *
     * @throws InvalidOptionException if its type is not known
     */
    static StoreFile file(ServerOptions options, Store store) {
        Path file = Path.of(options.get(store.location()));
        String named = options.get(store.type());
        String chosen = named.isEmpty() ? KeyFiles.typeOf(file) : named;
        if (chosen == null) {
            throw new InvalidOptionException("Option " + store.location() + ": value '" + file
                    + "' has an unknown file extension. Expected .jks, .p12 or .pem, or any extension if "
                    + store.type()
                    + " is one of " + String.join(", ", StoreFile.TYPES) + ".");
        }
        String path = options.get(store.passwordPath());
        String key = store.keyPath() == null ? "" : options.get(store.keyPath());
        if (!key.isEmpty() && !chosen.equals("PEM")) {
            throw new InvalidOptionException(
                    "Option " + store.keyPath() + ": a separate key file works only with PEM, but " + store.location()
                            + " has the type " + chosen + ".");
        }
        return new StoreFile(
                file,
                chosen,
                options.get(store.password()),
                path.isEmpty() ? null : Path.of(path),
                key.isEmpty() ? null : Path.of(key));
    }

    ClientAuth clientAuth(ServerOptions options) {
        return ClientAuth.valueOf(options.get(tls.clientAuth).toUpperCase(Locale.ROOT));
    }

    private Revocation revocation(ServerOptions options) {
        if (options.get(tls.ocsp)) {
            return Revocation.ONLINE;
        }
        return options.get(tls.crl) ? Revocation.LISTS : Revocation.UNCHECKED;
    }

    /** Returns the trust store for accepted connections, or null if none is configured. */
    @Nullable
    Store acceptingTrust(ServerOptions options) {
        if (tls.serverTrustStore.isSet(options)) {
            return tls.serverTrustStore;
        }
        return tls.trustStore.isSet(options) ? tls.trustStore : null;
    }

    /**
     * Returns the keys and certificates for accepted connections. Without a trust store, an optional certificate is
     * not requested.
     *
     * @throws InvalidOptionException as {@link #material} does
     */
    TlsMaterial accepting(ServerOptions options, ClientAuth auth) {
        Store trusted = auth == ClientAuth.NONE ? null : acceptingTrust(options);
        return material(
                options, tls.keyStore, trusted, trusted == null && auth == ClientAuth.WANT ? ClientAuth.NONE : auth);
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
            asked = tls.cipherSuites;
            material.engine();
        } catch (TlsMaterialException e) {
            throw new InvalidOptionException("Option " + asked + ": " + e.getMessage() + ".");
        } catch (IllegalArgumentException e) {
            throw new InvalidOptionException(
                    "Option " + tls.cipherSuites + ": value '" + tls.cipherSuites.format(options.get(tls.cipherSuites))
                            + "' is invalid: " + e.getMessage() + ". Expected " + tls.cipherSuites.allowed() + ".");
        }
        return material;
    }

    TlsSettings settings(ServerOptions options, Store own, @Nullable Store trusted, ClientAuth auth) {
        return new TlsSettings(
                file(options, own),
                trusted == null ? null : file(options, trusted),
                auth,
                tls.protocols(options),
                options.get(tls.cipherSuites),
                revocation(options));
    }
}
