package dev.baton.server.net.tls;

import dev.baton.server.net.tls.TlsSettings.ClientAuth;
import dev.baton.server.net.tls.TlsSettings.Revocation;
import dev.baton.wire.certificate.KeyFileException;
import dev.baton.wire.certificate.KeyFiles;
import dev.baton.wire.certificate.Reloader;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXRevocationChecker;
import java.security.cert.PKIXRevocationChecker.Option;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a TLS engine for each connection from the current files. New connections use changed files immediately. If a
 * changed file cannot be used, for example because it is incomplete, the server reports that once. It then uses the
 * previous material until the files change again. Thread-safe. The methods read files and can block.
 */
public final class TlsMaterial {
    private static final Logger LOG = LoggerFactory.getLogger(TlsMaterial.class);

    private final TlsSettings settings;
    private final @Nullable MemberCertificateCheck check;
    private final Reloader<Loaded> reloader;

    private static final Duration RENEWAL_MAX = Duration.ofDays(14);

    /**
     * An SSL context, and the earliest times at which one of its certificates expires and should be renewed.
     *
     * @param sides the member's files as they were then, to be checked again when their successors fail
     */
    private record Loaded(
            SSLContext context, Instant expires, Instant renewal, List<MemberCertificateCheck.Side> sides) {}

    /**
     * Creates the TLS material without reading any file yet.
     *
     * @param check what changed files must pass if the previous ones do, or null
     */
    public TlsMaterial(TlsSettings settings, @Nullable MemberCertificateCheck check) {
        this.settings = settings;
        this.check = check;
        StoreFile trust = settings.trust();
        this.reloader = new Reloader<>(
                settings.key().files(),
                trust == null ? null : trust.files(),
                this::load,
                () -> LOG.info("reloaded the TLS files key={} trust={}", settings.key(), trust),
                e -> LOG.warn("cannot use the changed TLS files, keeping the previous ones cause={}", e.getMessage()));
    }

    /**
     * Checks that the server's own key can be loaded.
     *
     * @throws TlsMaterialException if the key cannot be used
     */
    public void checkKey() throws TlsMaterialException {
        try {
            settings.key().files().identity();
        } catch (KeyFileException e) {
            throw new TlsMaterialException(e);
        }
    }

    /** Returns whether the files had changed when they were last read, but the previous ones are still in use. */
    public boolean isStale() {
        return reloader.isStale();
    }

    /** Returns the file with the server's own certificate. */
    public Path keyFile() {
        return settings.key().file();
    }

    /**
     * Checks that the trusted certificates can be loaded.
     *
     * @throws TlsMaterialException if the certificates cannot be used
     */
    public void checkTrust() throws TlsMaterialException {
        try {
            trustManagers(settings);
        } catch (GeneralSecurityException e) {
            throw new TlsMaterialException(e);
        }
    }

    /**
     * Returns an engine for one accepted connection.
     *
     * @throws TlsMaterialException if the files cannot be used and there is no earlier material
     * @throws IllegalArgumentException if the JDK does not support a protocol or cipher suite
     */
    public SSLEngine engine() throws TlsMaterialException {
        SSLEngine engine = current().context().createSSLEngine();
        engine.setUseClientMode(false);
        SSLParameters parameters = parametersFor(engine);
        // Call only one of setNeedClientAuth and setWantClientAuth, since each overrides the other.
        if (settings.clientAuth() == ClientAuth.NEED) {
            parameters.setNeedClientAuth(true);
        } else {
            parameters.setWantClientAuth(settings.clientAuth() == ClientAuth.WANT);
        }
        engine.setSSLParameters(parameters);
        return engine;
    }

    /**
     * Returns an engine for one connection that this server opens.
     *
     * @param checksHost whether the peer's certificate must contain this host
     * @throws TlsMaterialException if the files cannot be used and there is no earlier material
     */
    public SSLEngine engineTo(String host, int port, boolean checksHost) throws TlsMaterialException {
        SSLEngine engine = current().context().createSSLEngine(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = parametersFor(engine);
        if (checksHost) {
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
        }
        engine.setSSLParameters(parameters);
        return engine;
    }

    private SSLParameters parametersFor(SSLEngine engine) {
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(settings.protocols().toArray(String[]::new));
        if (!settings.ciphers().isEmpty()) {
            parameters.setCipherSuites(settings.ciphers().toArray(String[]::new));
        }
        return parameters;
    }

    /**
     * Returns when the server's own certificate expires. If the file has changed, it is reloaded first.
     *
     * @throws TlsMaterialException if the files cannot be used and there is no earlier material
     */
    public Instant expires() throws TlsMaterialException {
        return current().expires();
    }

    /** Like {@link #expires}, but returns when the certificate should have been renewed. */
    public Instant renewal() throws TlsMaterialException {
        return current().renewal();
    }

    private Loaded current() throws TlsMaterialException {
        try {
            return reloader.get();
        } catch (GeneralSecurityException e) {
            throw new TlsMaterialException(e);
        }
    }

    private Loaded load() throws GeneralSecurityException {
        KeyFiles.Identity own = settings.key().files().identity();
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own.managers().toArray(KeyManager[]::new), trustManagers(settings), null);
        Instant expires = own.chains().stream()
                .map(chain -> chain.get(0).getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
        Instant renewal = own.chains().stream()
                .map(chain -> renewalOf(chain.get(0)))
                .min(Comparator.naturalOrder())
                .orElseThrow();
        List<MemberCertificateCheck.Side> sides = check == null ? List.of() : check.read();
        Loaded previous = reloader.cached();
        if (previous != null) {
            Instant now = Instant.now();
            if (expires.isBefore(now) && previous.expires().isAfter(now)) {
                throw new GeneralSecurityException("the certificate in " + settings.key() + " expired at " + expires);
            }
            MemberCertificateCheck.Problem problem = MemberCertificateCheck.problemOf(sides);
            // The previous files may have expired, or members may trust each other without trusting themselves.
            if (problem != null && MemberCertificateCheck.problemOf(previous.sides()) == null) {
                throw new GeneralSecurityException(problem.toString());
            }
        }
        return new Loaded(context, expires, renewal, sides);
    }

    private static Instant renewalOf(X509Certificate certificate) {
        Instant end = certificate.getNotAfter().toInstant();
        // A short-lived certificate must not count as expiring from the start.
        Duration quarter =
                Duration.between(certificate.getNotBefore().toInstant(), end).dividedBy(4);
        return end.minus(quarter.compareTo(RENEWAL_MAX) < 0 ? quarter : RENEWAL_MAX);
    }

    /**
     * Returns the trust managers, or an empty array if the server trusts no certificate. Null would make the JDK fall
     * back to its default trust store, which is meant for public servers.
     */
    static X509TrustManager[] trustManagers(TlsSettings settings) throws GeneralSecurityException {
        StoreFile trust = settings.trust();
        if (trust == null) {
            return new X509TrustManager[0];
        }
        KeyStore certificates = trust.files().trusted();
        try {
            TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
            if (settings.revocation() == Revocation.UNCHECKED) {
                trusted.init(certificates);
            } else {
                trusted.init(new CertPathTrustManagerParameters(
                        checkingRevocation(settings.revocation(), certificates, trust)));
            }
            return new X509TrustManager[] {
                new SubjectNamingTrustManager((X509TrustManager) trusted.getTrustManagers()[0])
            };
        } catch (GeneralSecurityException e) {
            throw new GeneralSecurityException(trust + " cannot be used: " + e, e);
        }
    }

    private static PKIXBuilderParameters checkingRevocation(
            Revocation revocation, KeyStore certificates, StoreFile trust) throws GeneralSecurityException {
        PKIXBuilderParameters parameters = new PKIXBuilderParameters(certificates, new X509CertSelector());
        PKIXRevocationChecker checker =
                (PKIXRevocationChecker) CertPathBuilder.getInstance("PKIX").getRevocationChecker();
        if (revocation == Revocation.LISTS) {
            checker.setOptions(Set.of(Option.PREFER_CRLS, Option.NO_FALLBACK));
        }
        parameters.addCertPathChecker(checker);
        parameters.addCertStore(CertStore.getInstance(
                "Collection", new CollectionCertStoreParameters(trust.files().revocationLists())));
        return parameters;
    }
}
