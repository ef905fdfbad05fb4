package dev.baton.server.start;

import dev.baton.server.net.tls.MemberCertificateCheck;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.PeerOptions;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.options.TlsOptionGroup;
import dev.baton.wire.certificate.KeyFiles;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Exposes a configuration's key stores and trust stores to tools, so that they read them just as the server does. */
public final class TlsStores {
    private TlsStores() {}

    /**
     * Returns the configured key stores by the name of their location option.
     *
     * @throws InvalidOptionException if the type of a store is not known
     */
    public static SortedMap<String, KeyFiles> keyStores(ServerOptions options) {
        return configured(
                options, List.of(SecurityOptions.TLS.keyStore, PeerOptions.TLS.keyStore, PeerOptions.CLIENT_KEY_STORE));
    }

    /**
     * Returns the configured trust stores by the name of their location option.
     *
     * @throws InvalidOptionException if the type of a store is not known
     */
    public static SortedMap<String, KeyFiles> trustStores(ServerOptions options) {
        return configured(
                options,
                List.of(
                        SecurityOptions.TLS.trustStore,
                        SecurityOptions.TLS.serverTrustStore,
                        PeerOptions.TLS.trustStore,
                        PeerOptions.TLS.serverTrustStore));
    }

    /**
     * Returns why other members with the same trust stores would refuse a key store, by the name of its location option.
     * A running server applies the same check to renewed files.
     *
     * @throws InvalidOptionException if the type of a store is not known
     */
    public static Map<String, String> refusedByMembers(ServerOptions options) {
        MemberCertificateCheck check = PeerSecurityMapper.certificateCheck(options);
        MemberCertificateCheck.Problem problem = check == null ? null : check.problem();
        if (check == null || problem == null) {
            return Map.of();
        }
        TlsOptionGroup.Store store =
                problem.key().equals(check.accepting().key()) ? PeerOptions.TLS.keyStore : PeerOptions.CLIENT_KEY_STORE;
        return Map.of(store.location().key(), problem + ". See 'Certificates' in the runbook.");
    }

    private static SortedMap<String, KeyFiles> configured(ServerOptions options, List<TlsOptionGroup.Store> stores) {
        SortedMap<String, KeyFiles> found = new TreeMap<>();
        for (TlsOptionGroup.Store store : stores) {
            if (store.isSet(options)) {
                found.put(store.location().key(), TlsMapper.file(options, store).files());
            }
        }
        return found;
    }
}
