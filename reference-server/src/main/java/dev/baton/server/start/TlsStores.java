package dev.baton.server.start;

import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.ServerOptions;
import dev.baton.wire.certificate.KeyFiles;
import java.util.List;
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
                options, List.of(ClientTls.GROUP.key(), PeerSecurityMapper.TLS.key(), PeerSecurityMapper.CLIENT_KEY));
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
                        ClientTls.GROUP.trust(),
                        ClientTls.GROUP.serverTrust(),
                        PeerSecurityMapper.TLS.trust(),
                        PeerSecurityMapper.TLS.serverTrust()));
    }

    private static SortedMap<String, KeyFiles> configured(ServerOptions options, List<TlsOptionGroup.Store> stores) {
        SortedMap<String, KeyFiles> found = new TreeMap<>();
        for (TlsOptionGroup.Store store : stores) {
            if (store.isSet(options)) {
                found.put(store.location().key(), store.file(options).files());
            }
        }
        return found;
    }
}
