package dev.baton.client.tls;

import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * Creates a TLS engine for each connection. This class is thread-safe if the supplier is.
 *
 * @param contexts supplies a context for each connection, so that a new key takes effect with the next connection
 * @param verifyHost whether the certificate of the server must contain the name of the host
 * @param protocols the versions to offer; empty for the defaults of the JDK
 * @param ciphers the cipher suites to offer; empty for the defaults of the JDK
 */
public record TlsEngines(
        Supplier<SSLContext> contexts, boolean verifyHost, List<String> protocols, List<String> ciphers) {
    public TlsEngines {
        protocols = List.copyOf(protocols);
        ciphers = List.copyOf(ciphers);
    }

    /**
     * Returns an engine for one connection. May read files.
     *
     * @throws TlsMaterialException if there is no usable key material
     * @throws IllegalArgumentException if the JDK does not support one of the protocols or cipher suites
     */
    public SSLEngine engine(String host, int port) {
        SSLContext context = Objects.requireNonNull(contexts.get(), "the SSLContext supplier returned null");
        SSLEngine engine = context.createSSLEngine(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        if (!protocols.isEmpty()) {
            parameters.setProtocols(protocols.toArray(String[]::new));
        }
        if (!ciphers.isEmpty()) {
            parameters.setCipherSuites(ciphers.toArray(String[]::new));
        }
        parameters.setEndpointIdentificationAlgorithm(verifyHost ? "HTTPS" : "");
        engine.setSSLParameters(parameters);
        return engine;
    }
}
