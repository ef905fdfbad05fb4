package dev.baton.cli.doctor;

import dev.baton.client.tls.KeyFiles;
import dev.baton.wire.certificate.KeyFileException;
import dev.baton.wire.certificate.KeyStoreParser;
import dev.baton.wire.certificate.PemParser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the expiry of certificates. */
final class Certificates {
    private Certificates() {}

    /** Returns what is wrong with the certificates of a key store or PEM file, or null. */
    static @Nullable String problemOf(Path file, @Nullable String password, Duration expiryMin) {
        try {
            List<Certificate> all = read(file, password);
            if (all.isEmpty()) {
                return file + " holds no certificate.";
            }
            for (Certificate certificate : all) {
                if (certificate instanceof X509Certificate x509) {
                    Instant end = x509.getNotAfter().toInstant();
                    Duration left = Duration.between(Instant.now(), end);
                    if (left.compareTo(expiryMin) < 0) {
                        return file + " has a certificate that " + (left.isNegative() ? "expired at " : "expires at ")
                                + end + ". Replace it.";
                    }
                }
            }
            return null;
        } catch (KeyFileException e) {
            return file + " " + e.getMessage();
        } catch (IOException | GeneralSecurityException e) {
            return "Cannot read " + file + ": " + e.getMessage();
        }
    }

    private static List<Certificate> read(Path file, @Nullable String password)
            throws IOException, GeneralSecurityException {
        List<Certificate> certificates = new ArrayList<>();
        if (KeyFiles.typeOf(file).equals(KeyFiles.PEM)) {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (byte[] der : PemParser.certificates(Files.readString(file, StandardCharsets.ISO_8859_1))) {
                certificates.add(factory.generateCertificate(new ByteArrayInputStream(der)));
            }
            return certificates;
        }
        KeyStore store = KeyStoreParser.read(
                Files.readAllBytes(file), KeyFiles.typeOf(file), password == null ? null : password.toCharArray());
        for (String alias : Collections.list(store.aliases())) {
            Certificate certificate = store.getCertificate(alias);
            if (certificate != null) {
                certificates.add(certificate);
            }
        }
        return certificates;
    }
}
